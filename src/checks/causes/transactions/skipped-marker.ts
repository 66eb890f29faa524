/**
 * If a commit marker is skipped on `__consumer_offsets`, the transaction's results are committed while its
 * offsets stay pending. If the producer's next marker there is an abort, the offsets are dropped, and a
 * stream application processes the same input again.
 */
import {
  commits,
  defineCause,
  nextMarker,
  onTransactionChanged,
  openBatches,
  time,
} from "../cause.ts";
import { MISSING_MARKER, watchMissingMarkers } from "../shared/hanging.ts";
import { Transactions } from "../shared/transactions.ts";

export const SKIPPED_MARKER = defineCause({
  name: "skipped-marker",
  fact: "a coordinator wrote no marker to a partition that had no leader",
  ...MISSING_MARKER,
  reach: `${MISSING_MARKER.reach}; if that marker aborts the offsets of a committed transaction, also the input of that transaction`,
  bug: {
    summary:
      "A transaction completes without a marker on a partition that has no leader, so the producer's next transaction decides the fate of those records.",
    versions: { from: "4.3", to: "4.4" },
    harm: "breaks a transaction's atomicity",
    scenario: "docs/finds/skipped-marker.yaml",
    evidence: "real",
    command: "trial run docs/finds/skipped-marker.yaml --seed 1 --real",
    needs: { features: { skipsLeaderlessMarkers: true }, has: ["transactions"] },
  },
  watch(context) {
    const { observers, shadow, use, waive } = context;
    const transactions = use(Transactions);
    /** By transactional ID: the values of its last decided transaction, unless that was aborted. */
    const committed = new Map<string, ReadonlySet<string> | undefined>();
    onTransactionChanged(observers, ({ transactionalId: id, from, to }) => {
      if (to === "PrepareAbort") committed.delete(id);
      else if (to === "PrepareCommit" && from === "Ongoing")
        committed.set(id, transactions.ofTransaction(id)?.values);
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
        `${time(at)} and wrote no commit marker to it; a later abort dropped that transaction's offsets`;
      waive({ at, because, records, checks: ["StreamedOnce"], isReached });
    });
    watchMissingMarkers(context, "leader");
  },
});
