/**
 * Finds a seed that reproduces an exhibit and shrinks the trial to a scenario file that can be
 * checked in.
 *
 * Findings go through the shrinker. For situations that no check reports, faults are removed one at
 * a time as long as the situation is still reached.
 */

import { regressionText } from "../../src/analysis/shrink/regression.ts";
import { shrink } from "../../src/analysis/shrink/shrink.ts";
import { parseSource } from "../../src/campaign/library.ts";
import { planToJson } from "../../src/faults/schema.ts";
import type { ResolvedScenario, Scenario } from "../../src/scenario/scenario.ts";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../src/scenario/scenario-file.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { TRIAL_COMMAND } from "../../src/util/trial-command.ts";
import type { Exhibit } from "../../src/validate/claims/claim.ts";
import {
  claimSource,
  overridesOf,
  scenarioPath,
  seenIn,
} from "../../src/validate/claims/exhibit.ts";

export interface FoundExhibit {
  /** The seed of the original trial. */
  readonly foundSeed: string;
  /** The seed with which the file reproduces the exhibit. */
  readonly seed: string;
  readonly faults: number;
  /** Text of the scenario file. */
  readonly text: string;
}

/** Tries seeds 1 to `seeds`. Returns null if none reproduces the exhibit. */
export function findExhibit(exhibit: Exhibit, seeds: number): FoundExhibit | null {
  const { from } = exhibit;
  if (from === undefined) return null;
  const file = parseSource(claimSource(from.scenario));
  for (let i = 1; i <= seeds; i++) {
    const seed = String(i);
    const scenario = resolveScenario(file, seed, overridesOf(from.set));
    const result = runTrial({ scenario, seed });
    if (seenIn(result, exhibit) === null) continue;
    const cut = "check" in exhibit.shows ? cutFinding(exhibit, scenario, seed) : null;
    // Some findings are classified differently when the trial runs to completion.
    const kept =
      cut !== null && showsWhole(exhibit, cut) ? cut : cutFaults(exhibit, scenario, seed);
    return { foundSeed: seed, ...kept };
  }
  return null;
}

type Cut = Omit<FoundExhibit, "foundSeed">;

function showsWhole(exhibit: Exhibit, { text, seed }: Cut): boolean {
  const scenario = resolveScenario(parseScenarioFile(text, exhibit.file), seed);
  return seenIn(runTrial({ scenario, seed }), exhibit) !== null;
}

function cutFinding(exhibit: Exhibit, scenario: ResolvedScenario, seed: string): Cut {
  const { clause, shows } = exhibit;
  if (!("check" in shows)) throw new Error(`${exhibit.file} shows no finding`);
  const target = { check: shows.check, clause };
  const result = shrink({ scenario, seed, variant: null, plan: null, target });
  return written(exhibit, result.scenario, result.seed);
}

function cutFaults(exhibit: Exhibit, scenario: ResolvedScenario, seed: string): Cut {
  const run = (candidate: Scenario) =>
    runTrial({ scenario: { scenario: candidate, drawn: [] }, seed });
  const whole = runTrial({ scenario, seed });
  const loadFrom = whole.phases[0]?.to ?? 0;
  const { nemesis: _, ...rest } = scenario.scenario;
  let faults = planToJson(whole.plan)
    .faults.filter(({ target }) => target !== "none")
    .map((fault) => ({ ...fault, at: Math.max(0, fault.at - loadFrom) }));
  const reaches = (list: typeof faults) => seenIn(run({ ...rest, faults: list }), exhibit) !== null;
  for (
    let size = Math.ceil(faults.length / 2);
    size >= 1;
    size = size === 1 ? 0 : Math.ceil(size / 2)
  ) {
    for (let from = 0; from < faults.length; ) {
      const without = [...faults.slice(0, from), ...faults.slice(from + size)];
      if (reaches(without)) faults = without;
      else from += size;
    }
  }
  return written(exhibit, { ...rest, faults }, seed);
}

function written(exhibit: Exhibit, scenario: Scenario, seed: string): Cut {
  const { file, clause, description, shows } = exhibit;
  const name = file.toLowerCase().replaceAll(".", "-");
  const outside = "check" in shows ? [clause] : [];
  const named: Scenario = {
    ...scenario,
    name,
    description: `${clause}: ${description}.`,
    expect: { verdict: "held", outside },
  };
  const command = `${TRIAL_COMMAND} run ${scenarioPath(file)} --seed ${seed}`;
  return {
    seed,
    faults: scenario.faults.length,
    text: regressionText({ scenario: named }, command),
  };
}
