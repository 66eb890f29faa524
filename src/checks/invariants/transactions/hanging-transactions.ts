/**
 * NoHangingTransactions: at the end of a trial, no log has an open transaction that its coordinator
 * considers finished or never registered there. It would block read_committed consumers forever
 * [TXN-52].
 */
import type { TransactionOverdue } from "../../../model/kafka/coordinator/steps.ts";
import type { TransactionChanged } from "../../../model/kafka/coordinator/transaction/observations.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import { SECOND } from "../../../sim/index.ts";
import { failure } from "../../problem.ts";
import { isIn, onTransactionChanged, onTransactionsLoaded } from "../groups/coordinator-terms.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";
import { markerAfter } from "./transactions.ts";

type Known = Pick<TransactionChanged, "topics"> & { readonly state: TransactionChanged["to"] };

export const HANGING_TRANSACTIONS = {
  guarantees: {
    NoHangingTransactions: {
      description:
        "No transaction stays open on a partition after its coordinator finished it, or without the coordinator knowing of it.",
      source: "KIP-890, [TXN-52]",
      promisedWhen:
        "partitions are verified with the coordinator (since 3.6) and no marker is lost",
      clauses: ["C-57", "C-58"],
    },
  },
  watch: watchHangingTransactions,
} satisfies Invariants;

function watchHangingTransactions(context: CheckContext): void {
  const { observers, facts, kafka, check, onFinish } = context;
  const hanging = check("NoHangingTransactions");
  /** The coordinators' view, by producer id. */
  const transactions = new Map<number, Known>();
  const written = new Set<PartitionShadow>();
  const overdue: TransactionOverdue[] = [];

  onTransactionChanged(observers, ({ producerId, topics, to: state }) => {
    transactions.set(producerId, { topics, state });
  });
  onTransactionsLoaded(observers, ({ transactions: loaded }) => {
    for (const { producerId, topics, state } of loaded) {
      transactions.set(producerId, { topics, state });
    }
  });
  observers.on("LogAppended", ({ batch, topic, partition }) => {
    if (batch.isTransactional) written.add(kafka.partition(topic, partition));
  });
  observers.onStep("TransactionOverdue", (step) => overdue.push(step));

  onFinish((at) => {
    for (const partition of written) {
      if (partition.deleting || partition.assigned === null) continue;
      for (const batch of openBatches(partition)) {
        // The last leader may have lost the marker in a restart, with no successor since.
        const isLed = partition.newestLeader?.role === "leader";
        if (!isLed && markerAfter(partition.committed.log, batch) !== null) continue;
        hanging.evaluated++;
        const { producerId, baseOffset: offset } = batch;
        const known = transactions.get(producerId);
        const late = overdue.find(
          (one) =>
            one.firstOffset === offset && kafka.partition(one.topic, one.partition) === partition,
        );
        if (isIn(known, partition) && late === undefined) continue;
        const problem =
          late === undefined ? "is hanging" : `is still open after ${late.waited / SECOND} s`;
        const observed =
          `the transaction of producer ${producerId} that started at offset ${offset} of ${partition.name} ` +
          `${problem}: its coordinator has it as ${known?.state ?? "unknown"}`;
        const record = batch.records[0]?.value ?? null;
        // A leader with too few replicas in sync rejects a marker like any other write.
        const topic = facts.topics.find(({ name }) => name === partition.topic);
        const isBlocked =
          isIn(known, partition) &&
          (partition.state?.isr.length ?? Infinity) < (topic?.minInsyncReplicas ?? 0);
        hanging.fail(
          at,
          failure(`${late === undefined ? "hanging" : "late"}:${known?.state}`, observed),
          { partition, offset, record, ...(isBlocked && { excusedAs: "WritesProceed" }) },
        );
      }
    }
  });
}

/** The first batch of each open transaction in the leader's log, or in its part below `end`. */
export function openBatches(
  { newestLeader }: PartitionShadow,
  end: number = Infinity,
): Iterable<RecordBatch> {
  const open = new Map<number, RecordBatch>();
  for (const batch of newestLeader?.log.batches ?? []) {
    if (batch.baseOffset >= end) break;
    const { producerId } = batch;
    if (batch.isControl) open.delete(producerId);
    else if (batch.isTransactional && !open.has(producerId)) open.set(producerId, batch);
  }
  return open.values();
}
