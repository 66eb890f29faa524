/** Without a `duration`, keeps the load running until the written faults and actions have ended. */
import type { Progress } from "../../faults/injector.ts";
import { waitOf } from "../../faults/waits.ts";
import { adminOperations } from "../../scenario/validation/admin-operations.ts";
import {
  hasEnd,
  isOpenEnded,
  plannedActions,
  plannedFaults,
} from "../../scenario/written-input.ts";
import { type Micros, parseDuration, SECOND } from "../../sim/index.ts";
import type { Assembly } from "../assembly.ts";

/**
 * Call it when the default duration has passed. Returns how long the load has lasted, or null if it was long
 * enough. The load grows by whole seconds, so a scenario with that `duration` gives the same trial.
 */
export function extendLoad(parts: Assembly, advance: (until: Micros) => boolean): Micros | null {
  const { options, world, injector, procedures, progress, duration } = parts;
  const { scenario: resolved, plan } = options;
  if (!isOpenEnded(resolved)) return null;
  const loadFrom = world.now - duration;
  if (plan != null) {
    if (plan.loadDuration !== undefined) advance(loadFrom + plan.loadDuration);
    return plan.loadDuration ?? null;
  }
  const faults = plannedFaults(resolved).flatMap(({ entry }) => injector.progressOf(entry) ?? []);
  const times = [
    ...adminOperations(plannedActions(resolved).map(({ entry }) => entry)).map(({ at }) => at),
    ...(options.own?.faults ?? []).map(({ at }) => parseDuration(at) ?? 0),
  ];
  const lastTimed = times.reduce((a, b) => Math.max(a, b), 0);
  const lastAction = (): Micros =>
    loadFrom +
    (procedures.agenda?.operations ?? []).reduce((a, { at }) => Math.max(a, at), lastTimed);
  const healAfter = parseDuration(resolved.scenario.healAfter ?? "0s") as Micros;
  const isPending = (): boolean =>
    procedures.pollAt < Infinity ||
    lastAction() >= world.now ||
    faults.some((fault) => isToCome(fault, world.now + healAfter));
  const isUnderWay = (): boolean =>
    procedures.isUnderWay ||
    lastAction() >= world.now ||
    faults.some((fault) => isScheduled(fault, world.now, healAfter)) ||
    progress.remaining() !== null;
  const from = world.now;
  const converge = parseDuration(resolved.scenario.converge) as Micros;
  // A trigger may never occur, so it gets only `converge` after everything else has ended.
  let limit = from + converge;
  let end = from;
  let hasHalted = false;
  const runWhile = (goesOn: () => boolean): void => {
    while (!parts.reporter.stopped && !hasHalted) {
      if (isUnderWay()) limit = end + SECOND + converge;
      else if (end + SECOND > limit || !goesOn()) return;
      end += SECOND;
      hasHalted = !advance(end);
    }
  };
  const isLate = isPending();
  runWhile(isPending);
  // What came late gets its own time, or the default duration if it has no end. So does the loss of a node.
  const ends = faults
    .flatMap(({ applied }) => applied)
    .filter(({ at, fault }) => isLate || at >= from || fault.isPermanent)
    .map(({ at, fault }) => at + (fault.duration || duration));
  const latest = Math.max(lastAction(), progress.partitionsUsedAt);
  const last = Math.max(latest >= from ? latest + duration : 0, ...ends);
  runWhile(() => end <= last);
  return end === from ? null : end - loadFrom;
}

/** True if a time of the fault has yet to come. One without an end may begin during `healAfter`. */
function isScheduled(
  { fault, lastDue = 0 }: Readonly<Progress>,
  now: Micros,
  healAfter: Micros,
): boolean {
  const due = Math.max(fault.at, lastDue);
  if (hasEnd(fault)) return due > now;
  return ((fault.when?.repeat ?? 1) > 1 ? fault.at : due) >= now + healAfter;
}

/** True if the fault, or a step of it, would not begin before it is healed. */
function isToCome(
  { stage, lastDue = 0, fault, applied, effects }: Readonly<Progress>,
  healsAt: Micros,
): boolean {
  // A procedure knows for itself whether it is still waiting.
  if (stage === "waiting") return waitOf(fault) === null;
  const isArmed = (i: number): boolean =>
    applied[i]?.end === null && Boolean(effects[i]?.whyIdle?.());
  // A trigger that repeats has to fire only once.
  const isRepeat = (fault.when?.repeat ?? 1) > 1 && stage === "injected";
  return (lastDue >= healsAt && !isRepeat) || applied.some((_, i) => isArmed(i));
}
