/** Turns the steps of a race into faults. */
import { actsLike, kindsLike } from "../../faults/alike.ts";
import type { FaultKind } from "../../faults/plan.ts";
import type { Dice } from "../../scenario/situations/schedule.ts";
import { formatDuration, MILLISECOND, type Micros } from "../../sim/index.ts";
import { type FaultFields, hasFixedDuration } from "./fault-fields.ts";
import { withOrigin } from "./origins.ts";

/** One fault of a race. It is left out if the plan allows no kind that acts like one of its kinds. */
export interface RaceStep {
  readonly kinds: readonly FaultKind[];
  readonly target: string;
  readonly at: Micros;
  readonly duration: Micros;
  /** A trigger, which counts from `at` on, and the delay after it. */
  readonly when?: string;
  readonly after?: Micros;
  readonly by?: Micros;
  readonly fields?: { readonly [field: string]: string | number };
}

/** Stands for the workload's first producer. */
export const PRODUCER = "producer";

const TICK: Micros = 10 * MILLISECOND;

interface Placement {
  readonly start: Micros;
  /** The factor for the steps' times. */
  readonly scale: number;
  readonly allowed: readonly FaultKind[];
}

export function faultsOfRace(
  steps: readonly RaceStep[],
  dice: Dice,
  { start, scale, allowed }: Placement,
): FaultFields[] {
  const written = (time: Micros, offset = 0): string =>
    formatDuration(Math.max(1, Math.round((offset + time * scale) / TICK)) * TICK);
  return steps.flatMap(({ kinds, target, at, duration, when, after, by, fields }) => {
    const possible = kindsLike(kinds, allowed);
    if (possible.length === 0) return [];
    const kind = dice.pick(possible);
    const fault = {
      [kind]: target === PRODUCER ? "any(clients)" : target,
      at: written(at, start),
      ...(when && { when }),
      ...(after && { after: written(after) }),
      ...(!hasFixedDuration(kind) && { for: written(duration) }),
      ...(actsLike(kind, "power-off") && dice.pick([{ unsynced: "lost" }, { torn: "always" }])),
      ...fields,
      ...(by && { by: written(by) }),
    };
    return withOrigin(fault, { options: [], ...(target === PRODUCER && { target }) });
  });
}
