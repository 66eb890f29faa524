/**
 * Shrinks times: drops everything after the finding, shortens waits and faults, and rounds times to
 * readable values.
 */

import { isCheck } from "../../checks/catalogue.ts";
import type { Fault } from "../../faults/plan.ts";
import { scaleOf } from "../../scenario/cluster/timeouts.ts";
import {
  formatDuration,
  MILLISECOND,
  type Micros,
  parseDuration,
  SECOND,
} from "../../sim/index.ts";
import {
  type Case,
  durationOf,
  mapSends,
  sendsOf,
  sendTime,
  withDuration,
  withFaults,
  withScenario,
  withSends,
} from "./case.ts";
import { MARGINS } from "./leads.ts";
import { mapOperations, operationAt, operationTime } from "./operations.ts";
import { type Best, type Search, tryCase } from "./search.ts";

/** Margin between the finding and the end of the load, so that a small shift does not hide it. */
const MARGIN: Micros = 2 * SECOND;

/** Drops everything after the finding, which cannot affect what happens before it. */
export function* trim(best: Best): Search {
  const { outcome } = best;
  if (outcome.phase !== "chaos" && outcome.phase !== "boot") return false;
  const end = Math.max(0, outcome.endedAt - outcome.loadFrom);
  const duration = Math.ceil((end + MARGIN) / SECOND) * SECOND;
  const before = best.case;
  let trimmed = upTo(before, end);
  if (duration < durationOf(before)) trimmed = withDuration(trimmed, duration);
  const same =
    sendsOf(trimmed).length === sendsOf(before).length &&
    trimmed.origins.length === before.origins.length &&
    trimmed.scenario.admin.length === before.scenario.admin.length &&
    duration >= durationOf(before);
  return same ? false : yield* tryCase(trimmed);
}

/** Removes the records, operations and faults that start after a time. */
function upTo(from: Case, end: Micros): Case {
  const sends = sendsOf(from).filter(({ send }) => sendTime(send) <= end);
  const early = mapOperations(withSends(from, sends), (entry) =>
    operationTime(entry) <= end ? entry : null,
  );
  return withFaults(early, (fault) => (fault.at <= end ? fault : null));
}

/**
 * Ends the load soon after the harm, if only the end of the trial showed that harm. Every later attempt
 * would otherwise run the whole load.
 */
export function* cutLoad(best: Best): Search {
  const { phase, leads } = best.outcome;
  const { rollout, timeouts } = best.case.scenario;
  if (phase === "boot" || phase === "chaos" || rollout !== undefined) return false;
  const harmAt = Math.max(0, leads().harmAt);
  for (const margin of MARGINS) {
    const end = Math.ceil((harmAt + margin * scaleOf(timeouts)) / SECOND) * SECOND;
    if (2 * end > durationOf(best.case)) return false;
    if (yield* tryCase(withDuration(upTo(best.case, end), end))) return true;
  }
  return false;
}

/**
 * Moves a finding made after healing into the load phase, by ending the faults when healing would
 * have. Then nothing needs to run after the finding.
 */
export function* findDuringLoad(best: Best): Search {
  const { phase, endedAt, loadFrom } = best.outcome;
  if (phase !== "heal" && phase !== "converge") return false;
  // A rollout is not healed at the end of its duration.
  if (best.case.scenario.rollout !== undefined) return false;
  const healedAt = durationOf(best.case);
  const ended = withFaults(best.case, (fault) => {
    if (fault.duration === 0 || fault.isPermanent) return fault;
    const left = healedAt - fault.at;
    const duration = Math.min(fault.duration ?? left, left);
    return duration <= 0 ? null : ({ ...fault, duration } as Fault);
  });
  return yield* tryCase(withDuration(ended, endedAt - loadFrom + 10 * SECOND));
}

/** Comfortably longer than the session, replica lag and delivery timeouts. */
const CONVERGED = { fast: "60s", medium: "2m", default: "4m" } as const;

/** Shortens the wait for convergence. `waitInFull` later confirms that the finding still occurs. */
export function* waitLess(best: Best): Search {
  if (!isCheck(best.outcome.finding.check, "Convergence")) return false;
  const converge = CONVERGED[best.case.scenario.timeouts];
  const shorter = (parseDuration(converge) as Micros) < convergeOf(best.case);
  return shorter && (yield* tryCase(withScenario(best.case, { converge })));
}

export function* waitInFull(best: Best, converge: string): Search {
  if (best.case.scenario.converge === converge) return false;
  return yield* tryCase(withScenario(best.case, { converge }), 3);
}

function convergeOf({ scenario }: Case): Micros {
  return parseDuration(scenario.converge) as Micros;
}

export function* shortenTimes(best: Best): Search {
  let changed = yield* shiftStart(best);
  if (yield* closeGaps(best)) changed = true;
  if (yield* shortenEnd(best)) changed = true;
  return changed;
}

/** Returns the sorted times at which something happens in the case, starting with 0. */
export function timesOf(from: Case): Micros[] {
  const moments = new Set<Micros>([0]);
  for (const { at, duration } of from.scenario.faults) {
    moments.add(at);
    if (duration !== null && duration > 0) moments.add(at + duration);
  }
  for (const { send } of sendsOf(from)) moments.add(sendTime(send));
  for (const entry of from.scenario.admin) moments.add(operationTime(entry));
  return [...moments].sort((a, b) => a - b);
}

/** Maps every time `t` in the case to `warp(t)`, which must be nondecreasing. */
export function warped(from: Case, warp: (at: Micros) => Micros): Case {
  const faults = withFaults(from, (fault) => {
    const at = warp(fault.at);
    if (fault.duration === null || fault.duration === 0) return { ...fault, at };
    const duration = Math.max(MILLISECOND, warp(fault.at + fault.duration) - at);
    return { ...fault, at, duration } as Fault;
  });
  const operations = mapOperations(faults, (entry) =>
    operationAt(entry, warp(operationTime(entry))),
  );
  const sends = mapSends(operations, (send) => ({
    ...send,
    at: formatDuration(warp(sendTime(send))),
  }));
  const moved = durationOf(from) - warp(durationOf(from));
  return withDuration(sends, Math.max(SECOND, durationOf(from) - moved));
}

function* shiftStart(best: Best): Search {
  for (const start of [100 * MILLISECOND, SECOND, 3 * SECOND]) {
    const first = timesOf(best.case)[1];
    if (first === undefined || first <= start * 1.5) return false;
    const by = first - start;
    if (yield* tryCase(warped(best.case, (at) => Math.max(0, at - by)))) return true;
  }
  return false;
}

/** Shortens the gaps between consecutive events, first all at once and then individually. */
function* closeGaps(best: Best): Search {
  let changed = false;
  for (const most of [500 * MILLISECOND, 2 * SECOND, 5 * SECOND]) {
    const moments = timesOf(best.case);
    const wide = moments.some((at, i) => i > 0 && at - (moments[i - 1] as number) > most * 1.5);
    if (!wide) continue;
    if (
      yield* tryCase(
        warped(
          best.case,
          capped(moments, () => most),
        ),
      )
    ) {
      changed = true;
      break;
    }
  }
  for (let i = timesOf(best.case).length - 1; i > 0; i--) {
    for (const divisor of [8, 2]) {
      const moments = timesOf(best.case);
      if (i >= moments.length) break;
      const gap = (moments[i] as number) - (moments[i - 1] as number);
      if (gap < SECOND) break;
      const most = Math.floor(gap / divisor);
      const warp = capped(moments, (j) => (j === i ? most : Number.POSITIVE_INFINITY));
      if (yield* tryCase(warped(best.case, warp))) {
        changed = true;
        break;
      }
    }
  }
  return changed;
}

/** Moves each moment earlier so that the gap before it is at most `most(i)`. */
function capped(moments: readonly Micros[], most: (i: number) => Micros): (at: Micros) => Micros {
  const places = moments.slice();
  for (let i = 1; i < moments.length; i++) {
    const gap = (moments[i] as number) - (moments[i - 1] as number);
    places[i] = (places[i - 1] as number) + Math.min(gap, most(i));
  }
  return (at) => {
    let i = moments.length - 1;
    while (i > 0 && (moments[i] as number) > at) i--;
    return (places[i] as number) + (at - (moments[i] as number));
  };
}

/** For findings from the final checks, shortens the load after the last event. */
function* shortenEnd(best: Best): Search {
  const { phase } = best.outcome;
  if (phase === "boot" || phase === "chaos") return false;
  const moments = timesOf(best.case);
  const last = moments[moments.length - 1] as number;
  for (const rest of [SECOND, 5 * SECOND]) {
    const duration = Math.ceil((last + rest) / SECOND) * SECOND;
    if (duration >= durationOf(best.case)) return false;
    if (yield* tryCase(withDuration(best.case, duration))) return true;
  }
  return false;
}

// --- round numbers ----------------------------------------------------------------------------------

const GRAINS: readonly Micros[] = [SECOND, 100 * MILLISECOND, 10 * MILLISECOND, MILLISECOND];

export function* roundTimes(best: Best): Search {
  let changed = false;
  for (const grain of GRAINS) {
    const rounded = roundAll(best.case, grain);
    if (rounded === null) break;
    if (yield* tryCase(rounded)) {
      changed = true;
      break;
    }
  }
  for (let i = 0; i < best.case.scenario.faults.length; i++) {
    for (const grain of GRAINS.slice(0, 3)) {
      const rounded = withFaults(best.case, (fault, j) =>
        j === i ? roundFault(fault, grain) : fault,
      );
      if (JSON.stringify(rounded) === JSON.stringify(best.case)) break;
      if (yield* tryCase(rounded)) {
        changed = true;
        break;
      }
    }
  }
  return changed;
}

/** Rounds the load duration up to whole seconds. */
export function* roundDuration(best: Best): Search {
  const duration = Math.ceil(durationOf(best.case) / SECOND) * SECOND;
  if (duration === durationOf(best.case)) return false;
  return yield* tryCase(withDuration(best.case, duration));
}

function round(at: Micros, grain: Micros): Micros {
  return Math.round(at / grain) * grain;
}

function roundFault(fault: Fault, grain: Micros): Fault {
  const at = round(fault.at, grain);
  if (fault.duration === null || fault.duration === 0) return { ...fault, at };
  return { ...fault, at, duration: Math.max(grain, round(fault.duration, grain)) } as Fault;
}

/** Returns null if all times are already round. */
function roundAll(from: Case, grain: Micros): Case | null {
  const faults = withFaults(from, (fault) => roundFault(fault, grain));
  const rounded = mapSends(
    mapOperations(faults, (entry) => operationAt(entry, round(operationTime(entry), grain))),
    (send) => ({ ...send, at: formatDuration(round(sendTime(send), grain)) }),
  );
  return JSON.stringify(rounded) === JSON.stringify(from) ? null : rounded;
}
