/** Kafka treats a negative timestamp as missing, so a clock cannot be simulated before 1970. */
import type { AppliedFault } from "../../faults/injector.ts";
import { effectsOf } from "../../faults/plan.ts";
import { type UntestedRequirement, untested } from "../../scenario/requirement.ts";
import { MILLISECOND, type Micros } from "../../sim/index.ts";
import { sum } from "../../util/numbers.ts";
import { defaultStartDate } from "../assemble/start-date.ts";
import type { Assembly } from "../assembly.ts";

export function earlyClocks({ injector, options }: Assembly): UntestedRequirement[] {
  const shifts = injector.applied.filter(({ fault }) => effectsOf(fault).clock?.shift);
  if (shifts.length === 0) return [];
  const start = Math.max(options.startDate ?? 0, defaultStartDate(options)) * MILLISECOND;
  const times = shifts.flatMap(({ at, end }) => [at, end ?? at]);
  const node = [...new Set(shifts.flatMap(({ targets }) => targets))].find((name) => {
    const own = shifts.filter(({ targets }) => targets.includes(name));
    return times.some((time) => start + time + sum(own.map((one) => shiftAt(one, time))) < 0);
  });
  if (node === undefined) return [];
  const reason = `the faults set the clock of ${node} to a time before 1970, which is not simulated`;
  const remedy = "Set the clock back by less than 50 years in all";
  return [untested({ kind: "fault", name: reason }, { reason, remedy })];
}

function shiftAt({ fault, at, end }: AppliedFault, time: Micros): Micros {
  const { clock } = effectsOf(fault);
  const isInForce = at <= time && (clock?.staysOff || end === null || time < end);
  return isInForce ? (clock?.shift?.(fault) ?? 0) : 0;
}
