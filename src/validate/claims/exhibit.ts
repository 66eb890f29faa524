/** Runs an exhibit and reports whether it demonstrates its exception. */
import { join } from "node:path";
import { findScenario, packageRoot } from "../../campaign/library.ts";
import { prepare } from "../../campaign/trial-request.ts";
import type { Override } from "../../scenario/overrides.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import type { TrialResult } from "../../trial/result.ts";
import { Trial } from "../../trial/trial.ts";
import type { Exhibit } from "./claim.ts";
import { WITNESSES } from "./witnesses.ts";

/** The folder of the claims' scenarios, relative to the package root. */
export const CLAIM_SCENARIOS = "scenarios/claims";

/** Returns the path of a claim scenario, relative to the package root. */
export function scenarioPath(name: string): string {
  return `${CLAIM_SCENARIOS}/${name}.yaml`;
}

export function claimSource(name: string): ReturnType<typeof findScenario> {
  return findScenario(join(packageRoot(), scenarioPath(name)), packageRoot());
}

export function overridesOf(set: { readonly [key: string]: string } | undefined): Override[] {
  return Object.entries(set ?? {}).map(([key, value]) => ({ key, value }));
}

/** Describes what the exhibit demonstrates with this seed, or returns null if it does not reproduce. */
export function showExhibit(exhibit: Exhibit, seed: string, kafka?: string): string | null {
  const overrides = overridesOf(kafka === undefined ? {} : { kafka });
  const { shows } = exhibit;
  const trial = new Trial(prepare({ source: claimSource(exhibit.file), overrides }).trialFor(seed));
  const witness = "witness" in shows ? WITNESSES[shows.witness](trial) : null;
  const result = trial.run();
  if (witness !== null) return witness(result);
  return seenIn(result, exhibit);
}

/** Like `showExhibit`, on a different release. Also returns null if the scenario is invalid there. */
export function showExhibitOn(exhibit: Exhibit, seed: string, kafka: string): string | null {
  const { scenario } = prepare({ source: claimSource(exhibit.file) }).scenarioFor(seed);
  const hasFeatures = Object.keys(scenario.cluster.config).some((key) =>
    key.startsWith("feature."),
  );
  if (scenario.kafka !== undefined || hasFeatures) return null;
  try {
    return showExhibit(exhibit, seed, kafka);
  } catch (error) {
    // The scenario refers to something that exists only with ZooKeeper.
    if (error instanceof ScenarioError) return null;
    throw error;
  }
}

/** Like `showExhibit`, for exhibits that can be read from a result without a witness. */
export function seenIn(
  result: Pick<TrialResult, "outside" | "goals">,
  { clause, shows }: Exhibit,
): string | null {
  if ("goal" in shows) return result.goals.includes(shows.goal) ? `reached: ${shows.goal}` : null;
  if (!("check" in shows)) return null;
  const found = result.outside.find(
    (finding) => finding.check === shows.check && finding.clause === clause,
  );
  return found === undefined ? null : `${found.observed}: ${found.because}`;
}
