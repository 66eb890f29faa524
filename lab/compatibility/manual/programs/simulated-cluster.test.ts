import { SimulatedCluster } from "kafka-trial/fast-check";
import { expect, test } from "vitest";

test("an acknowledged record survives its leader", () => {
  const cluster = new SimulatedCluster({ kafka: "4.4", settings: { "min.insync.replicas": 2 } });
  expect(cluster.produce("a")).toEqual({ status: "acknowledged", offset: 0 });
  cluster.kill("leader(orders-0)");
  cluster.advance("30s");
  expect(cluster.consume()?.map(({ value }) => value)).toEqual(["a"]);
  cluster.finish();
});
