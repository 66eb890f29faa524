/**
 * If a commit marker is skipped on `__consumer_offsets`, the transaction's results are committed while its
 * offsets stay pending. If the producer's next marker there is an abort, the offsets are dropped, and a
 * stream application processes the same input again.
 */
import { formatTime, type Observers } from "../../sim/index.ts";
import { onTransactionChanged } from "../invariants/groups/coordinator-terms.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import { openBatches } from "../invariants/transactions/hanging-transactions.ts";
import { commits, nextMarker } from "../invariants/transactions/transactions.ts";
import type { WaiverRegistry } from "./registry.ts";

/** `sentBy` returns the values of a producer's current transaction. */
export function watchDroppedOffsets(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
  sentBy: (transactionalId: string) => ReadonlySet<string> | undefined,
): void {
  /** By transactional ID: the values of its last decided transaction, unless that was aborted. */
  const committed = new Map<string, ReadonlySet<string> | undefined>();
  onTransactionChanged(observers, ({ transactionalId: id, from, to }) => {
    if (to === "PrepareAbort") committed.delete(id);
    else if (to === "PrepareCommit" && from === "Ongoing") committed.set(id, sentBy(id));
  });
  observers.on("PartitionTakenForDeleted", (o, _node, at) => {
    const records = committed.get(o.transactionalId);
    if (o.topic !== "__consumer_offsets" || o.isLeaderless !== true || records === undefined)
      return;
    const partition = shadow.partition(o.topic, o.partition);
    const pending = [...openBatches(partition)].find(
      ({ producerId }) => producerId === o.producerId,
    );
    if (pending === undefined) return;
    const isReached = (): boolean => {
      const marker = nextMarker(partition.committed.log, o.producerId, pending.baseOffset);
      return marker !== null && !commits(marker);
    };
    const because =
      `broker ${o.broker}, the coordinator of ${o.transactionalId}, found no leader for ${partition.name} at ` +
      `${formatTime(at)} and wrote no commit marker to it; a later abort dropped that transaction's offsets`;
    registry.open("skipped-marker", { at, because, records, checks: ["StreamedOnce"], isReached });
  });
}
