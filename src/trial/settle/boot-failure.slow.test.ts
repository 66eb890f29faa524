import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { decideTrial } from "../gate/question.ts";
import { runTrial } from "../trial.ts";

const INNOCENT = "min.insync.replicas: 1, log.retention.ms: 60000";

test.each([
  ["controllers: 3", "controller.quorum.election.timeout.ms", 400000],
  ["controllers: 1", "controller.quorum.append.linger.ms", 400000],
])("a cluster with %s does not boot because of %s", (quorum, key, value) => {
  const text = `kafka: 4.4
cluster: { ${quorum}, brokers: 1, config: { ${INNOCENT}, ${key}: ${value} } }
topics: [{ name: t, replicationFactor: 1 }]
producers: [{}]
faults: [{ kill: b1, at: 1s }]`;
  const scenario = resolveScenario(parseScenarioFile(text, "a.yaml"), "1");
  const decision = decideTrial({ failOn: ["loss"] }, runTrial({ scenario, seed: "1" }));
  expect(decision).toMatchObject({
    exitCode: 2,
    untested: [{ remedy: `Change or remove ${key}` }],
  });
});
