/** The outcomes that the probes expect of Kafka are those of Kafka 3.9.2 and 4.4.0. */
import { expect, it } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { PROBED } from "../workloads/probes/index.ts";
import { runTrial, Trial } from "./trial.ts";

function scenarioOf(mode: string, operations: object[], fields = {}) {
  const config = {
    "offsets.commit.timeout.ms": 3_000,
    "log.cleaner.backoff.ms": 200,
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": 300,
    "offsets.topic.num.partitions": 1,
    "transaction.state.log.num.partitions": 1,
  };
  const text = JSON.stringify({
    ...{ name: "t", description: "A test.", mode, timeouts: "fast", duration: "2s" },
    cluster: { config },
    topics: [{ name: "orders", replicas: [[1, 2, 3]] }],
    producers: [{ rate: 2 }],
    admin: operations.map((one, i) => ({ at: `${100 + 200 * i}ms`, ...one })),
    ...fields,
  });
  return resolveScenario(parseScenarioFile(text, "t.yaml"), "1");
}

it.each(["zookeeper", "kraft"])(
  "without faults, no probe gets even a transient error (%s)",
  (mode) => {
    const subjects = PROBED.filter((one) => mode === "zookeeper" || one !== "znodes");
    const scenario = scenarioOf(
      mode,
      subjects.map((probe) => ({ probe })),
      { duration: "7s", kafka: mode === "kraft" ? "4.4" : "3.9" },
    );
    const answers = [];
    const { violations } = runTrial({
      scenario,
      seed: "1",
      onWorld: ({ world }) => world.observers.onStep("ProbeAnswered", (one) => answers.push(one)),
    });
    expect(violations).toEqual([]);
    expect(answers.length).toBeGreaterThan(500);
    expect(answers.filter(({ outcome, expected }) => !expected.includes(outcome))).toEqual([]);
  },
);

it.each(["topics", "settings"])("probing %s notices a dry run that takes effect", (probe) => {
  const scenario = scenarioOf("kraft", [{ probe }]);
  const { violations } = runTrial({ scenario, seed: "1", variant: "dry-run-carried-out" });
  expect(violations[0]?.check).toBe("RequestsValidated");
});

it("a script notices a wrong response, but not one that a fault can explain", () => {
  const checksOf = (faults) => {
    const scenario = scenarioOf("kraft", [{ probe: "classic-groups" }], { faults, duration: "4s" });
    return runTrial({ scenario, seed: "1", variant: "offset-commit-unfenced" }).violations.map(
      ({ check }) => check,
    );
  };
  expect(checksOf([])).toContain("RequestsValidated");
  expect(checksOf([{ pause: "b1", at: "0s", for: "1ms" }])).not.toContain("RequestsValidated");
});

it("the records of an interrupted script are not taken for garbage", () => {
  const faults = [{ kill: "brokers", at: "900ms", for: "100ms" }];
  const scenario = scenarioOf("zookeeper", [{ probe: "replicas" }], { faults });
  const { violations, notes } = runTrial({ scenario, seed: "1" });
  expect([violations, notes]).toEqual([[], [expect.stringContaining("NETWORK_EXCEPTION")]]);
});

it("a script says which setting keeps it from running", () => {
  const scenario = scenarioOf("kraft", [{ probe: "compaction" }], { cluster: {} });
  const { violations, notes } = runTrial({ scenario, seed: "1" });
  expect([violations, notes]).toEqual([
    [],
    [expect.stringContaining("needs log.cleaner.backoff.ms")],
  ]);
});

it("a fault can name the operator, as it does in a shrunk scenario", () => {
  const faults = [{ pause: "operator", at: "0s", for: "1ms" }];
  const scenario = scenarioOf("kraft", [{ probe: "cluster" }], { faults });
  expect(runTrial({ scenario, seed: "1" }).status).toBe("passed");
  expect(() => scenarioOf("kraft", [], { faults })).toThrow('no node "operator"');
});

it("the focus requests notices a state that never comes", () => {
  const file = parseScenarioFile("name: t\ndescription: A test.\nfocus: requests", "t.yaml");
  const variant = "overdue-transactions-stay-open";
  const { violations } = runTrial({ scenario: resolveScenario(file, "1"), seed: "1", variant });
  expect(violations.map(({ check }) => check)).toContain("RequestsValidated");
});

it("brokers may still host a probe's topic that is deleted as the trial ends", () => {
  const scenario = scenarioOf("kraft", [{ probe: "records", at: "7s" }], { duration: "9s" });
  const trial = new Trial({ scenario, seed: "1" });
  trial.world.observers.on("TopicDeleted", (_, _node, at) => trial.cluster.invariants.finish(at));
  expect(trial.run().violations).toEqual([]);
});

it("moves a partition and its leadership through ZooKeeper, which KRaft lacks", () => {
  const operations = [
    { reassign: "orders-0", to: [3, 1], via: "zookeeper" },
    { elect: "preferred", of: ["orders-0"], via: "zookeeper" },
  ];
  let last = null;
  runTrial({
    scenario: scenarioOf("zookeeper", operations),
    seed: "1",
    onWorld: ({ world }) =>
      world.observers.on("BecameLeader", (one) => {
        last = one;
      }),
  });
  expect([last.broker, last.isr.toSorted()]).toEqual([3, [1, 3]]);
  expect(() => scenarioOf("kraft", operations)).toThrow("requires ZooKeeper");
});
