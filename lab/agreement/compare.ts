/** Runs a trial, and compares each of its harms with the search's answer for the same scenario. */
import type { ExploreOptions } from "../../entries/testing.ts";
import { plural } from "../../src/util/numbers.ts";
import { type Agreement, agreementOf } from "./agreement.ts";
import { answerFor } from "./answers.ts";
import { damageOf } from "./faults.ts";
import { type Harm, harmsOf, type TrialHarm } from "./harms.ts";
import { withFewestFaults } from "./shrink.ts";
import { type GeneratedTrial, scenarioOf } from "./trials.ts";

export interface Comparison extends TrialHarm {
  readonly agreement: Agreement;
}

/** Returns one comparison for each harm. Shrinking comes first, so that a needless fault hides no contradiction. */
export function compareWithSearch(generated: GeneratedTrial): Comparison[] {
  return harmsOf(generated).map((found) => {
    const shrunk = withFewestFaults(found);
    return { ...shrunk, agreement: searchFor(shrunk.harm, shrunk.trial) };
  });
}

/** Tries the lower bounds first, because each costs a fraction of the next. */
function searchFor(harm: Harm, trial: GeneratedTrial, bound: number = 1): Agreement {
  const damage = damageOf(trial.faults);
  const agreementWith = (options: ExploreOptions): Agreement => {
    const { rows, timeouts } = answerFor(trial, {
      faults: bound,
      ...(trial.only && { only: trial.only }),
      ...options,
    });
    const row = rows.find((candidate) => candidate.damage === damage);
    if (row === undefined) throw new Error(`the answer has no row for the damage ${damage}`);
    return agreementOf(row, timeouts, harm, trial.faults.length);
  };
  // A headline speaks of a damage only with this option.
  const also = damage === "none" ? [] : [damage];
  const agreement = agreementWith({ also });
  if (agreement === "found") return agreement;
  if (bound < trial.faults.length) return searchFor(harm, trial, bound + 1);
  // A row that has stopped at a worse harm says nothing of this one, until it is asked for alone.
  return agreement === "beyond-bound" ? agreementWith({ also, failOn: [harm] }) : agreement;
}

export function formatComparison({ agreement, harm, causes, trial }: Comparison): string {
  return `${agreement}: ${harm} (${causes.join(", ")}) with ${plural(trial.faults.length, "fault")} and seed ${trial.seed}`;
}

/** Returns a scenario file whose first line says what it shows. */
export function reproductionOf(comparison: Comparison): string {
  return `# ${formatComparison(comparison)}\n${scenarioOf(comparison.trial)}`;
}
