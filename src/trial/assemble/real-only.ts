/** Finds the faults of a trial that the model, or real Kafka, cannot have. */
import { type FaultPlan, KINDS } from "../../faults/plan.ts";
import type { Scenario } from "../../scenario/scenario.ts";

/** Returns null if the model can inject them all. A plan takes the place of the scenario's faults. */
export function whyFaultsNeedReal(
  scenario: Scenario,
  plan: FaultPlan | null = null,
): string | null {
  const written = (plan ?? scenario).faults.map(({ kind }) => kind);
  const drawn = plan === null ? (scenario.nemesis?.kinds ?? []) : [];
  const kind = [...written, ...drawn].find((one) => KINDS[one].needsReal);
  return kind === undefined ? null : `${kind} needs --real, because the model has no threads`;
}

/** Returns null if real Kafka can have them all. */
export function whyFaultsNeedModel(
  scenario: Scenario,
  plan: FaultPlan | null = null,
): string | null {
  return (plan ?? scenario).faults.some(({ isPermanent }) => isPermanent)
    ? '"for: ever" runs only on the model, so leave out --real'
    : null;
}
