/**
 * Notices when a real transaction coordinator gives up on a partition's marker, because its metadata lacks the
 * partition or, since Kafka 4.3, shows no leader.
 */
import type { KafkaShadow } from "../../../src/checks/invariants/shadow/kafka-shadow.ts";
import {
  beginsTopic,
  type PartitionShadow,
} from "../../../src/checks/invariants/shadow/partition-shadow.ts";
import type { PartitionTakenForDeleted } from "../../../src/model/kafka/coordinator/transaction/observations.ts";
import type { Report, Transaction } from "../decode/probe-reports.ts";
import type { Message } from "../network/broker-traffic.ts";

export class SkippedMarkers {
  readonly #shadow: KafkaShadow;
  readonly #observe: (observation: PartitionTakenForDeleted) => void;
  /** The metadata offset by which a partition had a leader again. Infinity while it has none. */
  readonly #leaderlessUntil = new Map<PartitionShadow, number>();
  /** With KRaft, the metadata offset by which each partition existed. */
  readonly #createdBy = new Map<PartitionShadow, number>();
  /** With ZooKeeper, the IDs of the topics that each broker's process has received metadata for. */
  readonly #announced = new Map<number, Set<string>>();
  /** The end of the metadata that each broker has applied. */
  readonly #applied = new Map<number, number>();
  /** The partitions that each transactional id still had to mark when a coordinator last reported it. */
  readonly #unmarked = new Map<string, readonly PartitionShadow[]>();
  /** The transactional ids whose decision was loaded. A new coordinator must write its markers again. */
  readonly #loaded = new Set<string>();

  constructor(shadow: KafkaShadow, observe: (observation: PartitionTakenForDeleted) => void) {
    this.#shadow = shadow;
    this.#observe = observe;
    shadow.onStateWritten((partition, write) => {
      const { state } = write;
      if (beginsTopic(write)) this.#createdBy.set(partition, shadow.view.quorum.endOffset);
      if (state.leader < 0) this.#leaderlessUntil.set(partition, Number.POSITIVE_INFINITY);
      else if (this.#leaderlessUntil.get(partition) === Number.POSITIVE_INFINITY) {
        // The batch that elects the leader may not count toward the end offset yet.
        this.#leaderlessUntil.set(partition, shadow.view.quorum.endOffset + 1);
      }
    });
  }

  started(broker: number): void {
    this.#announced.delete(broker);
    this.#applied.delete(broker);
  }

  /** A broker has applied an UpdateMetadata request by the time it responds. */
  served(broker: number, { type }: Message, request: Message | undefined): void {
    if (type !== "UpdateMetadata.response" || request === undefined) return;
    const bytes = Buffer.from(request.bytes);
    const announced = this.#announced.get(broker) ?? new Set<string>();
    this.#announced.set(broker, announced);
    for (const [first] of this.#shadow.view.topics.values()) {
      const id = first?.topicId;
      if (id && bytes.includes(Buffer.from(id, "base64url"))) announced.add(id);
    }
  }

  reported(broker: number, report: Report): void {
    if (report.kind === "applied") this.#applied.set(broker, report.offset + 1);
    else if (report.kind === "transactions") {
      for (const transaction of report.transactions) {
        if (report.isLoaded) this.#loaded.add(transaction.transactionalId);
        this.#changed(broker, transaction);
      }
    }
  }

  #changed(broker: number, transaction: Transaction): void {
    const { transactionalId, producerId, state, topics } = transaction;
    const before = this.#unmarked.get(transactionalId) ?? [];
    const now = topics.flatMap(({ name, partitions }) =>
      partitions.map((index) => this.#shadow.partition(name, index)),
    );
    this.#unmarked.set(transactionalId, now);
    if (state !== "PrepareCommit" && state !== "PrepareAbort") {
      this.#loaded.delete(transactionalId);
      return;
    }
    for (const dropped of before.filter((one) => !now.includes(one))) {
      const isLeaderless =
        (this.#applied.get(broker) ?? 0) < (this.#leaderlessUntil.get(dropped) ?? 0);
      const isMarked = !this.#loaded.has(transactionalId) && hasMarker(dropped, transaction);
      const isUnknown = !this.#knows(broker, dropped);
      if (!(isLeaderless || isUnknown) || isMarked) continue;
      const { topic, partition } = dropped;
      const about = { broker, transactionalId, producerId, topic, partition };
      this.#observe({ kind: "PartitionTakenForDeleted", ...about, isLeaderless: !isUnknown });
    }
  }

  #knows(broker: number, partition: PartitionShadow): boolean {
    if (this.#shadow.view.quorum.endOffset === 0) {
      return this.#announced.get(broker)?.has(partition.view.topicId ?? "") === true;
    }
    return (this.#applied.get(broker) ?? 0) >= (this.#createdBy.get(partition) ?? 0);
  }
}

/**
 * True if a replica ends this transaction with a marker below its high watermark. With version 1 of
 * transactions, only its timestamp tells that marker from the previous one.
 */
function hasMarker(
  { replicas }: PartitionShadow,
  { producerId, producerEpoch, startTimestamp }: Transaction,
): boolean {
  return replicas.some((replica) => {
    const last = replica?.log.batches.findLast((batch) => batch.producerId === producerId);
    if (replica === undefined || last === undefined) return false;
    const isCommitted = last.baseOffset < replica.highWatermark;
    const isOwn = last.producerEpoch === producerEpoch && last.maxTimestamp > startTimestamp;
    return last.isControl && isOwn && isCommitted;
  });
}
