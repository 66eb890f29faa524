/**
 * A batch that fails at its last attempt leaves a gap in the sequence numbers. The producer bumps its epoch
 * only if a later batch's last attempt is rejected as out of sequence, and for no other error [PRD-12].
 */
import type { Micros, PartitionShadow, Subject, Waiver } from "../cause.ts";
import { defineCause, mapIn, time } from "../cause.ts";
import { OUT_OF_ORDER_SEQUENCE_NUMBER } from "../shared/renumberings.ts";

/** The detail of EverybodyGoesOn for a write whose last error is the one that keeps the gap open. */
const TOO_OLD = "write:INVALID_TIMESTAMP";

interface Send {
  readonly firstAt: Micros;
  readonly isLastAttempt: boolean;
}

export const SEQUENCE_GAP_STAYS = defineCause({
  name: "sequence-gap-stays",
  clause: "C-38",
  reason: "an idempotent producer never closed a gap in its sequence numbers",
  fact: "a leader rejected an idempotent producer's batch as out of sequence, and its last retry as too old",
  reach:
    "writes to that partition that fail with `INVALID_TIMESTAMP`, until the producer has a record acknowledged there or gets a new epoch",
  remedies: ["retries"],
  waives: ["EverybodyGoesOn"],
  bug: {
    summary:
      "An idempotent producer with few retries can never write to a partition again if each batch becomes too old for the topic just before its last retry.",
    versions: { on: ["3.9", "4.4"] },
    harm: "stops a producer's writes",
    scenario: "docs/finds/sequence-gap-stays.yaml",
    evidence: "real",
    command:
      "trial compare sequence-gap-stays --kafka 4.4 && trial run sequence-gap-stays --seed 1 --real",
    needs: { has: ["few-retries", "timestamp-limit"] },
  },
  watch({ observers, shadow, facts, waive }) {
    /** When a leader last rejected a batch as out of sequence. */
    const rejections = new Map<PartitionShadow, Micros>();
    /** By producer and value: the records in flight. */
    const sends = new Map<string, Map<string | null, Send>>();
    /** By producer. */
    const open = new Map<string, Map<PartitionShadow, Waiver>>();

    observers.on("ProduceAnswered", ({ topic, partition, errorCode }, _node, at) => {
      if (errorCode === OUT_OF_ORDER_SEQUENCE_NUMBER)
        rejections.set(shadow.partition(topic, partition), at);
    });
    observers.on("RecordSent", ({ producer, value, attempt }, _node, at) => {
      const { idempotent, retries } = facts.producers.find(({ name }) => name === producer) ?? {};
      if (!idempotent || retries === undefined) return;
      const own = mapIn(sends, producer);
      own.set(value, { firstAt: own.get(value)?.firstAt ?? at, isLastAttempt: attempt > retries });
    });
    observers.on("RecordFailed", ({ producer, value, code, ...o }, _node, at) => {
      const send = sends.get(producer)?.get(value);
      sends.get(producer)?.delete(value);
      if (code !== "INVALID_TIMESTAMP" || !send?.isLastAttempt) return;
      const partition = shadow.partition(o.topic, o.partition);
      const rejectedAt = rejections.get(partition) ?? -Infinity;
      if (rejectedAt < send.firstAt || open.get(producer)?.has(partition)) return;
      const because =
        `the leader of ${partition.name} rejected a batch as out of sequence at ${time(rejectedAt)}, ` +
        `and the last retry of ${producer} failed with INVALID_TIMESTAMP at ${time(at)}`;
      const isReached = (_: unknown, finding?: Subject): boolean => finding?.detail === TOO_OLD;
      mapIn(open, producer).set(partition, waive({ at, because, partition, isReached }));
    });
    observers.on("RecordAcknowledged", (o, _node, at) => {
      const { producer, value } = o;
      sends.get(producer)?.delete(value);
      if (!open.has(producer)) return;
      const partition = shadow.partition(o.topic, o.partition);
      open.get(producer)?.get(partition)?.close(at);
      open.get(producer)?.delete(partition);
    });
    observers.on("ProducerIdAssigned", ({ producer }, _node, at) => {
      for (const waiver of open.get(producer)?.values() ?? []) waiver.close(at);
      open.delete(producer);
    });
  },
});
