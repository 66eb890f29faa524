/** The reach of a setting that lets followers copy a partition only slowly. */
import { isCheck } from "../../catalogue.ts";
import type { Micros, PartitionShadow, Subject, Watch } from "../cause.ts";
import { openBatches } from "../cause.ts";

export const SLOW_FOLLOWERS = [
  "Convergence",
  "WritesProceed",
  "EverybodyGoesOn",
  "unseen",
] as const;

/** Names the setting that holds a follower back at this time, or returns null. */
export type WhySlow = (partition: PartitionShadow, follower: number, at: Micros) => string | null;

/** Returns the followers that a stalled partition waits for. */
type Awaited = (partition: PartitionShadow) => readonly number[];

const outOfSync: Awaited = ({ state, assigned }) =>
  (assigned ?? []).filter((broker) => state?.isr.includes(broker) === false);

/** A slow follower rejoins the ISR whenever it has reached the high watermark, and then holds that back. */
export const outOfSyncOrLast: Awaited = (partition) => {
  const away = outOfSync(partition);
  const { state, newestLeader } = partition.view;
  if (away.length > 0 || state === null || newestLeader === null) return away;
  const endOf = (broker: number): number => partition.view.replica(broker).logEndOffset;
  const lowest = Math.min(...state.isr.map(endOf));
  if (lowest >= newestLeader.logEndOffset) return [];
  return state.isr.filter((broker) => endOf(broker) === lowest);
};

/** Waives a partition's stall for as long as `whySlow` explains every follower that it waits for. */
export function waiveSlowFollowers(
  { shadow, waive }: Watch,
  whySlow: WhySlow,
  awaited: Awaited = outOfSync,
): void {
  const reasonFor = ({ check, topic, partition, offset, at }: Subject): string | null => {
    if (topic === undefined || partition === undefined) return null;
    const stalled = shadow.partition(topic, partition);
    const whyBehind = (leader: number | undefined): string | null => {
      const reasons = awaited(stalled).map((broker) => {
        const replica = stalled.replica(broker);
        const follows = replica.role === "follower" && replica.leader === leader;
        return follows ? whySlow(stalled, broker, at) : null;
      });
      return reasons.includes(null) ? null : (reasons[0] ?? null);
    };
    if (isCheck(check, "Convergence")) return whyBehind(stalled.state?.leader);
    // A stalled write is also reported when the next leader is elected, before anyone follows that one.
    const acting = stalled.view.newestLeader?.broker;
    const minIsr = shadow.view.settings.minIsrOn(acting ?? -1, topic);
    const isHeldUp = awaitsOutsiders(stalled, offset) || awaitsMarker(stalled, minIsr, offset);
    return isHeldUp ? whyBehind(acting) : null;
  };
  waive({
    at: 0,
    checks: SLOW_FOLLOWERS,
    because: (finding) => reasonFor(finding) ?? "",
    isReached: (_, finding) => finding !== undefined && reasonFor(finding) !== null,
  });
}

/**
 * True if only replicas outside the ISR hold the high watermark back. A leader waits for them below
 * `min.insync.replicas`. It also waits for one that was recently caught up, and does not look again while no
 * log grows.
 */
export function awaitsOutsiders(partition: PartitionShadow, offset: number = Infinity): boolean {
  const { state, newestLeader } = partition.view;
  if (state === null || newestLeader === null) return false;
  const { highWatermark, logEndOffset } = newestLeader;
  return (
    highWatermark < logEndOffset &&
    stableEndOf(partition, highWatermark) <= offset &&
    state.isr.every((broker) => partition.view.replica(broker).logEndOffset === logEndOffset)
  );
}

/** True if a transaction at or below `offset` cannot end, because the ISR is too small to take its marker. */
function awaitsMarker(partition: PartitionShadow, minIsr = 0, offset: number = Infinity): boolean {
  const isTooSmall = (partition.state?.isr.length ?? Infinity) < minIsr;
  return isTooSmall && [...openBatches(partition)].some(({ baseOffset }) => baseOffset <= offset);
}

/** With `read_committed`, readers also stop at a transaction that has no marker below the high watermark. */
function stableEndOf(partition: PartitionShadow, highWatermark: number): number {
  const open = [...openBatches(partition, highWatermark)];
  return Math.min(highWatermark, ...open.map(({ baseOffset }) => baseOffset));
}
