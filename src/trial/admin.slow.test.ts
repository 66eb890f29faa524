/** Tests operator actions in scenarios: parsing, generated maintenance, and checking. */
import { describe, expect, test } from "vitest";
import { failureFile, parseFailureFile } from "../analysis/replay/failure-file.ts";
import { clusterFacts } from "../scenario/facts.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { parseDuration } from "../sim/index.ts";
import { runTrial } from "./trial.ts";

const BASE = `
name: t
description: A test.
timeouts: fast
duration: 15s
cluster:
  brokers: 4
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
`;

function resolve(text: string, seed = "1", overrides = []) {
  return resolveScenario(parseScenarioFile(BASE + text, "t.yaml"), seed, overrides);
}

describe("admin: in a file", () => {
  test.each([
    ["- { at: 1s, reasign: orders-0 }", /unknown field.*Did you mean "reassign"/],
    ["- { at: 1s, reassign: orders-0 }", /"reassign" needs the field "to"/],
    ["- { at: 1s, reassign: orders-0, to: [9] }", /no broker 9: the brokers are 1 to 4/],
    ["- { at: 1s, reassign: order-0, to: [1] }", /no topic "order" .*Did you mean "orders"/],
    ["- { at: soon, elect: preferred }", /expected a duration/],
    ["- { at: 1s, elect: preferred, count: 3 }", /"elect" has no field "count"/],
    ["- { at: 1s }", /expected exactly one of these operations/],
    ["- { at: 1s, elect: preferred, delete-topic: orders }", /elect and delete-topic/],
    ["- { at: 1s, configure: orders, set: { min.insync.replica: 1 } }", /"min.insync.replicas"/],
    ["- { at: 1s, reconfigure: b9, set: { log.dirs.count: 1 } }", /unknown key|no broker/],
    ["- { at: 1s, elect: preferred, via: zookeeper }", /needs the field "of"/],
    ["- { at: 1s, unregister: b9 }", /no broker/],
    ["- { at: 1s, unregister: b1 }", /unregistering a broker requires KRaft/],
    ["- { at: 1s, reconfigure: b1, set: { feature.alterPartition: 1 } }", /true or false, found 1/],
    ["- { at: 1s, reconfigure: b1, set: { log.segment.bytes: 1 } }", /at least 14, found 1/],
    ["- { at: 1s, reconfigure: b1, set: { log.retention.ms: 0 } }", /at least 1, or -1/],
    ["- { at: 1s, configure: orders, set: { segment.bytes: 1 } }", /at least 14, found 1/],
    ["- { at: 1s, create-topic: n, config: { retention.ms: 1.5 } }", /a whole number, found 1.5/],
    ["- { at: 1s, create-topic: n, replicationFactor: 5 }", /exceeds the number of brokers \(4\)/],
  ])("%s", (entry, message) => {
    expect(() => resolve(`admin:\n  ${entry}\n`)).toThrow(message);
  });
});

describe("maintenance", () => {
  const text = "maintenance:\n  operations: [3, 3]\n";

  test("is generated from the seed, becomes explicit, and changes no other random choice", () => {
    const one = resolve(text, "7");
    expect(resolve(text, "7")).toEqual(one);
    expect(one.scenario.maintenance).toBeUndefined();
    expect(one.scenario.admin.length + one.scenario.faults.length).toBeGreaterThanOrEqual(3);
    expect(resolve(text, "8").scenario.admin).not.toEqual(one.scenario.admin);
    const { admin, faults, maintenance, ...rest } = resolve("", "7").scenario;
    expect(one.scenario).toMatchObject(rest);
  });

  test("recreates a deleted topic while the load is running", () => {
    let created = 0;
    for (let seed = 0; seed < 30; seed++) {
      const late = "maintenance: { operations: [3, 3], kinds: [recreate] }\n";
      for (const entry of resolve(late, String(seed)).scenario.admin) {
        if (entry["create-topic"] === undefined) continue;
        expect(parseDuration(entry.at)).toBeLessThan(15_000_000);
        created++;
      }
    }
    expect(created).toBe(90);
  });

  test("every seed gives a valid scenario, and a failure file keeps the generated actions", () => {
    for (let seed = 0; seed < 30; seed++) resolve(text, String(seed));
    const resolved = resolve(text, "3");
    const result = runTrial({ scenario: resolved, seed: "3" });
    const file = failureFile(result, { version: "0", build: "test" }, []);
    const read = parseFailureFile(JSON.stringify(file), "f.json");
    expect(read.scenario.admin).toEqual(resolved.scenario.admin);
  });
});

describe("a trial with operator actions", () => {
  test("waits for a deletion, a reassignment and new partitions, and reads those [CTL-75] [CTL-84]", () => {
    const scenario = resolve(
      `
admin:
  - { at: 2s, reassign: orders-0, to: [4, 1, 2] }
  - { at: 4s, add-partitions: orders, count: 4 }
  - { at: 6s, delete-topic: extra }
  - { at: 8s, create-topic: extra, partitions: 1 }
  - { at: 9s, delete-records: orders-1 }
`,
      "1",
      [{ key: "metadata.max.age.ms", value: "1000" }],
    );
    const ended: string[] = [];
    const result = runTrial({
      scenario,
      seed: "1",
      checked: true,
      onWorld(trial) {
        trial.world.observers.on("AdminEnded", (fact) => {
          const { operation, error } = fact as unknown as { operation: string; error: string };
          ended.push(`${operation}: ${error ?? "ok"}`);
        });
      },
    });
    expect(result.verdict).toBe("held");
    expect(ended).toEqual([
      "reassign orders-0 to 4,1,2: ok",
      "add partitions to orders, 4 in all: ok",
      "delete extra: UNKNOWN_TOPIC_OR_PARTITION",
      "create extra, 1 partitions, 3 replicas: ok",
      "delete records of orders-1 before -1: ok",
    ]);
    const rejection = "rejected: UNKNOWN_TOPIC_OR_PARTITION";
    expect(result.notes).toEqual([`"delete extra" was ${rejection}`]);
    expect(result.timeline.map(({ description }) => description)).toContain(
      `operator: delete extra (${rejection})`,
    );
    const sent = new Set(
      result.history.flatMap((op) =>
        op.type === "ok" && op.f === "send"
          ? op.value.map((part) => (part as { key: string }).key)
          : [],
      ),
    );
    expect(sent).toContain("orders-2");
  });
});

test("a deletion counts although its controller failed before it learned of the commit", () => {
  // The followers get the record, but the leader does not hear from them again before it is killed.
  const text = `${BASE.replace("brokers: 4", "config: { auto.create.topics.enable: false }").replace("producers:", "  - name: other\nproducers:")}
kafka: 4.4
admin: [{ at: 2s, delete-topic: orders }]
faults:
  - { partition: controller, peers: controllers, direction: in, at: 1995ms, for: 1s }
  - { kill: controller, at: 2100ms, for: 5s }
`;
  const scenario = resolveScenario(parseScenarioFile(text, "t.yaml"), "1");
  const { status, outcome } = runTrial({ scenario, seed: "1" });
  expect(status).not.toBe("violated");
  expect(outcome).toMatchObject({ lost: 0 });
});

test("the checks know the settings of a topic that the operator creates", () => {
  const entry = "{ at: 1s, create-topic: n, config: { unclean.leader.election.enable: true } }";
  const { topics } = clusterFacts(resolve(`admin: [${entry}]`).scenario);
  expect(topics.map((one) => one.uncleanLeaderElection)).toEqual([false, true]);
});
