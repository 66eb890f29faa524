/** The reach of a setting that lets followers copy a partition only slowly. */
import { isCheck } from "../../catalogue.ts";
import type { Micros, PartitionShadow, Subject, Watch } from "../cause.ts";

export const SLOW_FOLLOWERS = [
  "Convergence",
  "WritesProceed",
  "EverybodyGoesOn",
  "unseen",
] as const;

/** Names the setting that holds a follower back at this time, or returns null. */
type WhySlow = (partition: PartitionShadow, follower: number, at: Micros) => string | null;

/** Waives a partition's stall for as long as `whySlow` explains every replica that is out of sync. */
export function waiveSlowFollowers({ shadow, waive }: Watch, whySlow: WhySlow): void {
  const reasonFor = ({ check, topic, partition, offset, at }: Subject): string | null => {
    if (topic === undefined || partition === undefined) return null;
    const stalled = shadow.partition(topic, partition);
    const whyBehind = (leader: number | undefined): string | null => {
      const { state, assigned } = stalled;
      const away = (assigned ?? []).filter((broker) => state?.isr.includes(broker) === false);
      const reasons = away.map((broker) => {
        const replica = stalled.replica(broker);
        const follows = replica.role === "follower" && replica.leader === leader;
        return follows ? whySlow(stalled, broker, at) : null;
      });
      return reasons.includes(null) ? null : (reasons[0] ?? null);
    };
    if (isCheck(check, "Convergence")) return whyBehind(stalled.state?.leader);
    // A stalled write is also reported when the next leader is elected, before anyone follows that one.
    return awaitsOutsiders(stalled, offset) ? whyBehind(stalled.view.newestLeader?.broker) : null;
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
function awaitsOutsiders({ view }: PartitionShadow, offset: number = Infinity): boolean {
  const { state, newestLeader } = view;
  if (state === null || newestLeader === null) return false;
  const { highWatermark, logEndOffset } = newestLeader;
  return (
    highWatermark < logEndOffset &&
    highWatermark <= offset &&
    state.isr.every((broker) => view.replica(broker).logEndOffset === logEndOffset)
  );
}
