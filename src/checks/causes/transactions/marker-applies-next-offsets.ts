/**
 * Before Kafka 4.0, a group coordinator acts on a marker after it has been replicated, on its scheduler's
 * thread. It then applies whichever offsets the producer has pending, even those that follow the marker.
 */
import {
  commits,
  defineCause,
  MILLISECOND,
  type Micros,
  mapIn,
  type RecordBatch,
  type ReplicaShadow,
  time,
  transactionOf,
} from "../cause.ts";
import { Transactions } from "../shared/transactions.ts";

/** The time that the scheduler gets for a marker once it is replicated. */
const SCHEDULING = 100 * MILLISECOND;

/** A commit marker that ends no transaction. */
interface Repeat {
  readonly marker: RecordBatch;
  readonly at: Micros;
  replicatedAt?: Micros;
}

export const MARKER_APPLIES_NEXT_OFFSETS = defineCause({
  name: "marker-applies-next-offsets",
  clause: "C-59",
  reason: "a repeated marker applied the next transaction's offsets",
  fact: "a producer's offsets were appended right after a second copy of its commit marker, before the coordinator had to act on that copy",
  reach: "those offsets on that coordinator, and the input of their transaction",
  remedies: ["newer-release"],
  waives: ["OffsetsWaitForCommitMarker", "StreamedOnce"],
  bug: {
    summary:
      "A second copy of a commit marker can make the group coordinator apply the offsets of the producer's next transaction, even if that one aborts.",
    versions: { on: ["3.9"] },
    harm: "breaks exactly-once processing",
    scenario: "docs/finds/marker-applies-next-offsets.yaml",
    evidence: "real",
    command: "trial run marker-applies-next-offsets --seed 1 --real --kafka 3.9",
    needs: { features: { coordinatorRuntime: false }, has: ["transactions"] },
  },
  watch({ observers, shadow, use, waive }) {
    const transactions = use(Transactions);
    /** By producer ID, until its next marker. */
    const repeats = new Map<ReplicaShadow, Map<number, Repeat>>();
    transactions.marked.listen((partition, { broker, batch: marker }, at) => {
      if (partition.topic !== "__consumer_offsets") return;
      const replica = partition.replica(broker);
      if (commits(marker) && transactionOf(replica.log, marker).length === 0)
        mapIn(repeats, replica).set(marker.producerId, { marker, at });
      else repeats.get(replica)?.delete(marker.producerId);
    });
    observers.on("HighWatermarkMoved", ({ topic, partition, broker, to }, _node, at) => {
      if (repeats.size === 0) return;
      const own = repeats.get(shadow.partition(topic, partition).replica(broker));
      for (const repeat of own?.values() ?? []) {
        if (repeat.marker.baseOffset < to) repeat.replicatedAt ??= at;
      }
    });
    transactions.written.listen((partition, { broker, batch }, at) => {
      const { producerId, baseOffset: from } = batch;
      const repeat = repeats.get(partition.replica(broker))?.get(producerId);
      if (repeat === undefined || at > (repeat.replicatedAt ?? at) + SCHEDULING) return;
      const because =
        `broker ${broker} appended a repeated commit marker of producer ${producerId} to ${partition.name} at ` +
        `${time(repeat.at)}, and the offsets of its next transaction at ${time(at)}`;
      const offsets = { partition, from, to: from + 1, brokers: [broker] };
      waive({ at, because, ...offsets, checks: ["offsets-before-marker"] });
      const records = transactions.ofProducerId(producerId)?.values;
      if (records !== undefined) waive({ at, because, records, checks: ["StreamedOnce"] });
    });
  },
});
