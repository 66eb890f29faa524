/**
 * What must be true of each transition that a transaction coordinator writes. `Transaction` itself
 * asserts which states may follow each other.
 */
import { ErrorCode } from "../../../../protocol/errors.ts";
import type { EndTxnRequest } from "../../../../protocol/messages/transactions.ts";
import { raisesEpochs } from "../../../../protocol/transaction-version.ts";
import type { ProcessContext } from "../../../../sim/index.ts";
import type { EndOutcome } from "./end-request.ts";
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

/** Most errors of EndTxn are fatal, so the current producer and its retries must not get one [TXN-20]. */
export function assertEndOutcome(
  context: ProcessContext,
  { current, pending }: Transaction,
  { producerId, producerEpoch, committed, transactionVersion }: EndTxnRequest,
  outcome: EndOutcome,
): void {
  const behind = current.producerId === producerId ? current.producerEpoch - producerEpoch : null;
  const bump = raisesEpochs(transactionVersion) ? 1 : 0;
  const isDecided = current.state.startsWith("Prepare");
  const mayEnd =
    behind === 0 && (current.state === "Ongoing" || (bump > 0 && !committed && !isDecided));
  const isRetry = behind === bump && current.state.endsWith(committed ? "Commit" : "Abort");
  if (!mayEnd && !isRetry) {
    context.assert(outcome !== "end", "only the current producer ends a transaction");
    context.assert(
      outcome !== ErrorCode.NONE || isExhausted(producerEpoch),
      "EndTxn succeeds without a write only if it is a retry",
    );
  } else if (pending !== null || isDecided) {
    context.assert(
      outcome === ErrorCode.CONCURRENT_TRANSACTIONS,
      "a valid EndTxn waits for the transition in progress",
    );
  } else context.assert(outcome === (mayEnd ? "end" : ErrorCode.NONE), "a valid EndTxn succeeds");
}

/** `held` is the epoch that the producer sent, and `next` is its new identity or an error [TXN-11]. */
export function assertInitialized(
  context: ProcessContext,
  current: TransactionRecord,
  held: number | undefined,
  next: Pick<TransactionRecord, "producerEpoch" | "lastProducerEpoch"> | number,
): void {
  const isOwner = held === undefined || held === current.producerEpoch || current.producerEpoch < 0;
  context.assert(
    (next === ErrorCode.PRODUCER_FENCED) === (!isOwner && held !== current.lastProducerEpoch),
    "InitProducerId fences exactly the epochs other than the current one and that of a retry",
  );
  if (typeof next === "number") return;
  context.assert(
    isOwner === (next.producerEpoch !== current.producerEpoch),
    "InitProducerId changes the epoch unless it is a retry",
  );
  context.assert(
    current.producerEpoch < 0 || next.lastProducerEpoch === (held ?? -1),
    "only the producer that asked for an epoch can repeat its request",
  );
}

export function assertMayExpire(
  context: ProcessContext,
  { current }: Transaction,
  expirationMs: number,
): void {
  context.assert(
    context.wallMillis() - current.lastUpdateTimestamp >= expirationMs,
    "a transactional ID expires only after transactional.id.expiration.ms",
  );
}

/** `kept` are the IDs that a check for expired ones has left alone. */
export function assertIdsExpired(
  context: ProcessContext,
  kept: Iterable<Transaction>,
  expirationMs: number,
): void {
  for (const { current, pending } of kept) {
    const isIdle = pending === null && /^(Empty|Complete)/.test(current.state);
    context.assert(
      !isIdle || context.wallMillis() - current.lastUpdateTimestamp < expirationMs,
      "no idle transactional ID outlasts transactional.id.expiration.ms",
    );
  }
}
