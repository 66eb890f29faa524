/** A new coordinator reads its log to the end, and sends markers without waiting for replication [TXN-32]. */
import { coordinatorEpochOf } from "../../invariants/transactions/transactions.ts";
import type { Micros, ObservationOf, PartitionShadow, RecordBatch, Waiver } from "../cause.ts";
import {
  commits,
  defineCause,
  GONE,
  onTransactionChanged,
  onTransactionsLoaded,
  TRANSACTIONS,
  TRANSACTIONS_TOPIC,
  time,
} from "../cause.ts";
import { Transactions } from "../shared/transactions.ts";

type Transaction = ObservationOf<"TransactionsLoaded">["transactions"][number];

/** A decision that was above the high watermark when a coordinator loaded it. */
interface Decision extends Pick<ObservationOf<"TransactionsLoaded">, "broker" | "leaderEpoch"> {
  readonly at: Micros;
  readonly transaction: Transaction;
  readonly home: PartitionShadow;
  readonly batch: RecordBatch;
  /** The values of its transaction. */
  readonly values: ReadonlySet<string>;
  /** The markers that this coordinator has written, and that have no waiver yet. */
  readonly markers: { readonly partition: PartitionShadow; readonly offset: number }[];
  /** The first later coordinator whose log lacks it. */
  successor: number | null;
}

export const UNREPLICATED_DECISION = defineCause({
  name: "unreplicated-decision",
  clause: "C-55",
  reason: "a coordinator wrote markers for a decision that was never replicated",
  fact: "a new coordinator wrote a marker for a decision above the high watermark, and a later coordinator did not have that decision",
  reach:
    "the records of that transaction; its partitions and its transactional ID, until a coordinator has completed it",
  waives: [...TRANSACTIONS, "G1a", "G1b", ...GONE, "EverybodyGoesOn"],
  bug: {
    summary:
      "A new transaction coordinator writes markers for a decision that is not replicated yet, so its successor can decide the opposite.",
    versions: { on: ["3.9", "4.4"] },
    harm: "breaks a transaction's atomicity",
    scenario: "docs/finds/unreplicated-decision.yaml",
    evidence: "real",
    command: "trial compare unreplicated-decision --kafka 4.4",
    needs: { has: ["transactions"] },
  },
  watch({ observers, shadow, use, waive }) {
    const transactions = use(Transactions);
    const decisions = new Set<Decision>();
    /** By transactional ID: the waivers that last until its transaction is complete. */
    const pending = new Map<string, Waiver[]>();

    function open(decision: Decision, at: Micros): void {
      const { successor, transaction, home, values } = decision;
      if (successor === null) return;
      const id = transaction.transactionalId;
      for (const { partition, offset } of decision.markers.splice(0)) {
        const because = evidenceOf(decision, partition, offset);
        const checks = [...TRANSACTIONS, "G1a", "G1b", ...GONE] as const;
        waive({ at, because, records: values, checks });
        // A marker with a higher epoch makes the partition reject those of the next decision.
        pending.set(id, [
          ...(pending.get(id) ?? []),
          waive({ at, because, partition, checks: ["DecisionsCarriedOut"] }),
          waive({ at, because, partition: home, checks: ["EverybodyGoesOn"] }),
        ]);
      }
    }

    // A deposed coordinator sends markers too, and a partition accepts them until it has seen a newer one.
    observers.on("TransactionsLoaded", (o, _node, at) => {
      const home = shadow.partition(TRANSACTIONS_TOPIC, o.partition);
      for (const decision of unreplicatedIn(o, home, transactions, at)) decisions.add(decision);
    });
    transactions.marked.listen((partition, { batch }, at) => {
      for (const decision of decisions) {
        const { producerId, state } = decision.transaction;
        if (batch.producerId !== producerId || commits(batch) !== (state === "PrepareCommit"))
          continue;
        if (coordinatorEpochOf(batch) !== decision.leaderEpoch) continue;
        decision.markers.push({ partition, offset: batch.baseOffset });
        open(decision, at);
      }
    });
    onTransactionsLoaded(observers, ({ broker, partition, leaderEpoch }, at) => {
      for (const decision of decisions) {
        const { home, batch, successor } = decision;
        if (home.partition !== partition || successor !== null) continue;
        // The loss of a committed decision has another cause.
        if (home.committed.log.has(batch)) decisions.delete(decision);
        else if (leaderEpoch > decision.leaderEpoch && !home.replica(broker).log.has(batch)) {
          decision.successor = broker;
          open(decision, at);
        }
      }
    });
    onTransactionChanged(observers, ({ transactionalId: id, to }, at) => {
      if (to !== "CompleteCommit" && to !== "CompleteAbort") return;
      for (const waiver of pending.get(id) ?? []) waiver.close(at);
      pending.delete(id);
      for (const decision of decisions) {
        if (decision.successor === null && decision.transaction.transactionalId === id)
          decisions.delete(decision);
      }
    });
  },
});

function unreplicatedIn(
  { broker, leaderEpoch, transactions: loaded }: ObservationOf<"TransactionsLoaded">,
  home: PartitionShadow,
  transactions: Transactions,
  at: Micros,
): Decision[] {
  return loaded.flatMap((transaction) => {
    const { state, transactionalId: id } = transaction;
    if (state !== "PrepareCommit" && state !== "PrepareAbort") return [];
    const batch = home.replica(broker).log.batches.findLast((one) => isAbout(id, one));
    if (batch === undefined || home.committed.log.has(batch)) return [];
    const values = transactions.ofTransaction(id)?.values ?? new Set<string>();
    const { newestLeader: leader } = home;
    const isLost = leader !== null && leader.leaderEpoch > leaderEpoch && !leader.log.has(batch);
    const successor = isLost ? leader.broker : null;
    return { at, broker, leaderEpoch, transaction, home, batch, values, markers: [], successor };
  });
}

function evidenceOf(decision: Decision, partition: PartitionShadow, offset: number): string {
  const { at, broker, successor, transaction } = decision;
  return (
    `broker ${broker} loaded a decision of ${transaction.transactionalId} that was not replicated at ${time(at)}, and wrote ` +
    `its marker at offset ${offset} of ${partition.name}; broker ${successor} took over without that decision`
  );
}

/** A record's key is a version and a length, of two bytes each, and then the transactional ID. */
function isAbout(transactionalId: string, { records }: RecordBatch): boolean {
  return records.some(({ key }) => key?.slice(4) === transactionalId);
}
