/**
 * Shrinks a generated fault plan by its value. The faults of a pattern are ordinary faults here, so any of
 * them can be removed or simplified without the others.
 */
import { KINDS } from "../../faults/plan.ts";
import { formatDuration, type Micros, parseDuration } from "../../sim/index.ts";
import { type FaultFields, kindOf, TIME_STEP, valuesOf } from "./fault-fields.ts";
import { originOf, withOrigin } from "./origins.ts";

type Plan = readonly FaultFields[];

/** Returns simpler plans, the largest reductions first. `simplest` is the preferred target. */
export function simplerPlans(plan: Plan, simplest: string, maxDuration: Micros): Plan[] {
  const fewer = plan.length > 1 ? plan.map((_, i) => plan.toSpliced(i, 1)) : [];
  const simpler = plan.flatMap((fault, i) =>
    simplerFaults(fault, simplest).map((other) => plan.with(i, other)),
  );
  return [...fewer, ...mergedPlans(plan, maxDuration), ...earlierPlans(plan), ...simpler];
}

/** Returns the plans that start earlier, and those in which one optional field has its default. */
export function simplerFields(plan: Plan): Plan[] {
  const plainer = plan.flatMap((fault, i) =>
    KINDS[kindOf(fault)].fields
      .filter(({ written, fallback }) => fallback !== undefined && fault[written] !== undefined)
      .map(({ written }) => plan.with(i, changed(fault, written, undefined))),
  );
  return [...earlierPlans(plan, 1), ...plainer];
}

/** Replaces two faults of one kind and target with a single one that spans both. */
function mergedPlans(plan: Plan, maxDuration: Micros): Plan[] {
  return plan.flatMap((first, i) =>
    plan.flatMap((second, j) => {
      const kind = kindOf(first);
      const [from, at, duration] = [first["at"], second["at"], second["for"]].map(timeOf);
      if (i === j || first[kind] !== second[kind] || !from || !at || !duration || at < from)
        return [];
      const span = formatDuration(Math.min(maxDuration, at + duration - from));
      return [plan.with(i, changed(first, "for", span)).toSpliced(j, 1)];
    }),
  );
}

function earlierPlans(plan: Plan, fewestFaults = 2): Plan[] {
  const times = startTimesOf(plan);
  if (times.length < fewestFaults) return [];
  return shorterTimes(Math.min(...times)).map((start) => startingAt(plan, start));
}

/** Moves all timed faults by the same amount, which keeps the gaps between them. */
export function startingAt(plan: Plan, start: Micros): Plan {
  const first = Math.min(...startTimesOf(plan));
  return plan.map((fault) => {
    const at = timeOf(fault["at"]);
    return at === null ? fault : changed(fault, "at", formatDuration(at - first + start));
  });
}

function startTimesOf(plan: Plan): Micros[] {
  return plan.flatMap((fault) => timeOf(fault["at"]) ?? []);
}

function simplerFaults(fault: FaultFields, simplest: string): FaultFields[] {
  const kind = kindOf(fault);
  const fields = KINDS[kind].fields.flatMap((field) => {
    const value = fault[field.written];
    if (value === undefined) return [];
    if (field.fallback !== undefined) return [changed(fault, field.written, undefined)];
    const values = valuesOf(kind, field);
    const index = values.indexOf(value);
    const milder = index <= 0 ? [] : [...new Set([0, index >> 1])];
    return milder.map((i) => changed(fault, field.written, values[i]));
  });
  const canRetarget = fault[kind] !== simplest && fault["peers"] !== simplest && !fault["shape"];
  const times = ["at", "for"].flatMap((name) =>
    shorterTimes(timeOf(fault[name]) ?? 0).map((time) =>
      changed(fault, name, formatDuration(time)),
    ),
  );
  return [...fields, ...(canRetarget ? [changed(fault, kind, simplest)] : []), ...times];
}

/** Returns one step, half and three quarters of a time, as far as they are shorter. */
export function shorterTimes(time: Micros): Micros[] {
  const steps = time / TIME_STEP;
  const shorter = new Set([1, steps / 2, (3 * steps) / 4].map(Math.floor));
  return [...shorter].filter((count) => count >= 1 && count < steps).map((n) => n * TIME_STEP);
}

function timeOf(value: string | number | undefined): Micros | null {
  return typeof value === "string" ? parseDuration(value) : null;
}

/** Sets a field, or removes it if `value` is undefined. */
function changed(fault: FaultFields, name: string, value: FaultFields[string]): FaultFields {
  const { [name]: _, ...rest } = fault;
  const { target, peers, ...origin } = originOf(fault) ?? { options: [] };
  return withOrigin(value === undefined ? rest : { ...fault, [name]: value }, {
    ...origin,
    target: name === kindOf(fault) ? undefined : target,
    peers: name === "peers" ? undefined : peers,
  });
}
