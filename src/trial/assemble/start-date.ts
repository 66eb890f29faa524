/**
 * Chooses the date at which a trial's wall clocks start.
 *
 * Kafka treats a negative timestamp as missing, so no clock may be set back before 1970. Within that rule,
 * early dates are better, because V8 stores their timestamps as small integers.
 */

import { effectsOf, type Fault, type FaultKind, KINDS } from "../../faults/plan.ts";
import { hasExistingData } from "../../scenario/cluster/existing-data.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { type Micros, REALISTIC_DATE, SECOND } from "../../sim/index.ts";
import type { OptionsOf } from "../options.ts";
import { runsPrograms } from "./recorded-date.ts";

const SMALL_SETBACK: Micros = 600 * SECOND;
/** 1970-01-06 leaves room for 720 small setbacks of one clock. The nemesis makes no larger ones. */
const EARLY_DATE = 5 * 86_400_000;

/**
 * The date depends on the largest setback that the scenario allows, and not on the faults that fire. A trial
 * therefore keeps its date when it runs again from its recorded plan.
 */
export function defaultStartDate({
  scenario: { scenario },
  plan,
  own,
}: Pick<OptionsOf<never>, "scenario" | "plan" | "own">): number {
  const setbacks = [...scenario.faults, ...(plan?.faults ?? [])].map(setbackOf);
  // A custom fault can do anything to a clock.
  const mayGoFarBack = (own?.faults ?? []).length > 0 || setbacks.some((by) => by > SMALL_SETBACK);
  if (mayGoFarBack || runsPrograms(scenario) || hasExistingData(scenario)) return REALISTIC_DATE;
  return setbacks.some((by) => by > 0) || nemesisShiftsClocks(scenario) ? EARLY_DATE : 0;
}

function shiftsClock(kind: FaultKind): boolean {
  return KINDS[kind].effects.clock?.shift !== undefined;
}

function setbackOf(fault: Fault): Micros {
  return -(effectsOf(fault).clock?.shift?.(fault) ?? 0);
}

function nemesisShiftsClocks({ nemesis }: Scenario): boolean {
  return nemesis !== undefined && (nemesis.kinds?.some(shiftsClock) ?? true);
}
