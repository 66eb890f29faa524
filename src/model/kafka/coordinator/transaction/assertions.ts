/**
 * What must be true of each transition that a transaction coordinator writes. `Transaction` itself
 * asserts which states may follow each other.
 */
import { raisesEpochs } from "../../../../protocol/transaction-version.ts";
import type { ProcessContext } from "../../../../sim/index.ts";
import { isExhausted, type Transaction, type TransactionRecord } from "./transaction-state.ts";

export function assertMayWrite(
  context: ProcessContext,
  { current, pending }: Transaction,
  next: TransactionRecord,
): void {
  const isSameId = next.producerId === current.producerId;
  const isSameEpoch = isSameId && next.producerEpoch === current.producerEpoch;
  context.assert(pending === next.state, "a transition is pending while it is written");
  context.assert(
    next.producerEpoch >= 0 || next.state !== "Empty",
    "an initialized producer has an epoch",
  );
  context.assert(
    !isSameId || next.producerEpoch >= current.producerEpoch,
    "a producer epoch never decreases",
  );
  context.assert(
    isSameId || (isExhausted(current.producerEpoch) && next.producerEpoch === 0),
    "a producer ID changes only when its epochs are exhausted",
  );
  switch (next.state) {
    case "Empty":
      context.assert(next.topics.length === 0, "an initialized producer has no partitions");
      return;
    case "Ongoing":
      context.assert(isSameEpoch, "adding partitions keeps the producer's epoch");
      context.assert(includesAll(next, current), "an open transaction keeps all its partitions");
      context.assert(
        current.state !== "Ongoing" || next.startTimestamp === current.startTimestamp,
        "adding partitions does not restart the transaction timeout",
      );
      return;
    case "PrepareCommit":
    case "PrepareAbort":
      context.assert(
        includesAll(next, current) && includesAll(current, next),
        "a decision covers exactly the transaction's partitions",
      );
      context.assert(
        isSameEpoch !== raisesEpochs(next.transactionVersion) || isExhausted(next.producerEpoch),
        "a decision bumps the epoch exactly in transaction version 2",
      );
      return;
    default:
      context.assert(
        current.topics.length === 0,
        "a transaction completes only when no marker is left to write",
      );
      context.assert(next.topics.length === 0, "a complete transaction has no partitions");
  }
}

function includesAll(record: TransactionRecord, { topics }: TransactionRecord): boolean {
  return topics.every(({ name, partitions }) => {
    const own = record.topics.find((topic) => topic.name === name)?.partitions ?? [];
    return partitions.every((partition) => own.includes(partition));
  });
}

export function assertMayFence(context: ProcessContext, transaction: Transaction): void {
  context.assert(transaction.is("Ongoing"), "only an open transaction is aborted by fencing");
  context.assert(
    transaction.pending === null,
    "a producer is not fenced during another transition",
  );
}

export function assertMayWriteMarkers(
  context: ProcessContext,
  transaction: Transaction,
  committed: boolean,
): void {
  context.assert(
    transaction.is(committed ? "PrepareCommit" : "PrepareAbort"),
    "markers carry the outcome that is in the log",
  );
  context.assert(
    transaction.pending === (committed ? "CompleteCommit" : "CompleteAbort"),
    "no other transition starts while markers are written",
  );
}
