/** Decides whether the copies that are open at the end of the load would ever end under it. */
import { isBeingReassigned } from "../../model/kafka/controller/reassignment-lists.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { type Micros, SECOND } from "../../sim/index.ts";
import {
  type Bottleneck,
  bottleneckOf,
  exceededLimit,
  type Sources,
  throttlesOf,
} from "./bottleneck.ts";
import { type Copy, type CopyProgress, isFallingBehind, trendOf } from "./copies.ts";

/** A shorter trend may be the pause between two bursts. */
const SHORTEST_TREND: Micros = 20 * SECOND;
/** A copy that has not gained for this long never ends, even if it does not fall behind either. */
const LONGEST_TREND: Micros = 600 * SECOND;

/** Replicas that did not gain on their leaders, although no fault was in force. */
export interface EndlessCopy extends CopyProgress {
  /** Their partitions, such as `orders-0`. */
  readonly partitions: readonly string[];
  /** Their brokers, such as `b4`. */
  readonly brokers: readonly string[];
  /** True if a reassignment waits for them. */
  readonly isMove: boolean;
  readonly bottleneck: Bottleneck;
}

export interface Endless {
  readonly copy: EndlessCopy;
  /** False if they were at a limit and had not gained, but the load ended too soon to show a trend. */
  readonly isShown: boolean;
  /** True if a written fault or move has caused them. */
  readonly isWritten: boolean;
}

/** True for a copy that fetches, and has neither gained nor clearly fallen behind so far. */
export function isUndecided(copy: Copy): boolean {
  const { time, fetched } = trendOf(copy);
  return fetched > 0 && time < LONGEST_TREND && !isFallingBehind(copy);
}

export function endlessAmong(sources: Sources, isOwn: (copy: Copy) => boolean): Endless | null {
  const { world, view, copies } = sources;
  const losing = copies.open.filter((copy) => {
    const { time, written, fetched } = trendOf(copy);
    // One that has stopped for another reason is left to the check of convergence.
    const isLosing = time > 0 && fetched > 0 && fetched <= written;
    const hasRefusal = copy.partition.replicas[copy.broker]?.refusal != null;
    return !copy.isRelapse && !hasRefusal && (isLosing || throttlesOf(view, copy).length > 0);
  });
  const isWritten = losing.some(isOwn);
  const behind = isWritten ? losing.filter(isOwn) : losing;
  if (behind.length === 0) return null;
  // While another copy gains, these may only be waiting for their share of a limit.
  const shown = behind.filter((copy) => {
    const { time, fetched } = trendOf(copy);
    const windows = throttlesOf(view, copy).map((one) => (one.windows - 1) * one.windowSeconds);
    const needed = Math.max(SHORTEST_TREND, 2 * Math.max(0, ...windows) * SECOND);
    const isLong = Math.min(time, world.now - copies.advancedAt) >= needed;
    return isLong && (fetched === 0 || !isUndecided(copy));
  });
  const isShown = shown.length > 0;
  const bottleneck = isShown ? bottleneckOf(sources, behind) : exceededLimit(sources, behind);
  if (bottleneck === null) return null;
  // A copy also saturates a network while it gains. A throttle lets a first burst through, however low it is.
  const hasGained = behind.some(({ gainedAt }) => world.now - gainedAt < SHORTEST_TREND);
  if (!isShown && hasGained && bottleneck.kind !== "throttle") return null;
  const moves = behind.filter(
    ({ partition: { assignment } }) => assignment && isBeingReassigned(assignment),
  );
  const named = moves.length > 0 ? moves : behind;
  const copy = {
    partitions: [...new Set(named.map(({ partition }) => partition.name))],
    brokers: [...new Set(named.map(({ broker }) => broker))].sort((a, b) => a - b).map(brokerName),
    isMove: moves.length > 0,
    bottleneck,
    ...copies.progressOf(named),
  };
  return { copy, isShown, isWritten };
}
