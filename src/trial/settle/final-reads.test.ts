import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { Trial } from "../trial.ts";
import { unelectable } from "./final-reads.ts";

const PATH = "docs/finds/eligible-replicas-cleared.yaml";

test("a partition is unelectable only without eligible replicas and unclean elections", () => {
  const file = parseScenarioFile(readFileSync(PATH, "utf8"), PATH);
  const trial = new Trial({ scenario: resolveScenario(file, "1"), seed: "1" });
  let whileEligible: unknown;
  trial.world.observers.on("AdminRequested", () => {
    whileEligible = unelectable(trial);
  });
  trial.run();
  expect(whileEligible).toEqual([]);
  expect(unelectable(trial)).toHaveLength(1);
  const unclean = [{ key: "unclean.leader.election.enable", value: "true" }];
  const { scenario } = resolveScenario(file, "1", unclean);
  expect(unelectable({ cluster: trial.cluster, scenario })).toEqual([]);
});
