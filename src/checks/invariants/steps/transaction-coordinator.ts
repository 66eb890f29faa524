/** Step rules for the transaction coordinator and for the epochs of transactional writes. */
import type { TransactionRequestStep } from "../../../model/kafka/coordinator/steps.ts";
import type {
  TransactionChanged,
  TransactionsLoaded,
} from "../../../model/kafka/coordinator/transaction/observations.ts";
import type { TopicPartitions } from "../../../protocol/messages/transactions.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import { failure, type Problem, prefixed } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { trackExpiry } from "../producers/expiry.ts";
import { coordinatorEpochOf } from "../transactions/transactions.ts";
import { evaluate, replicaOf, replicaRule, stepRule } from "./step-rule.ts";

export const TRANSACTION_COORDINATOR_STEPS = {
  guarantees: {
    TransactionsFenced: stepRule(
      "Transactional requests and writes succeed only in the current epoch and as the logged state allows, and an abort that the producer did not request bumps its epoch once.",
      "[TXN-11], [TXN-12], [TXN-15], [TXN-20], [TXN-24], [TXN-30], KAFKA-6119, KAFKA-9666",
    ),
  },
  watch(context) {
    watchCoordinators(context);
    watchPartitions(context);
  },
} satisfies Invariants;

type Logged = TransactionsLoaded["transactions"][number];

/** What one coordinator has logged or loaded for a transactional id. */
interface Known extends Logged {
  readonly previous: Logged | null;
  /** The EndTxn requests that arrived in this state. */
  readonly endRequests: { readonly producerEpoch: number; readonly committed: boolean }[];
  /** True once the coordinator uses the next epoch, even if it never logs the abort [TXN-12]. */
  isFenced?: true;
}

function containsAll(all: readonly TopicPartitions[], some: readonly TopicPartitions[]): boolean {
  return some.every(({ name, partitions }) => {
    const known = all.find((topic) => topic.name === name)?.partitions ?? [];
    return partitions.every((partition) => known.includes(partition));
  });
}

type Response = Exclude<TransactionRequestStep, { step: "fenced" }>;

function isResponseAllowed(step: Response, known: Known): boolean {
  const { state, previous } = known;
  const epochsAhead = known.producerEpoch + (known.isFenced ? 1 : 0) - step.producerEpoch;
  const isSameProducer = known.producerId === step.producerId;
  const isCurrent = isSameProducer && epochsAhead === 0;
  if (step.step === "added") {
    return isCurrent && state === "Ongoing" && containsAll(known.topics, step.topics);
  }
  if (step.step === "initialized") {
    const isBumped =
      previous?.producerId !== step.producerId || previous.producerEpoch < step.producerEpoch;
    return isCurrent && state === "Empty" && (isBumped || !step.isNewProducer);
  }
  // Transaction version 2 bumps the epoch at each end, and replaces the producer id when epochs run out.
  const isOwn = !isSameProducer || epochsAhead === 0 || epochsAhead === 1;
  return isOwn && state.endsWith(step.committed ? "Commit" : "Abort");
}

function transitionProblem(known: Known, next: TransactionChanged): Problem | null {
  const isDecision = next.to === "PrepareCommit" || next.to === "PrepareAbort";
  if (known.state !== "Ongoing" || !(isDecision || next.to === "Ongoing")) return null;
  const isComplete =
    (isDecision && next.mayLackPartitions) || containsAll(next.topics, known.topics);
  if (!isComplete)
    return failure("dropped-partitions", "and dropped partitions of the transaction");
  if (!isDecision) return null;
  if (next.producerEpoch > known.producerEpoch + 1)
    return failure("epoch-skipped", "and bumped its epoch more than once");
  const committed = next.to === "PrepareCommit";
  if (!committed && next.producerEpoch > known.producerEpoch) return null;
  const isRequested = known.endRequests.some(
    (request) => request.committed === committed && request.producerEpoch === known.producerEpoch,
  );
  if (isRequested) return null;
  return committed
    ? failure("unrequested-commit", "without a request from its producer")
    : failure("unrequested-abort", "without a request from its producer or an epoch bump");
}

function watchCoordinators({ observers, check }: CheckContext): void {
  const rule = check("TransactionsFenced");
  /** By broker and transactional id. */
  const transactions = new Map<string, Known>();
  /** The ids whose requests are visible. On real Kafka, those of applications are not. */
  const watched = new Set<string>();
  observers.on("TransactionsLoaded", (o) => {
    for (const logged of o.transactions) {
      transactions.set(`${o.broker} ${logged.transactionalId}`, {
        ...logged,
        previous: null,
        endRequests: [],
      });
    }
  });
  observers.on("TransactionChanged", (o, _node, at) => {
    const { transactionalId, to: state, producerId, producerEpoch, topics } = o;
    const key = `${o.broker} ${transactionalId}`;
    const known = transactions.get(key);
    const previous = known === undefined ? null : { ...known, previous: null };
    transactions.set(key, {
      transactionalId,
      state,
      producerId,
      producerEpoch,
      topics,
      previous,
      endRequests: [],
    });
    if (!watched.has(transactionalId) || known === undefined || known.producerId !== producerId)
      return;
    const problem = transitionProblem(known, o);
    evaluate(
      rule,
      at,
      prefixed(`broker ${o.broker} moved ${transactionalId} to ${state}`, problem),
    );
  });
  observers.onStep("TransactionRequestStep", (step, _node, at) => {
    watched.add(step.transactionalId);
    const known = transactions.get(`${step.broker} ${step.transactionalId}`);
    if (step.step === "end requested") known?.endRequests.push(step);
    else if (step.step === "fenced") {
      if (known !== undefined) known.isFenced = true;
    } else if (known !== undefined && isResponseAllowed(step, known)) evaluate(rule, at, null);
    else {
      const api = { added: "AddPartitionsToTxn", ended: "EndTxn", initialized: "InitProducerId" }[
        step.step
      ];
      const logged =
        known === undefined ? "unknown" : `${known.state} in epoch ${known.producerEpoch}`;
      const problem = `broker ${step.broker} reported success for ${api} of ${step.transactionalId} in epoch ${step.producerEpoch}, but the transaction is ${logged}`;
      evaluate(rule, at, failure(`${api}:${known?.state}`, problem));
    }
  });
}

/** How far back to look for the producer's previous batch. */
const SEARCHED_BATCHES = 50;

function watchPartitions(context: CheckContext): void {
  const { observers, kafka, check } = context;
  const mayHaveExpired = trackExpiry(context);
  const rule = replicaRule(kafka, check("TransactionsFenced"));
  observers.on("LogAppended", (o, _node, at) => {
    const { batch } = o;
    if (!o.asLeader || !batch.isTransactional) return;
    const { log, logStartOffset } = replicaOf(kafka, o);
    const { batches } = log;
    for (let i = batches.length - 2; i >= Math.max(0, batches.length - SEARCHED_BATCHES); i--) {
      const last = batches[i] as RecordBatch;
      if (last.baseOffset < logStartOffset) return;
      if (last.producerId !== batch.producerId) continue;
      // Both epochs expire with the producer's state, unless its transaction is open [PID-12].
      if (last.isControl && mayHaveExpired(o.broker, last, at)) return;
      return rule(o, at, epochProblem(last, batch));
    }
  });
}

function epochProblem(last: RecordBatch, batch: RecordBatch): Problem | null {
  const { producerId, producerEpoch } = batch;
  if (producerEpoch < last.producerEpoch) {
    const text = `appended a batch of producer ${producerId} in epoch ${producerEpoch} after one in epoch ${last.producerEpoch}`;
    return failure("stale-producer", text);
  }
  if (!last.isControl || !batch.isControl || coordinatorEpochOf(batch) >= coordinatorEpochOf(last))
    return null;
  const text = `appended a marker of coordinator epoch ${coordinatorEpochOf(batch)} after one of epoch ${coordinatorEpochOf(last)}`;
  return failure("stale-coordinator", text);
}
