import { expect, test } from "vitest";
import { TestCluster, type TestClusterOptions } from "./test-cluster.ts";

/** Broker 3 leaves the ISR and is then the only replica that is up. */
function withOnlyStaleReplica(options: TestClusterOptions): string[] {
  const cluster = new TestCluster(options);
  cluster.boot([2, 1, 3]);
  cluster.createAssigned("t", [1, 3]);
  for (const id of [3, 1]) {
    cluster.world.kill(cluster.broker(id));
    cluster.run(30);
  }
  cluster.world.start(cluster.broker(3));
  cluster.run(10);
  return cluster.violations.map(({ check }) => check);
}

test("the invariants catch a variant, and accept what the settings allow", () => {
  expect(withOnlyStaleReplica({ variant: "unclean-election-always" })).toContain("LeaderFromIsr");
  expect(withOnlyStaleReplica({ config: { "unclean.leader.election.enable": true } })).toEqual([]);
});

test("a violation on the unmodified model fails the test that caused it", () => {
  const cluster = new TestCluster();
  cluster.boot();
  const elected = { kind: "ControllerElected", broker: 2, controllerEpoch: 1 };
  cluster.world.observe(elected, cluster.broker(2).id);
  expect(() => cluster.run(1)).toThrow(/was violated/);
});
