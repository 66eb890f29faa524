/**
 * Pure functions that compare a follower's metadata log with the leader's. Epoch end offsets work
 * as in data partitions [EPO-3].
 */
import type { EpochEndOffset } from "../../../protocol/messages/data.ts";
import type { MetadataSnapshot } from "../../protocol/metadata-records.ts";
import { type EpochEntry, endOffsetFor } from "../log/leader-epoch-cache.ts";

type SnapshotId = Pick<MetadataSnapshot, "endOffset" | "epoch">;

export interface Ends {
  readonly epochs: readonly EpochEntry[];
  readonly endOffset: number;
  readonly lastEpoch: number;
  readonly startOffset: number;
  /** The oldest snapshot, or null. */
  readonly oldest: SnapshotId | null;
}

/** An epoch older than all known epochs ends at the oldest snapshot and takes that snapshot's epoch. */
function endOf(epoch: number, log: Ends): EpochEndOffset {
  const end = endOffsetFor(log.epochs, epoch, log.endOffset);
  if (end === null) return { epoch: log.lastEpoch, endOffset: log.endOffset };
  const { oldest } = log;
  if (end.epoch !== epoch || end.endOffset !== oldest?.endOffset) return end;
  return { ...end, epoch: oldest.epoch };
}

/** True if a follower whose log ends at `offset` in `epoch` needs a snapshot [KRA-18]. */
export function needsSnapshot(offset: number, epoch: number, leader: Ends): boolean {
  const { startOffset, oldest } = leader;
  if (oldest === null) return false;
  if (offset === 0 || offset < startOffset || epoch < oldest.epoch) return true;
  return offset === startOffset && epoch !== oldest.epoch;
}

/**
 * Returns where a log that ends at `offset` in `epoch` diverges from the leader's, or null if it is
 * a prefix [KRA-18].
 */
export function divergence(offset: number, epoch: number, leader: Ends): EpochEndOffset | null {
  if (offset === 0) return null;
  const end = endOf(epoch, leader);
  return end.epoch !== epoch || end.endOffset < offset ? end : null;
}

/** The offset that a follower truncates to. Reconciliation may take several rounds [KRA-21]. */
export function cutAt(diverging: EpochEndOffset, own: Ends): number {
  const { epoch, endOffset } = diverging;
  if (epoch === 0) return Math.min(endOffset, own.endOffset);
  const end = endOf(epoch, own);
  return end.epoch === epoch ? Math.min(end.endOffset, endOffset) : end.endOffset;
}

/**
 * The leader's high watermark: the offset that a majority has reached, if it is above `epochStart`,
 * otherwise null [KRA-19]. An unknown end offset is -1.
 *
 * A record of an earlier epoch is not safe merely because a majority has it. Elections compare the
 * last epoch first, so a shorter log can still win:
 *
 * 1. Controller 1 leads in epoch 1 and appends offset 10, which no one copies.
 * 2. Controller 3 wins epoch 2, appends its own offset 10, and is cut off before anyone copies it.
 * 3. Controller 1 wins epoch 3, with `epochStart` 11. Controller 2 copies offset 10, and fetches at
 *    11. A majority now has the record of epoch 1.
 * 4. Controller 1 dies. Controller 3's log ends in epoch 2 and controller 2's in epoch 1, so
 *    controller 3 wins, and controller 2 truncates offset 10.
 *
 * Once a majority has a record of epoch 3, step 4 is impossible. Waiting for that prevents a
 * committed record from being replaced. The variant `former-epochs-are-counted` commits in step 3.
 */
export function committedEnd(ends: readonly number[], epochStart: number): number | null {
  const sorted = [...ends].sort((a, b) => b - a);
  const end = sorted[Math.floor(sorted.length / 2)] ?? -1;
  return end > epochStart ? end : null;
}
