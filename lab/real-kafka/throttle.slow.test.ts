/** A throttle yields less than its rate. Real Kafka is the oracle for how much less. */
import { spawnSync } from "node:child_process";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { sized } from "../../src/util/testing/samples.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
const lacksTool =
  spawnSync("sh", ["-c", "command -v javac && command -v mvn && command -v cc"]).status !== 0;

// Each fetch brings one record, so a second's budget takes many fetches, as on a real cluster.
const SCENARIO = `kafka: "4.4"
timeouts: medium
duration: 4s
converge: 250s
cluster:
  brokers: 2
  controllers: 1
  config: { replica.fetch.max.bytes: 2100, offsets.topic.replication.factor: 1 }
topics: [{ name: orders, replicationFactor: 1, replicas: [[1]] }]
producers: [{ rate: ${sized(125, 500)}, padding: 2000, config: { batch.size: 1 } }]
admin: [{ at: 3900ms, reassign: orders-0, to: [1, 2], throttle: 30000 }]
`;

test.skipIf(lacksTool)(
  "a throttled copy takes as long on the model as on real Kafka",
  { timeout: 900_000 },
  async () => {
    folder.write("throttled.yaml", SCENARIO);
    const timeOfMove = async (...flags) => {
      const { out, err } = await folder.trial(
        "run",
        "throttled.yaml",
        "--seed",
        "1",
        "--json",
        ...flags,
      );
      const { status, actions } = JSON.parse(out);
      expect(status, err).toBe("passed");
      return actions[0].endedAfterLoad - actions[0].from;
    };
    const ratio = (await timeOfMove()) / (await timeOfMove("--real"));
    expect(Math.abs(ratio - 1)).toBeLessThan(0.04);
  },
);
