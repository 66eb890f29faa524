/** Runs a generated trial, and reads its harms as `trial run` counts them. */
import { parseScenarioFile, resolveScenario, runTrial } from "../../entries/index.ts";
import type { Counterexample } from "../../entries/testing.ts";
import { type GeneratedTrial, scenarioOf } from "./trials.ts";

export type Harm = Counterexample["harm"];

export interface TrialHarm {
  readonly trial: GeneratedTrial;
  readonly harm: Harm;
  /** The waivers, known bugs or violated checks that the trial's result blames. */
  readonly causes: readonly string[];
}

const FIGURES = [
  ["loss", "lost"],
  ["reorder", "outOfOrder"],
  ["duplicate", "duplicated"],
] as const;

export function harmsOf(trial: GeneratedTrial): TrialHarm[] {
  const { seed } = trial;
  const scenario = resolveScenario(parseScenarioFile(scenarioOf(trial), "generated.yaml"), seed);
  const result = runTrial({ scenario, seed });
  return FIGURES.filter(([, figure]) => result.outcome[figure] > 0).map(([harm, figure]) => {
    const records = result.harmedRecords?.filter((harmed) => harmed.figure === figure) ?? [];
    return {
      trial,
      harm,
      causes: [...new Set(records.map(({ cause }) => cause?.name ?? "unknown"))],
    };
  });
}
