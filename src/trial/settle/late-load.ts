/** Keeps the load running after healing if faults have blocked every write of some kind of client. */
import type { Assembly } from "../assembly.ts";

/**
 * Returns a test that stays true while such a kind of client has not written. Call it when the faults end. A
 * transfer that is blocked next to a working producer is repeated by `LastTransfers`.
 */
export function watchBlockedWriters({
  scenario,
  recorder,
  participants,
  injector,
}: Assembly): () => boolean {
  const { nemesis, healAfter, producers, transfers } = scenario;
  if (healAfter !== undefined) return () => false;
  const owesWrite = (): boolean => participants.some((participant) => participant.owesWrite?.());
  // A producer's last sends outlast listed faults by their retries. ZooKeeper's clients do not retry.
  if (nemesis === undefined) return injector.applied.length > 0 ? owesWrite : () => false;
  // Only their sends show whether applications and custom workloads are meant to write.
  const hasSent = (): boolean => {
    const { failed, indeterminate } = recorder.counts();
    return recorder.pending + failed + indeterminate > 0;
  };
  const hasWriters = transfers !== undefined || (recorder.acknowledged === 0 && hasSent());
  return () =>
    (hasWriters && recorder.acknowledged === 0) ||
    (producers.length > 0 && recorder.acknowledged === recorder.acknowledgedInTransactions) ||
    owesWrite();
}
