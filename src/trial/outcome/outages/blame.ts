/** Connects what happened to a node with the injected faults. */

import type { AppliedFault } from "../../../faults/injector.ts";
import { effectsOf, KINDS } from "../../../faults/plan.ts";
import { pauses } from "../../../observe/declared-effects.ts";
import { MILLISECOND, type Micros, SECOND } from "../../../sim/index.ts";
import type { MachineChange } from "../health/cluster-watch.ts";
import type { BlamedFault, RootCause } from "./root-causes.ts";

/** Four such delays in a row are still shorter than an outage. */
const SLIGHT_DELAY: Micros = 200 * MILLISECOND;
/** A write with acks=all takes about this many messages or syncs, and ten times as many events. */
const STEPS = 5;
const BATCH_BYTES = 16_384;

export function blame(fault: AppliedFault, all: readonly AppliedFault[]): BlamedFault {
  const { kind, targets, at } = fault;
  return { index: all.indexOf(fault), kind, target: targets.join(", "), at };
}

export function isActive({ at, end }: AppliedFault, from: Micros, to = from): boolean {
  return at <= to && (end ?? Infinity) >= from;
}

/** Some faults last longer than the downtime with which they start. */
function keepsDown(applied: AppliedFault, at: Micros): boolean {
  const { fault } = applied;
  const { node } = effectsOf(fault);
  if (node?.slowsRecovery) return at === applied.at;
  const isBack = at > applied.at + (node?.downtime?.(fault) ?? Infinity) && at !== applied.end;
  return isActive(applied, at) && !isBack;
}

/** Returns the fault that stopped a node, and any that kept it down at `at` after that one had ended. */
export function faultsOfStop(
  node: string,
  stop: MachineChange,
  at: Micros,
  all: readonly AppliedFault[],
): AppliedFault[] {
  const own = all.filter(({ targets }) => targets.includes(node));
  const first = own.findLast(
    (one) =>
      effectsOf(one).node?.stopsAs?.some((kind) => kind === stop.kind) && keepsDown(one, stop.at),
  );
  if (first !== undefined && keepsDown(first, at)) return [first];
  const prolongs = (one: AppliedFault) =>
    stop.state === "paused" ? pauses(effectsOf(one)) : effectsOf(one).node?.keepsDown;
  const next = own.find((one) => prolongs(one) && isActive(one, at));
  return [first, next].filter((one) => one !== undefined);
}

/** Returns the fault that had moved the wall clock of one of these nodes furthest at `at`. */
export function wrongClock(
  nodes: readonly string[],
  at: Micros,
  all: readonly AppliedFault[],
): RootCause | null {
  const hit = ({ targets }: AppliedFault): string[] =>
    nodes.filter((node) => targets.includes(node));
  const [worst] = all
    .filter((fault) => hit(fault).length === 1 && fault.at <= at && clockShift(fault, at) > 0)
    .sort((a, b) => clockShift(b, at) - clockShift(a, at));
  if (worst === undefined) return null;
  const description = `the clock of ${hit(worst)} was wrong`;
  return { kind: "machine", nodes: hit(worst), description, faults: [blame(worst, all)] };
}

function clockShift(applied: AppliedFault, at: Micros): Micros {
  const { fault, end } = applied;
  const { clock } = effectsOf(fault);
  const drift =
    (Math.abs(clock?.driftPpm?.(fault) ?? 0) * (Math.min(at, end ?? at) - applied.at)) / SECOND;
  const isOff = clock?.staysOff || isActive(applied, at);
  return drift + (isOff ? Math.abs(clock?.shift?.(fault) ?? 0) : 0);
}

/** Estimates how long a fault holds up one request, without queuing. Undefined if its effects do not say. */
export function delayOf({ fault, at, end }: AppliedFault): Micros | undefined {
  const effects = effectsOf(fault);
  const { node, link, disk } = effects;
  const isCut = link?.blocks !== undefined && link.blocks !== "quorum";
  if (isCut || pauses(effects) || node?.stalls) return end === null ? undefined : end - at;
  const latency = link?.latency?.(fault);
  const rate = (link?.linkRate ?? link?.nodeRate ?? disk?.rate)?.(fault);
  const delays = [
    latency && STEPS * (latency.fixed + latency.jitter),
    disk?.syncDelay && STEPS * disk.syncDelay(fault),
    node?.eventCost && 10 * STEPS * node.eventCost(fault),
    rate && Math.floor((STEPS * BATCH_BYTES * SECOND) / rate),
    // At 1% a request rarely needs more than one retransmission, and at 5% three are no surprise.
    link?.lostPerMille && (link.lostPerMille(fault) * SLIGHT_DELAY) / 10,
    link?.messageDelay?.(fault),
    link?.hindrance === "reset" ? 0 : undefined,
  ].filter((delay) => delay !== undefined);
  return delays.length === 0 ? undefined : delays.reduce((sum, delay) => sum + delay);
}

/** True if the fault delays a request by far less than an outage, unless the cluster is overloaded. */
export function isSlight(fault: AppliedFault, mildBelow: Micros = SLIGHT_DELAY): boolean {
  const limit = KINDS[fault.kind].obstacle?.isMild === true ? mildBelow : SLIGHT_DELAY;
  return (delayOf(fault) ?? Infinity) < limit;
}

/** True if the fault can stop a process, or hold up a request for long. */
export function isSevere(fault: AppliedFault): boolean {
  const { effects, obstacle } = KINDS[fault.kind];
  const obstructs = effects.node?.stopsAs !== undefined || obstacle !== undefined;
  return obstructs && fault.targets.length > 0 && !isSlight(fault);
}
