/** Features can change during a trial, so no check or cause may read them while it is being attached. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { clusterFacts } from "../scenario/facts.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { Trial } from "../trial/trial.ts";
import { Cluster } from "./cluster.ts";
import { modelBackend } from "./model-backend.ts";

function resolved(fields) {
  const text = `name: a\ndescription: a\ntopics: [{ name: orders }]\ntimeouts: fast\n${fields}`;
  return resolveScenario(parseScenarioFile(text, "a.yaml"), "1");
}

test.each(["3.9", "4.4"])("nothing reads the features of Kafka %s at the start", (kafka) => {
  const { scenario } = resolved(`kafka: ${kafka}\ntransfers: {}`);
  const facts = {
    ...clusterFacts(scenario),
    get features() {
      throw new Error("the features were read");
    },
  };
  const backend = (world, replaced) => modelBackend(world, scenario, replaced);
  expect(() => new Cluster({ seed: "1", backend, checks: { facts, report() {} } })).not.toThrow();
});

test("a bug's waiver stops opening once the cluster has the fix", () => {
  const text = readFileSync(new URL("../../scenarios/claims/C-1d.yaml", import.meta.url), "utf8");
  const scenario = resolveScenario(parseScenarioFile(text, "C-1d.yaml"), "3");
  const isWaivedAfter = (change) => {
    const trial = new Trial({ scenario, seed: "3" });
    trial.start();
    trial.facts.features = { ...trial.facts.features, ...change };
    trial.advance(trial.world.now + 6e6);
    return trial.finish().outside.some(({ waiver }) => waiver === "restart-unnoticed");
  };
  expect([{}, { kraft: true, registrationLeavesIsr: true }].map(isWaivedAfter)).toEqual([
    true,
    false,
  ]);
});
