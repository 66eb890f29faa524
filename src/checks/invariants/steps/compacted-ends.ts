/**
 * Tracks the logs whose recovery point checkpoint is stale because they ended in a compacted range.
 *
 * A truncation can leave the log end offset above the last batch that compaction has kept. After a restart,
 * the log ends at that batch. `LogLoader.recoverLog` lowers the recovery point only in memory, so another
 * restart before the next checkpoint applies the old one to the records that were fetched again.
 */
import type { LogOpened, RecoveryPointSet } from "../../../model/kafka/steps.ts";
import type { Micros, Observers } from "../../../sim/index.ts";
import type { ReplicaShadow } from "../shadow/partition-shadow.ts";

export const COMPACTED_END = "for a log that restarted twice after it ended in a compacted range";

interface Opening {
  readonly step: LogOpened;
  readonly node: number;
  readonly at: Micros;
  /** How far the log had been synced before the restart. */
  readonly syncedEnd: number;
}

interface StaleCheckpoint {
  /** The restart that shortened the log. */
  readonly opening: Opening;
  /** The highest recovery point that the checkpoint can still hold. */
  limit: number;
  /** True once a later restart has read the checkpoint. */
  isRestored: boolean;
}

export class CompactedEnds {
  readonly #stale = new Map<ReplicaShadow, StaleCheckpoint>();

  constructor(observers: Observers) {
    observers.onStep("CheckpointWritten", ({ path, entries }, node) => {
      if (this.#stale.size === 0) return;
      for (const stale of this.#stale.values()) {
        const { root, topic, partition } = stale.opening.step;
        if (node !== stale.opening.node || path !== `${root}recovery-point-offset-checkpoint`)
          continue;
        const entry = entries.find((one) => one.topic === topic && one.partition === partition);
        stale.limit = Math.min(stale.limit, entry?.offset ?? 0);
      }
    });
  }

  opened(replica: ReplicaShadow, opening: Opening): void {
    const { step, syncedEnd } = opening;
    const stale = this.#stale.get(replica);
    const isSameLog = !step.isNew && stale?.opening.step.root === step.root;
    if (isSameLog) stale.isRestored = true;
    else this.#stale.delete(replica);
    if (lostOnlyCompacted(replica, opening))
      this.#stale.set(replica, { opening, limit: syncedEnd, isRestored: false });
  }

  /** True if the recovery point is above the synced offsets because it came from a stale checkpoint. */
  explains(replica: ReplicaShadow, { recoveryPoint, syncedEnd }: RecoveryPointSet): boolean {
    if (recoveryPoint <= syncedEnd) return false;
    const stale = this.#stale.get(replica);
    return stale?.isRestored === true && recoveryPoint <= stale.limit;
  }
}

/** True if the restart has taken synced offsets from the log's end, and compaction had emptied them all. */
function lostOnlyCompacted(
  { shortenings, emptied }: ReplicaShadow,
  { step, at, syncedEnd }: Opening,
): boolean {
  if (step.logEndOffset >= syncedEnd) return false;
  const lost = shortenings.findLast((one) => one.at === at && one.kind === "lost");
  const synced = lost?.batches?.filter(({ baseOffset }) => baseOffset < syncedEnd) ?? [];
  return synced.length > 0 && synced.every((batch) => emptied.has(batch));
}
