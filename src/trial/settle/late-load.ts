/** Keeps the load running after healing if the nemesis has blocked every write of some kind of client. */
import type { Assembly } from "../assembly.ts";

/**
 * Returns a test that stays true while such a kind of client has not written. Call it when the faults end. A
 * transfer that is blocked next to a working producer is repeated by `LastTransfers`.
 */
export function watchBlockedWriters({ scenario, recorder, participants }: Assembly): () => boolean {
  const { nemesis, healAfter, producers, transfers } = scenario;
  if (nemesis === undefined || healAfter !== undefined) return () => false;
  // Only their sends show whether applications and custom workloads are meant to write.
  const hasSent = (): boolean => {
    const { failed, indeterminate } = recorder.counts();
    return recorder.pending + failed + indeterminate > 0;
  };
  const hasWriters = transfers !== undefined || (recorder.acknowledged === 0 && hasSent());
  return () =>
    (hasWriters && recorder.acknowledged === 0) ||
    (producers.length > 0 && recorder.acknowledged === recorder.acknowledgedInTransactions) ||
    participants.some((participant) => participant.owesWrite?.());
}
