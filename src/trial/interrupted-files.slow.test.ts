/** Tests crashes that fall between a server's operations on its files. */
import { expect, test } from "vitest";
import { failureFile, parseFailureFile } from "../analysis/replay/failure-file.ts";
import { recordedOptions } from "../analysis/replay/recorded-options.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

function run(setup, options = {}) {
  const text = `timeouts: fast\nduration: 7s\nconverge: 20s\n${setup}`;
  const scenario = resolveScenario(parseScenarioFile(text, "files.yaml"), "1");
  return runTrial({ scenario, seed: "1", ...options });
}

const ensemble = (faults, cluster = "") => `
cluster: { brokers: 1, zookeeper: 3, ${cluster} }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 2 }]
admin: [{ at: 2s, create-topic: later, partitions: 8, replicationFactor: 1 }]
faults: [${faults}]`;

const SNAPSHOTS = "zookeeperConfig: { snapCount: 10 }";

test.each([
  ["zookeeper-snapshot-taken-for-exact", "{ kill: zookeeper, at: 3s, for: 100ms }", SNAPSHOTS],
  [
    "zookeeper-leader-snapshot-unsynced",
    "{ wipe-disk: zk1, at: 3s, for: 100ms }, { power-off: zk1, at: 6s, for: 100ms }",
    "",
  ],
])("%s fails ZabStateRestored", (variant, faults, cluster) => {
  const setup = ensemble(faults, cluster);
  expect(run(setup, { variant }).violations.map(({ check }) => check)).toContain(
    "ZabStateRestored",
  );
  expect(run(setup).findings).not.toHaveProperty("ZabStateRestored");
});

test.each([
  ["{ crash-point: zk1, at: 1900ms, for: 1s }", ["empty-zookeeper-log"]],
  ["{ crash-point: zk1, at: 1900ms, for: 1s, nth: 2 }", []],
  [
    "{ slow-disk: zk1, at: 1900ms, for: 1s, by: 900ms }, { power-off: zk1, at: 2500ms, for: 1s, unsynced: lost, torn: never }",
    ["empty-zookeeper-log"],
  ],
  [
    "{ lying-fsync: zk1, at: 3s }, { kill: zk3, at: 3s, for: 1s }, { power-off: zk1, at: 6s, for: 100ms }",
    ["files-unreadable"],
  ],
])("a restart and then %s gives %j", (faults, waivers) => {
  const { violations, outside } = run(ensemble(`{ kill: zk1, at: 1200ms, for: 100ms }, ${faults}`));
  expect(violations).toEqual([]);
  expect([...new Set(outside.map(({ waiver }) => waiver))]).toEqual(waivers);
});

test.each([
  ["delete", 2, true],
  ["truncate", 1, false],
])("a broker that dies at %s %i of a truncation recovers", (step, nth, hasGap) => {
  const loads = [];
  const onWorld = ({ world }) =>
    world.observers.on("LogLoaded", ({ topic, holes }, node) => {
      if (topic === "orders" && world.node(node).incarnation > 1) loads.push(holes !== undefined);
    });
  const { violations } = run(
    `
topics: [{ name: orders, partitions: 1, config: { segment.ms: 200 } }]
producers: [{ rate: 30, config: { acks: 1, enable.idempotence: false } }]
faults:
  - { partition: leader(orders-0), peers: servers, at: 1s, for: 3s }
  - { crash-point: leader(orders-0), at: 1s, for: 5900ms, step: ${step}, nth: ${nth} }`,
    { onWorld },
  );
  expect([violations, loads]).toEqual([[], [hasGap]]);
});

test("a failure file replays with atomic files only if its scenario asks for them", () => {
  const fuzzy = run(ensemble("", SNAPSHOTS));
  const atomic = run(ensemble("", `${SNAPSHOTS}, atomicZooKeeperFiles: true`));
  expect(atomic.fingerprint).not.toBe(fuzzy.fingerprint);
  for (const result of [fuzzy, atomic]) {
    const text = JSON.stringify(failureFile(result, { version: "0", build: "test" }));
    const replayed = runTrial(recordedOptions(parseFailureFile(text, "failure.json")));
    expect(replayed.fingerprint).toBe(result.fingerprint);
  }
});
