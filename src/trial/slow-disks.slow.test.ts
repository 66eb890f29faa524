/** Every sync waits for its node's disk, and not only those of logs. */
import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { SECOND } from "../sim/index.ts";
import { runTrial } from "./trial.ts";

/** Also returns when each observation of `kind` occurred, in seconds of the load. */
function run(fields, kind = "NodeStarted") {
  const scenario = resolveScenario(parseScenarioFile(`name: disks\n${fields}`, "disks.yaml"), "1");
  const seen = [];
  const onWorld = ({ world }) => world.observers.on(kind, (_, _node, at) => void seen.push(at));
  const result = runTrial({ scenario, seed: "1", onWorld });
  expect(result.violations).toEqual([]);
  const start = result.phases.find(({ name }) => name === "chaos").from;
  const times = seen.filter((at) => at > start).map((at) => (at - start) / SECOND);
  const [{ spans = [] } = {}] = result.outcome.outages;
  return { outage: result.outcome.longestOutage / SECOND, times, spans };
}

const failover = (kafka, acks, disk) => `kafka: ${kafka}
duration: 16s
topics: [{ name: orders, replicas: [${Array(8).fill("[1, 2, 3]")}] }]
producers: [{ rate: 80, config: { acks: ${acks}, enable.idempotence: false } }]
faults: [{ ${disk}, at: 1s }, { stop: b1, at: 2s, for: 13s }]`;

// The last column is the time that the syncs take. A partition may get no record for a part of it.
test.each([
  ["3.9", "all", "slow-disk: b2, by: 300ms, for: 14s", 4.8],
  ["4.4", "1", "slow-disk: b2, by: 300ms, for: 14s", 4.8],
  ["4.4", "all", "slow-disk: b3, by: 500ms, for: 14s", 8],
  ["3.9", "1", "disk-stall: b2, for: 7s", 6],
  // The remaining syncs are quick once the fault has ended.
  ["4.4", "all", "slow-disk: b2, by: 1s, for: 4s", 3],
])("a failover on %s with acks=%s waits for { %s }", (kafka, acks, disk, seconds) => {
  const { outage } = run(failover(kafka, acks, disk));
  expect(outage).toBeGreaterThan(seconds / 2);
  expect(outage).toBeLessThan(seconds + 2);
});

test.each([
  ["3.9", "zookeeper", "zk-leader", "ZkLeaderServing", 2],
  ["4.4", "controllers", "controller", "ControllerElected", 4],
])("an election on %s waits for each server's files", (kafka, servers, leader, kind, syncs) => {
  const elected = (by) => {
    const faults = `{ slow-disk: ${servers}, by: ${by}ms, at: 1s, for: 9s }, { kill: ${leader}, at: 2s, for: 8s }`;
    return run(`kafka: ${kafka}\nduration: 10s\ntopics: [{ name: t }]\nfaults: [${faults}]`, kind)
      .times[0];
  };
  expect(elected(151) - elected(1)).toBeGreaterThan(syncs * 0.15);
});

test("a broker cannot finish its checkpoints and stop while its disk is stalled", () => {
  const faults = "{ disk-stall: b3, at: 1s, for: 5s }, { stop: b3, at: 2s, for: 7s }";
  const topics = "[{ name: orders, replicas: [[1, 2]] }]";
  const { times } = run(`duration: 10s\ntopics: ${topics}\nfaults: [${faults}]`, "BrokerStopped");
  expect(times[0]).toBeGreaterThanOrEqual(6);
});

test.each(["3.9", "4.4"])(
  "a new coordinator on %s completes a decided transaction while its disk is slow",
  (kafka) => {
    const fields = `kafka: ${kafka}
timeouts: fast
duration: 8s
checkRecovery: true
cluster: { brokers: 4, config: { transaction.state.log.num.partitions: 1 } }
topics: [{ name: accounts, replicationFactor: 1, replicas: [[4]] }]
transfers: { count: 1, rate: 5 }
admin: [{ at: 0s, reassign: __transaction_state-0, to: [1, 2, 3] }]
faults:
  - { slow-disk: "b1, b2, b3", by: 300ms, at: 2s, for: 4s }
  - { delay-messages: brokers, type: WriteTxnMarkers.response, by: 3s, at: 1500ms, for: 500ms }
  - { stop: leader(__transaction_state-0), at: 2500ms }`;
    const { times } = run(fields, "TransactionChanged");
    // Healing would elect another coordinator, so the transactions must continue before then.
    expect(times.filter((at) => at > 6 && at < 8)).not.toEqual([]);
  },
);

test("clients do not wait for a former leader that is closing its logs", () => {
  const topics = `[{ name: orders, replicas: [${Array(6).fill("[1, 2, 3]")}] }]`;
  const faults = "{ slow-disk: b1, by: 400ms, at: 1s }, { stop: b1, at: 2s, for: 16s }";
  const fields = `duration: 20s\ntopics: ${topics}\nproducers: [{ rate: 50 }]\nfaults: [${faults}]`;
  const { outage, times } = run(fields, "BrokerStopped");
  expect(times[0]).toBeGreaterThan(12);
  expect(outage).toBeLessThan(3);
});

test.each([
  ["2.8", "b1", true],
  ["3.6", "b2", true],
  ["3.9", "b1", false],
])("on %s, a roll on %s waits for a stalled disk: %s", (kafka, broker, waits) => {
  const { outage, spans } = run(`kafka: "${kafka}"
duration: 12s
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { segment.ms: 2000 } }]
producers: [{ rate: 5, config: { acks: all } }]
faults: [{ disk-stall: ${broker}, at: 1s, for: 9s }]`);
  expect(outage > 6).toBe(waits);
  expect(JSON.stringify(spans).includes("stalled disk")).toBe(waits);
});
