/** DecisionsCarriedOut: every partition of a transaction receives the coordinator's decision. */
import type { TransactionChanged } from "../../../model/kafka/coordinator/transaction/observations.ts";
import type { BecameLeader, IsrCommitted, LogAppended } from "../../../model/kafka/observations.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import type { Micros } from "../../../sim/index.ts";
import { failure } from "../../problem.ts";
import { onTransactionChanged, onTransactionsLoaded } from "../groups/coordinator-terms.ts";
import type { Check, CheckContext, Invariants } from "../invariant.ts";
import { beginsTopic, type PartitionShadow } from "../shadow/partition-shadow.ts";
import { commits, transactionOf } from "../transactions/transactions.ts";

/** A commit or abort decision, and the partitions that still lack its marker. */
interface Decision {
  readonly at: Micros;
  readonly transactionalId: string;
  readonly committed: boolean;
  readonly producerEpoch: number;
  readonly unmarked: Set<PartitionShadow>;
  /**
   * A new coordinator loaded it, and it may be the previous decision, whose markers are all
   * written.
   */
  readonly mayBeOver: boolean;
  /** Its coordinator saw it replicated. A decision that was only loaded may exist in just one log. */
  readonly isFinal: boolean;
  /** Its transaction has completed, so any missing marker has been reported. */
  isComplete: boolean;
}

export const DECISIONS = {
  guarantees: {
    DecisionsCarriedOut: {
      description:
        "Every partition of a transaction gets the decided marker before the transaction completes.",
      source: "[TXN-22], [TXN-23]",
      promisedWhen: "the log of __transaction_state keeps the decision",
      clauses: ["C-55", "C-56"],
    },
  },
  watch: (context) => void new Decisions(context),
} satisfies Invariants;

/** Checks that all partitions get the same decision, before the transaction completes. */
class Decisions {
  readonly #context: CheckContext;
  readonly #check: Check;
  /** The latest decision by producer id. */
  readonly #decisions = new Map<number, Decision>();
  /** True if the leader's ISR is large enough for acks=all. */
  readonly #takers = new Map<PartitionShadow, boolean>();
  /** Markers written by a deposed leader. They count if it is reelected and keeps them. */
  readonly #outsideTerms = new Map<PartitionShadow, { batch: RecordBatch; decision: Decision }[]>();

  constructor(context: CheckContext) {
    const { observers } = context;
    this.#context = context;
    this.#check = context.check("DecisionsCarriedOut");
    observers.on("BecameLeader", (o) => {
      this.#noteIsr(o);
      this.#elected(o);
    });
    observers.on("IsrCommitted", (o) => this.#noteIsr(o));
    onTransactionsLoaded(observers, ({ transactions }, at) => {
      // The next coordinator may act on a decision that its predecessor never saw replicated
      // [TXN-32].
      for (const one of transactions) {
        const known = this.#decisions.get(one.producerId);
        const isOver = known?.mayBeOver && !isDecided(one.state);
        if (known !== undefined && (isOver || !known.isFinal)) known.unmarked.clear();
        if (known === undefined || known.isComplete || unmarkedOf(known).length === 0)
          this.#decide(one, one.state, at, { before: known });
      }
    });
    onTransactionChanged(observers, (o, at) => {
      this.#decide(o, o.to, at, null);
      if (o.to === "CompleteCommit" || o.to === "CompleteAbort") this.#complete(o, at);
    });
    observers.on("LogAppended", (o, _node, at) => {
      if (o.asLeader && o.batch.isControl) this.#marked(o, at);
    });
    context.onFinish((at) => this.#checkEnd(at));
  }

  #noteIsr({ topic, partition, isr }: BecameLeader | IsrCommitted): void {
    const { facts, kafka } = this.#context;
    const { minInsyncReplicas = 1 } = facts.topics.find(({ name }) => name === topic) ?? {};
    this.#takers.set(kafka.partition(topic, partition), isr.length >= minInsyncReplicas);
  }

  #elected(o: BecameLeader): void {
    const partition = this.#context.kafka.partition(o.topic, o.partition);
    const { log } = partition.replica(o.broker);
    for (const { batch, decision } of this.#outsideTerms.get(partition) ?? []) {
      if (commits(batch) === decision.committed && log.has(batch))
        decision.unmarked.delete(partition);
    }
    this.#outsideTerms.delete(partition);
  }

  #decide(
    o: Pick<TransactionChanged, "transactionalId" | "producerId" | "producerEpoch" | "topics">,
    state: TransactionChanged["to"],
    at: Micros,
    read: { readonly before: Decision | undefined } | null,
  ): void {
    if (!isDecided(state)) return;
    const partitions = o.topics.flatMap(({ name, partitions: of }) =>
      of.map((index) => this.#context.kafka.partition(name, index)),
    );
    const { transactionalId, producerEpoch } = o;
    const committed = state === "PrepareCommit";
    const unmarked = new Set(partitions);
    const before = read?.before;
    const mayBeOver = before?.committed === committed && before.producerEpoch === producerEpoch;
    const about = { at, transactionalId, committed, producerEpoch };
    const decision = { ...about, unmarked, mayBeOver, isFinal: read === null, isComplete: false };
    this.#decisions.set(o.producerId, decision);
  }

  #complete(o: TransactionChanged, at: Micros): void {
    this.#check.evaluated++;
    const decision = this.#decisions.get(o.producerId);
    if (decision === undefined) return;
    decision.isComplete = true;
    if (decision.mayBeOver) {
      for (const partition of decision.unmarked)
        if (endsWithMarker(partition, o.producerId, decision)) decision.unmarked.delete(partition);
    }
    const missing = unmarkedOf(decision).filter((one) => !this.#isReplicated(one, decision));
    const [partition] = missing;
    if (partition === undefined) return;
    const observed =
      `the transaction of ${o.transactionalId} completed before its marker was on ` +
      missing.map(({ name }) => name).join(", ");
    this.#check.fail(at, failure("completed-early", observed), { partition, brokers: [o.broker] });
  }

  /**
   * A leader with stale metadata can still replicate its marker while its followers are equally
   * stale.
   */
  #isReplicated(partition: PartitionShadow, of: Decision): boolean {
    return (this.#outsideTerms.get(partition) ?? []).some(({ batch, decision }) => {
      if (decision !== of || commits(batch) !== of.committed) return false;
      return partition.replicas.some(
        (one) => one?.log.has(batch) && one.highWatermark > batch.baseOffset,
      );
    });
  }

  #marked({ batch, broker, topic, partition: index }: LogAppended, at: Micros): void {
    const partition = this.#context.kafka.partition(topic, index);
    const decision = this.#decisions.get(batch.producerId);
    if (decision === undefined || decision.producerEpoch !== batch.producerEpoch) return;
    // A leader that does not know it is deposed may write the marker and truncate it later.
    if (partition.newestLeader?.broker !== broker) {
      const known = this.#outsideTerms.get(partition) ?? [];
      this.#outsideTerms.set(partition, [...known, { batch, decision }]);
      return;
    }
    this.#check.evaluated++;
    const isAwaited = decision.unmarked.delete(partition);
    const committed = commits(batch);
    if (committed === decision.committed) return;
    // A late marker may have no transaction to end [TXN-24].
    if (!isAwaited && transactionOf(partition.replica(broker).log, batch).length === 0) return;
    const [was, came] = committed ? ["abort", "commit"] : ["commit", "abort"];
    const offset = batch.baseOffset;
    const observed =
      `${decision.transactionalId} had decided to ${was}, but ${partition.name} got a marker to ` +
      `${came} at offset ${offset}`;
    const subject = { partition, offset, brokers: [broker] };
    this.#check.fail(at, failure("other-marker", observed), subject);
  }

  #checkEnd(at: Micros): void {
    for (const decision of this.#decisions.values()) {
      // Its markers may be in flight.
      if (at - decision.at < this.#context.facts.patience.commit) continue;
      // A partition with too few in-sync replicas rejects markers too.
      for (const partition of unmarkedOf(decision)) {
        if (this.#takers.get(partition) !== true) continue;
        const { transactionalId } = decision;
        const observed = `the transaction of ${transactionalId} is decided but has no marker on ${partition.name}`;
        // Anything that stalls the partition also blocks the marker.
        const subject = { partition, excusedAs: "WritesProceed" } as const;
        this.#check.fail(at, failure("no-marker", observed), subject);
      }
    }
  }
}

/** True if the producer's last batch is a committed marker of this decision, from an earlier coordinator. */
function endsWithMarker(
  { newestLeader, committed }: PartitionShadow,
  producerId: number,
  decision: Decision,
): boolean {
  const last = newestLeader?.log.batches.findLast((batch) => batch.producerId === producerId);
  return (
    last?.isControl === true && commits(last) === decision.committed && committed.log.has(last)
  );
}

/** True in the states in which a coordinator sends markers. */
export function isDecided(state: string | undefined): boolean {
  return state === "PrepareCommit" || state === "PrepareAbort";
}

/** A deleted topic needs no marker, and neither does a later topic with its name [TXN-22]. */
function unmarkedOf({ at, unmarked }: Decision): PartitionShadow[] {
  return [...unmarked].filter(({ deleting, assigned, writes }) => {
    const isGone = deleting || assigned === null;
    return !isGone && !writes.some((write) => write.at > at && beginsTopic(write));
  });
}
