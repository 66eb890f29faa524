/** Without a `duration`, keeps the load running until the written faults and actions have taken place. */
import type { Progress } from "../../faults/injector.ts";
import { waitOf } from "../../faults/waits.ts";
import { adminOperations } from "../../scenario/validation/admin-operations.ts";
import {
  isOpenEnded,
  longestLoad,
  writtenActions,
  writtenFaults,
} from "../../scenario/written-input.ts";
import { type Micros, parseDuration, SECOND } from "../../sim/index.ts";
import type { Assembly } from "../assembly.ts";

/**
 * Call it when the default duration has passed. Returns how long the load has lasted, or null if it was long
 * enough. The load grows by whole seconds, so a scenario with that `duration` gives the same trial.
 */
export function extendLoad(parts: Assembly, advance: (until: Micros) => boolean): Micros | null {
  const { options, world, injector, procedures, duration } = parts;
  const { scenario: resolved, plan } = options;
  if (!isOpenEnded(resolved)) return null;
  const loadFrom = world.now - duration;
  if (plan != null) {
    if (plan.loadDuration !== undefined) advance(loadFrom + plan.loadDuration);
    return plan.loadDuration ?? null;
  }
  const faults = writtenFaults(resolved).flatMap(({ entry }) => injector.progressOf(entry) ?? []);
  const times = [
    ...adminOperations(writtenActions(resolved).map(({ entry }) => entry)).map(({ at }) => at),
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
  if (!isPending()) return null;
  const limit = loadFrom + longestLoad(resolved);
  let end = world.now;
  const runWhile = (goesOn: () => boolean): void => {
    while (end + SECOND <= limit && !parts.reporter.stopped && goesOn()) {
      end += SECOND;
      if (!advance(end)) return;
    }
  };
  runWhile(isPending);
  // What came late gets its own time, or the default duration if it has no end.
  const ends = faults
    .flatMap(({ applied }) => applied)
    .map(({ at, fault }) => at + (fault.duration || duration));
  const last = Math.max(lastAction() >= loadFrom + duration ? lastAction() + duration : 0, ...ends);
  runWhile(() => end <= last);
  return end - loadFrom;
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
