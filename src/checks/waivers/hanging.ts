/** The reach of a transaction that its coordinator left open on a partition. */

import type { CheckName } from "../catalogue.ts";
import type { PartitionShadow } from "../invariants/shadow/partition-shadow.ts";
import { openBatches } from "../invariants/transactions/hanging-transactions.ts";
import { nextMarker } from "../invariants/transactions/transactions.ts";
import { GONE, STALLED } from "./groups-of-checks.ts";
import type { OffsetsReached, WaiverRegistry } from "./registry.ts";
import { WAIVERS, type WaiverId } from "./table.ts";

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
 *
 * Ending each waiver with its own effect prevents one hanging transaction from excusing the
 * partition for the rest of the trial. See stories `49-hanging-transaction` and
 * `107-taken-for-deleted`.
 */
export function waiveHanging(
  registry: WaiverRegistry,
  id: WaiverId,
  extent: OffsetsReached,
  producerId: number,
): void {
  const { partition } = extent;
  const newest = partition.newestLeader?.log.batches.at(-1)?.baseOffset ?? -1;
  const isReached = (): boolean =>
    [...openBatches(partition)].some(
      (batch) => batch.producerId === producerId && batch.baseOffset <= newest,
    );
  const { at, because, bug, from = 0 } = extent;
  // A marker that precedes the transaction does not end it.
  const start = Math.max(from, partition.committed.end);
  const markedAt = (): number =>
    nextMarker(partition.committed.log, producerId, start)?.baseOffset ?? Infinity;
  const offsets = { has: (offset: number) => from <= offset && offset <= markedAt() };
  const upToMarker = { at, because, bug, partition, offsets };
  const lasting = WAIVERS[id].waives.filter(
    (check) => !STALLS.includes(check) && !UNTIL_MARKED.includes(check),
  );
  registry.open(id, { ...upToMarker, checks: lasting });
  const isUnmarked = (): boolean => markedAt() === Infinity;
  registry.open(id, { ...extent, checks: UNTIL_MARKED, isReached: isUnmarked });
  registry.open(id, { ...extent, checks: STALLS, isReached });
  // If it was aborted and that marker commits it, the other half of a transfer is missing elsewhere.
  const records = unmarkedValues(partition, producerId);
  registry.open(id, { at, because, bug, checks: ["SumKept"], records });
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
