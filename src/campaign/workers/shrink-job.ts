/** Shrinks a failure in a worker while a campaign runs, to find out which faults it needs. */

import { parseFailureFile } from "../../analysis/replay/failure-file.ts";
import { formatDifferences } from "../../analysis/shrink/differences.ts";
import { scenarioText } from "../../analysis/shrink/regression.ts";
import { NotReproduced, Shrinker } from "../../analysis/shrink/shrink.ts";
import type { Extension } from "../extension.ts";
import type { Needs } from "../planning/known-failures.ts";

export interface CutTask {
  /** Text of the failure file. */
  readonly failure: string;
  readonly budgetMs: number;
}

export interface Cut {
  readonly needs: Needs;
  /** The shrunk trial as a scenario file. It fails with `seed`. */
  readonly scenario: string;
  readonly seed: string;
}

/** Returns null if the failure cannot be shrunk. */
export function shrinkFailure(
  { failure, budgetMs }: CutTask,
  extensions: readonly Extension[],
): Cut | null {
  const { scenario, drawn, seed, variant, plan, violations, inputs } = parseFailureFile(
    failure,
    "",
  );
  const [finding] = violations;
  if (finding === undefined || inputs !== undefined) return null;
  const { check } = finding;
  const until = performance.now() + budgetMs;
  try {
    const target = { check, clause: null };
    const shrinker = new Shrinker({
      scenario: { scenario, drawn },
      seed,
      variant,
      plan,
      target,
      backend: { extensions },
    });
    while (performance.now() < until && shrinker.step());
    const result = shrinker.result();
    // If time ran out first, this list may include faults that are not needed.
    const faults = [...new Set(result.plan.faults.map(({ kind }) => kind))].sort();
    const changes = ["Changed by shrinking:", ...formatDifferences(result.differences)].join("\n");
    const text = `${scenarioText(result.scenario)}${changes.replace(/^/gm, "# ")}\n`;
    return { needs: { check, faults }, scenario: text, seed: result.seed };
  } catch (error) {
    if (error instanceof NotReproduced) return null;
    throw error;
  }
}
