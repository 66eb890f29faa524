/** The model knows why it elects a leader, so it is the oracle for what the committed states show. */
import { expect, test } from "vitest";
import { runTrial } from "../../../entries/trials.ts";
import { modelBackend } from "../../../src/cluster/model-backend.ts";
import { ClusterView } from "../../../src/observe/state/cluster-view.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { MISSING_OBSERVATIONS } from "../missing-observations.ts";
import { watchElections } from "./elections.ts";

const CASES = {
  offline: "faults: [{ kill: b1, at: 1s, for: 4s }]",
  controlledShutdown: "faults: [{ stop: b1, at: 1s, for: 4s }]",
  unclean:
    "faults: [{ kill: b2, at: 1s, for: 5s }, { kill: b3, at: 1s, for: 5s }, { kill: b1, at: 5s, for: 5s }]",
  preferred: `faults: [{ kill: b1, at: 1s, for: 3s }]
admin: [{ at: 8s, elect: preferred }]`,
  reassigned: "admin: [{ at: 1s, reassign: orders-0, to: [4, 2, 3] }]",
};

function scenarioOf(mode, lines) {
  const text = `name: elections
mode: ${mode}
timeouts: fast
duration: 10s
cluster: { brokers: 4 }
topics:
  - name: orders
    replicas: [[1, 2, 3]]
    config: { unclean.leader.election.enable: true, min.insync.replicas: 1 }
producers: [{ rate: 5 }]
${lines}`;
  return resolveScenario(parseScenarioFile(text, "elections.yaml"), "1");
}

const collecting = (elections) => ({
  checks: [
    {
      name: "collect",
      attach: (observers) => observers.on("PartitionLeaderElected", (one) => elections.push(one)),
    },
  ],
});

test.each(
  ["zookeeper", "kraft"].flatMap((mode) => Object.keys(CASES).map((strategy) => [mode, strategy])),
)("with %s, a custom check gets the %s election that the model reports", (mode, strategy) => {
  const trial = { scenario: scenarioOf(mode, CASES[strategy]), seed: "1" };
  const reported = [];
  const { fingerprint } = runTrial({ ...trial, own: collecting(reported) });
  expect(reported.map((one) => one.strategy)).toContain(strategy);

  const both = [];
  const cluster = (world, ...others) => {
    const derived = watchElections(world.observers, new ClusterView(world.observers));
    return Object.assign(modelBackend(world, ...others), { derived });
  };
  expect(runTrial({ ...trial, cluster, own: collecting(both) }).fingerprint).toBe(fingerprint);
  const sorted = (elections) => elections.map((one) => JSON.stringify(one)).sort();
  expect(sorted(both)).toEqual(sorted([...reported, ...reported]));
});

test("a custom check gets a warning for each kind that its cluster does not emit", () => {
  const cluster = (...parts) =>
    Object.assign(modelBackend(...parts), { missingKinds: MISSING_OBSERVATIONS });
  function attach(observers) {
    for (const kind of ["BrokerFenced", "LogTruncated", "RebalanceBegan"])
      observers.on(kind, () => {});
  }
  const own = { checks: [{ name: "mine", attach }] };
  const { requirements } = runTrial({ scenario: scenarioOf("kraft", ""), seed: "1", cluster, own });
  expect(requirements.filter(({ kind }) => kind === "check").map(({ reason }) => reason)).toEqual([
    'your check "mine" reads BrokerFenced, which real servers do not emit',
    'your check "mine" reads RebalanceBegan, which real servers do not emit',
  ]);
});
