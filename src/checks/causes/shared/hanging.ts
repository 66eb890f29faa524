/** The reach of a transaction that its coordinator left open on a partition. */
import type { CheckName, OffsetsReached, PartitionShadow, RecordBatch, Watch } from "../cause.ts";
import {
  commits,
  GONE,
  nextMarker,
  openBatches,
  SKIPS,
  STALLED,
  TRANSACTIONS,
  time,
} from "../cause.ts";
import { Transactions } from "./transactions.ts";

/** How far the waivers of `waiveHanging` reach. */
export const UP_TO_MARKER =
  "up to the producer's next marker, and the rest of an aborted transaction that this marker commits";

export const MISSING_MARKER = {
  clause: "C-55",
  reason: "a coordinator skipped a transaction marker",
  reach: `the partition's records and stalls, ${UP_TO_MARKER}`,
  waives: [...TRANSACTIONS, "G1a", "G1b", ...GONE, ...SKIPS, ...STALLED],
} as const;

const UNREAD: readonly CheckName[] = GONE;
/** Unread records are found only at the end of a trial, so a later marker does not rule out this cause. */
const STALLS: readonly CheckName[] = STALLED.filter((check) => !UNREAD.includes(check));

/** Their findings about this cause come before the marker is committed, and may name no offset. */
const UNTIL_MARKED: readonly CheckName[] = ["DecisionsCarriedOut", "NoHangingTransactions"];

/**
 * Opens the waivers for a transaction that no coordinator will end. Its effects end at different
 * times:
 *
 * 1. A producer's record at offset 10 is left without a marker. The last stable offset stays at 10,
 *    and read_committed consumers stall. Stalls are waived only while that batch is open.
 * 2. The producer's next transaction writes offset 20, and its marker at 21 ends both. Consumers
 *    continue. Once that marker is committed, a missing marker is a violation again.
 * 3. The marker has the outcome of the second transaction, which may be the wrong one for offset
 *    10. The checkers see that only at the end, so the offsets up to 21 stay waived.
 * 4. If that marker commits a record of an aborted transaction, and the producer never learned the
 *    outcome, the checkers conclude that it committed. They then miss its records in other partitions.
 *
 * Ending each waiver with its own effect prevents one hanging transaction from excusing the
 * partition for the rest of the trial. See stories `49-hanging-transaction` and
 * `107-taken-for-deleted`.
 */
export function waiveHanging(context: Watch, extent: OffsetsReached, producerId: number): void {
  const { use, waive, waives } = context;
  const { partition } = extent;
  const newest = partition.newestLeader?.log.batches.at(-1)?.baseOffset ?? -1;
  const isReached = (): boolean =>
    [...openBatches(partition)].some(
      (batch) => batch.producerId === producerId && batch.baseOffset <= newest,
    );
  const { at, because, from = 0 } = extent;
  // A marker that precedes the transaction does not end it.
  const start = Math.max(from, partition.committed.end);
  const marker = (): RecordBatch | null => nextMarker(partition.committed.log, producerId, start);
  const markedAt = (): number => marker()?.baseOffset ?? Infinity;
  const offsets = { has: (offset: number) => from <= offset && offset <= markedAt() };
  const upToMarker = { at, because, partition, offsets };
  const lasting = waives.filter(
    (check) => !STALLS.includes(check) && !UNTIL_MARKED.includes(check),
  );
  waive({ ...upToMarker, checks: lasting });
  const isUnmarked = (): boolean => markedAt() === Infinity;
  waive({ ...extent, checks: UNTIL_MARKED, isReached: isUnmarked });
  waive({ ...extent, checks: STALLS, isReached });
  // If it was aborted and that marker commits it, the other half of a transfer is missing elsewhere.
  const records = unmarkedValues(partition, producerId);
  waive({ at, because, checks: ["SumKept"], records });
  const elsewhere = [...records]
    .flatMap((value) => use(Transactions).uncommittedWith(producerId, value))
    .filter((value) => !records.has(value));
  if (elsewhere.length === 0) return;
  const isCommitted = (): boolean => {
    const next = marker();
    return next !== null && commits(next);
  };
  waive({ at, because, checks: GONE, records: new Set(elsewhere), isReached: isCommitted });
}

/** The coordinator writes no marker to a partition, or a leader, that its metadata lacks [TXN-22]. */
export function watchMissingMarkers(context: Watch, missing: "partition" | "leader"): void {
  const { observers, shadow } = context;
  observers.on("PartitionTakenForDeleted", (o, _node, at) => {
    const partition = shadow.partition(o.topic, o.partition);
    if (partition.deleting || partition.assigned === null) return;
    const knew = o.isLeaderless === true ? "found no leader" : "had no metadata";
    if (missing !== (o.isLeaderless === true ? "leader" : "partition")) return;
    const because =
      `broker ${o.broker}, the coordinator of ${o.transactionalId}, ${knew} for ${partition.name} at ` +
      `${time(at)} and wrote no marker to it`;
    waiveHanging(context, { at, because, partition }, o.producerId);
  });
}

/** The values that a producer has written since its last marker below each replica's high watermark. */
function unmarkedValues({ replicas }: PartitionShadow, producerId: number): ReadonlySet<string> {
  const values = replicas.flatMap((replica) => {
    const own = replica?.log.batches.filter((batch) => batch.producerId === producerId) ?? [];
    const marker = own.findLastIndex(
      ({ isControl, baseOffset }) => isControl && baseOffset < (replica?.highWatermark ?? 0),
    );
    return own
      .slice(marker + 1)
      .flatMap(({ records }) => records.flatMap(({ value }) => value ?? []));
  });
  return new Set(values);
}
