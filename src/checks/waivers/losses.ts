/**
 * What clients see of records that were lost under a waiver: a record that is gone, offsets that mean
 * something else now, retries that the new log has no memory of. A loss without a waiver waives nothing.
 */
import type { BecameLeader, LogAppended, LogLoaded } from "../../model/kafka/observations.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import { type Loss, lostValue } from "../invariants/committed-log.ts";
import type { ClusterFacts } from "../invariants/facts.ts";
import type { KafkaGhost } from "../invariants/kafka-ghost.ts";
import type { PartitionGhost } from "../invariants/partition-ghost.ts";
import { endOf } from "../invariants/replica-log.ts";
import { GONE, MISSED, REWRITTEN, SKIPS } from "./groups-of-checks.ts";
import type { Ledger, Waiver } from "./ledger.ts";
import type { ReplicaFacts } from "./replicas.ts";
import { WAIVERS } from "./table.ts";

const TRANSACTION_LOG = "__transaction_state";

export class Losses {
  /** Partitions to which a transaction has written. */
  readonly #transactional = new Set<PartitionGhost>();
  readonly #ledger: Ledger;
  readonly #replicas: ReplicaFacts;
  /** The topic that a stream application reads. */
  readonly #streamed: string | undefined;
  readonly #cutsToHighWatermark: boolean;
  /**
   * Committed by a deposed leader only, while others in the ISR had it, too: lost when the next one leads
   * without it [REP-121].
   */
  readonly #exposed = new Map<PartitionGhost, Loss[]>();

  constructor(
    observers: Observers,
    { features, streams }: Pick<ClusterFacts, "features" | "streams">,
    { ghost, ledger, replicas }: { ghost: KafkaGhost; ledger: Ledger; replicas: ReplicaFacts },
  ) {
    this.#ledger = ledger;
    this.#replicas = replicas;
    this.#streamed = streams?.from;
    this.#cutsToHighWatermark = features.truncation === "hw";
    ghost.onLoss((partition, loss) => {
      if (loss.deleted) this.#reopened(partition, loss);
      else if (loss.deposed === null) this.#lost(partition, loss, loss.at);
      else {
        const known = this.#exposed.get(partition) ?? [];
        this.#exposed.set(partition, [...known, ...eachBatch(loss)]);
        this.#again(partition, loss.at);
      }
    });
    observers.on<LogAppended>("LogAppended", (o) => {
      if (o.asLeader && o.batch.isTransactional)
        this.#transactional.add(ghost.partition(o.topic, o.partition));
    });
    observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
      this.#again(ghost.partition(o.topic, o.partition), at);
    });
    observers.on<LogLoaded>("LogLoaded", (o, _node, at) => {
      this.#again(ghost.partition(o.topic, o.partition), at);
    });
    ghost.onStateWritten((partition, { at }) => this.#again(partition, at));
  }

  /** Looks again at what was exposed: it may be lost by now. */
  #again(partition: PartitionGhost, at: Micros): void {
    const known = this.#exposed.get(partition);
    if (known === undefined || known.length === 0) return;
    const { log } = partition.newestLeader ?? partition.committed;
    const left = known.filter(
      (loss) => loss.batches.every((batch) => log.has(batch)) || !this.#lost(partition, loss, at),
    );
    this.#exposed.set(partition, left);
  }

  /** False if no waiver covers all of it. Its parts may have several causes. */
  #lost(partition: PartitionGhost, loss: Loss, at: Micros): boolean {
    const parts: { cause: Waiver; because: string; loss: Loss }[] = [];
    let isCovered = true;
    for (const batch of eachBatch(loss)) {
      const finding = {
        ...{ check: "NoCommittedRecordLost", description: "", observed: "", at },
        ...{ topic: partition.topic, partition: partition.partition, offset: batch.from },
        writtenIn: batch.batches[0]?.partitionLeaderEpoch ?? -1,
        brokers: [loss.leader],
      };
      const cause = this.#ledger.find(finding);
      const last = parts.at(-1);
      if (cause === null) isCovered = false;
      else if (last?.cause === cause && last.loss.to === batch.from) {
        const batches = [...last.loss.batches, ...batch.batches];
        last.loss = { ...last.loss, batches, to: batch.to };
      } else parts.push({ cause, because: cause.because(finding), loss: batch });
    }
    for (const part of parts) this.#waive(partition, part, at);
    return isCovered;
  }

  #waive(
    partition: PartitionGhost,
    { cause: { id, bug }, because, loss }: { cause: Waiver; because: string; loss: Loss },
    at: Micros,
  ): void {
    const { from, to, deposed } = loss;
    const records = new Set<string>();
    for (let offset = from; offset < to; offset++) {
      const value = lostValue(loss, offset);
      if (value !== null) records.add(value);
    }
    this.#ledger.open(id, { at, because, bug, partition, records, checks: GONE });
    this.#ledger.open(id, { at, because, bug, partition, records, from, to, checks: REWRITTEN });
    // The answer for what was committed may wait for another partition of its request, and leave much later.
    const epochs = loss.batches.at(-1)?.partitionLeaderEpoch ?? -1;
    const answered = { from, to, epochs, checks: ["NoAcknowledgedWriteLost"] };
    this.#ledger.open(id, { at, because, bug, partition, ...answered });
    const how =
      deposed === null
        ? "were replaced"
        : `were lost, committed by broker ${deposed} when deposed,`;
    const words = `offsets ${from} to ${to - 1} of ${partition.name} ${how} at ${time(loss.at)}`;
    const replaced = `${words} (${WAIVERS[id].clause}): ${because}`;
    this.#ledger.open("log-replaced", {
      at,
      because: replaced,
      partition,
      from,
      to,
      checks: SKIPS,
    });
    if (partition.topic === "__consumer_offsets") {
      this.#ledger.open("members-forgotten", { at, because: replaced, partition });
    }
    const ofTransactions =
      partition.topic === TRANSACTION_LOG ||
      loss.batches.some(({ isTransactional }) => isTransactional);
    if (ofTransactions) this.#torn(partition, replaced, at);
    // Other records under the offsets of those that a stream application has done.
    else if (partition.topic === this.#streamed) {
      this.#ledger.open("transactions-torn", { at, because: replaced, checks: ["StreamedOnce"] });
    }
    if (this.#cutsToHighWatermark)
      this.#replicas.openTwoHistories({ at, because, partition, from });
  }

  /**
   * Records lost from a data partition affect the transactions in that partition and the application's totals.
   * Records lost from the transaction log affect every partition that takes part in transactions.
   */
  #torn(partition: PartitionGhost, because: string, at: Micros): void {
    if (partition.topic !== TRANSACTION_LOG) {
      this.#ledger.open("transactions-torn", { at, because, partition });
      this.#ledger.open("transactions-torn", { at, because, checks: MISSED });
      return;
    }
    const isReached = (other: PartitionGhost | null): boolean =>
      other === null || other.topic.startsWith("__") || this.#transactional.has(other);
    this.#ledger.open("transactions-torn", { at, because, isReached });
  }

  /** [C-42] Nobody has to have what was deleted: whatever shortened the leader's log will do. */
  #reopened(partition: PartitionGhost, loss: Loss): void {
    const { at, from, to, leader } = loss;
    const words = this.#replicas.lostBy(partition, leader, from);
    if (words === null) {
      // Not shorter, but with other records there.
      this.#lost(partition, loss, loss.at);
      return;
    }
    const because =
      `${words}; its log of ${partition.name} ends below what had been deleted up to ${to}, and ` +
      `offsets from ${from} on are given away anew`;
    this.#ledger.open("offsets-reopened", { at, because, partition, from, to });
  }
}

/** Of what a deposed leader committed others may have kept a part. */
function eachBatch(loss: Loss): Loss[] {
  return loss.batches.map((batch) => {
    const [from, to] = [Math.max(loss.from, batch.baseOffset), Math.min(loss.to, endOf(batch))];
    return { ...loss, batches: [batch], from, to };
  });
}
