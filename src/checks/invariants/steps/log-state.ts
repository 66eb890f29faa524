/**
 * Step rules for the state that a log derives from its batches: the leader epoch cache, the producer
 * state and the aborted transaction index. Each is compared with the shadow log after a load, a
 * truncation and an election.
 */
import type { LogInspected, ProducerEntry } from "../../../model/kafka/steps.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import type { Micros } from "../../../sim/index.ts";
import { failure, type Problem } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { trackExpiry } from "../producers/expiry.ts";
import { lastSequenceOf } from "../producers/producer-sequence.ts";
import type { ReplicaShadow } from "../shadow/partition-shadow.ts";
import { endOf } from "../shadow/replica-log.ts";
import { commits } from "../transactions/transactions.ts";
import { replicaOf, replicaRule, stepRule } from "./step-rule.ts";

export const LOG_STATE = {
  guarantees: {
    EpochCacheMatchesLog: stepRule(
      "The leader epoch cache gives each batch in the log its own epoch, and has no entry beyond the log.",
      "[EPO-1], [EPO-4], [EPO-5], [LOG-30], KAFKA-10706",
    ),
    ProducerStateMatchesLog: stepRule(
      "Producer sequences, open transactions and the aborted transaction index agree with the log.",
      "[PID-10], [PID-11], [TXN-41], KAFKA-6683",
    ),
  },
  watch: watchLogState,
} satisfies Invariants;

/** Only this many batches at the end of a log are compared, to bound the cost in long trials. */
const COMPARED_BATCHES = 1_000;

/** Checks the cache at each append, and returns the function that checks all of it. */
function watchEpochCaches(
  context: CheckContext,
): (step: LogInspected, replica: ReplicaShadow, at: Micros) => void {
  const { observers, kafka, check } = context;
  const epochs = replicaRule(kafka, check("EpochCacheMatchesLog"));
  // The cache forgets offsets below a log start that a restart may undo [LOG-32]. It also forgets where an
  // epoch started when a former leader appends more batches of that older epoch [EPO-1].
  const forgotten = new Map<ReplicaShadow, number>();
  const forgetBelow = (replica: ReplicaShadow, offset: number) =>
    forgotten.set(replica, Math.max(offset, forgotten.get(replica) ?? 0));
  observers.on("LogStartMoved", (o) => {
    forgetBelow(replicaOf(kafka, o), o.logStartOffset);
  });
  /** No cache can describe a log whose epochs decrease. EpochCache reports such a log. */
  const disordered = new Set<ReplicaShadow>();
  onReusedEpoch(context, (replica) => disordered.add(replica));
  observers.on("ReplicaStopped", (o) => {
    if (!o.deleted) return;
    const replica = replicaOf(kafka, o);
    forgotten.delete(replica);
    disordered.delete(replica);
  });
  observers.on("LogAppended", (o, _node, at) => {
    const epoch = o.batch.partitionLeaderEpoch;
    const replica = replicaOf(kafka, o);
    const { batches } = replica.log;
    if (
      batches.length > 1 &&
      epoch < (batches[batches.length - 2] as RecordBatch).partitionLeaderEpoch
    )
      disordered.add(replica);
    if (!o.asLeader && epoch < o.leaderEpoch) {
      const ledIn = replica.terms[replica.terms.length - 1]?.leaderEpoch ?? -1;
      if (ledIn > epoch) forgetBelow(replica, o.batch.baseOffset);
    }
    if (o.cachedEpoch === undefined) return;
    const problem =
      o.cachedEpoch === epoch
        ? null
        : `appended a batch of epoch ${epoch}, but its epoch cache ends with ${o.cachedEpoch}`;
    epochs(o, at, failure("append-not-cached", problem));
  });
  return (step, replica, at) => {
    if (disordered.has(replica))
      check("EpochCacheMatchesLog").suspend("for a log whose epochs decrease");
    else epochs(step, at, epochCacheProblem(step, replica, forgotten.get(replica) ?? 0));
  };
}

function watchLogState(context: CheckContext): void {
  const { observers, kafka, check } = context;
  const inspectEpochs = watchEpochCaches(context);
  const producers = replicaRule(kafka, check("ProducerStateMatchesLog"));
  const bounds = replicaRule(kafka, check("HighWatermarkInLog"));
  const mayHaveExpired = trackExpiry(context);
  const rebuiltFrom = trackRebuilds();

  /** The offset at which each log has started over since it was last inspected. */
  const restarts = new Map<ReplicaShadow, number>();
  observers.on("LogTruncated", (o) => {
    if (o.reason === "reset") restarts.set(replicaOf(kafka, o), o.to);
  });
  observers.onStep("LogInspected", (step, _node, at) => {
    const replica = replicaOf(kafka, step);
    const isNew = step.after === "truncation" && restarts.get(replica) === step.logEndOffset;
    restarts.delete(replica);
    const [kept] = isNew ? step.producers : [];
    if (kept !== undefined) {
      producers(
        step,
        at,
        `kept the state of producer ${kept.producerId} when its log started over`,
      );
    }
    bounds(step, at, boundsProblem(step));
    inspectEpochs(step, replica, at);
    const from = rebuiltFrom(step, replica);
    // A producer snapshot can remember batches that were lost from the middle of the log.
    if (replica.shortenings.some(({ kind }) => kind === "hole")) {
      check("ProducerStateMatchesLog").suspend("for a log with a hole");
      return;
    }
    const tail = replica.log.batches.slice(-COMPARED_BATCHES);
    const batches = tail.filter(({ baseOffset }) => baseOffset >= from);
    // A clock that is set back does not restore a producer.
    const isExpired = (last: RecordBatch): boolean =>
      last.maxTimestamp <= step.expiredAt || mayHaveExpired(step.broker, last, at);
    const problem =
      producerProblem(step, batches, replica, isExpired) ?? indexProblem(step, batches, replica);
    producers(step, at, problem && { ...problem, text: `${problem.text} after the ${step.after}` });
  });
}

/**
 * Returns the first offset that a log's producer state must reflect. A load or a truncation rebuilds that
 * state from the log start. A snapshot keeps the result even if a restart moves the start back [LOG-32].
 */
function trackRebuilds(): (step: LogInspected, replica: ReplicaShadow) => number {
  const starts = new Map<ReplicaShadow, number>();
  return ({ after, logStartOffset, logEndOffset }, replica) => {
    const from = Math.max(logStartOffset, Math.min(starts.get(replica) ?? 0, logEndOffset));
    if (after !== "election") starts.set(replica, from);
    return from;
  };
}

/**
 * A control plane that has lost committed metadata gives out old epochs again. A broker that leads in one
 * drops the later entries of its cache [EPO-1].
 */
function onReusedEpoch(
  { observers, kafka }: CheckContext,
  listener: (leader: ReplicaShadow) => void,
): void {
  let hasForgotten = false;
  for (const plane of [kafka.zooKeeper, kafka.view.quorum])
    plane.onForgotten(() => {
      hasForgotten = true;
    });
  observers.on("BecameLeader", (o) => {
    if (!hasForgotten) return;
    const replica = replicaOf(kafka, o);
    if (o.leaderEpoch < (replica.log.batches.at(-1)?.partitionLeaderEpoch ?? -1)) listener(replica);
  });
}

function boundsProblem({
  logStartOffset,
  highWatermark,
  logEndOffset,
}: LogInspected): Problem | null {
  if (logStartOffset <= highWatermark && highWatermark <= logEndOffset) return null;
  const text = `has high watermark ${highWatermark}, outside its log [${logStartOffset}, ${logEndOffset}]`;
  return failure("inspected", text);
}

function epochCacheProblem(
  step: LogInspected,
  replica: ReplicaShadow,
  forgottenBelow: number,
): Problem | null {
  const { epochs, after, logStartOffset, logEndOffset } = step;
  const last = epochs.at(-1);
  if (after === "election") {
    if (last?.epoch !== replica.leaderEpoch) {
      const text = `leads in epoch ${replica.leaderEpoch}, but its epoch cache ends with ${last?.epoch ?? "no entry"}`;
      return failure("election-not-cached", text);
    }
  } else if (last !== undefined && last.startOffset >= logEndOffset) {
    // Trimming the cache to the start of an empty log leaves one entry at that offset.
    if (last.startOffset > logStartOffset) {
      const text = `keeps epoch ${last.epoch} from offset ${last.startOffset} after the ${after}, but its log ends at ${logEndOffset}`;
      return failure("beyond-log", text);
    }
  }
  // A truncation can leave only batches that compaction had removed before this replica fetched the log.
  const newest = replica.log.batchAt(logEndOffset - 1);
  if (
    last === undefined &&
    forgottenBelow === 0 &&
    newest !== null &&
    !replica.emptied.has(newest)
  ) {
    return failure("empty", `has records but an empty epoch cache after the ${after}`);
  }
  // A former leader that has lost records fetches them again without a truncation.
  const unknownBelow =
    forgottenBelow > 0 && replica.shortenings.some(({ kind }) => kind === "lost")
      ? forgottenBelow
      : 0;
  for (const [i, { epoch, startOffset }] of epochs.entries()) {
    const next = epochs[i + 1];
    if (next !== undefined && (next.epoch <= epoch || next.startOffset <= startOffset)) {
      const text = `has epoch ${next.epoch} from offset ${next.startOffset} after epoch ${epoch} from ${startOffset}`;
      return failure("out-of-order", text);
    }
    const from = Math.max(startOffset, logStartOffset, unknownBelow);
    const to = (next?.startOffset ?? logEndOffset) - 1;
    for (const offset of from <= to ? [from, to] : []) {
      const batch = replica.log.batchAt(offset);
      if (batch === null || batch.partitionLeaderEpoch === epoch || replica.emptied.has(batch))
        continue;
      const text = `maps offset ${offset} to epoch ${epoch} after the ${after}, but that batch has epoch ${batch.partitionLeaderEpoch}`;
      return failure("wrong-epoch", text);
    }
  }
  return null;
}

/** Compares the state of each producer with its last batch in the log. */
function producerProblem(
  step: LogInspected,
  batches: readonly RecordBatch[],
  replica: ReplicaShadow,
  isExpired: (last: RecordBatch) => boolean,
): Problem | null {
  const lastBatches = new Map<number, RecordBatch>();
  for (const batch of batches) if (batch.producerId >= 0) lastBatches.set(batch.producerId, batch);
  for (const [producerId, batch] of lastBatches) {
    if (replica.emptied.has(batch) || isExpired(batch)) continue;
    const entry = step.producers.find((one) => one.producerId === producerId);
    const mismatch =
      entry === undefined ? failure("no-state", "no state") : mismatchOf(entry, batch);
    if (mismatch === null) continue;
    const text = `has ${mismatch.text} for producer ${producerId}, which contradicts its last batch at offset ${batch.baseOffset}`;
    return { ...mismatch, text };
  }
  if (step.logStartOffset > 0 || batches.length < replica.log.batches.length) return null;
  // A restart can move the log start offset back to batches that the shadow state has dropped.
  if (replica.log.start > 0) return null;
  const unknown = step.producers.find(({ producerId }) => !lastBatches.has(producerId));
  return unknown === undefined
    ? null
    : failure("no-batch", `has state but no batch for producer ${unknown.producerId}`);
}

function mismatchOf(entry: ProducerEntry, last: RecordBatch): Problem | null {
  if (entry.producerEpoch !== last.producerEpoch)
    return failure("epoch", `epoch ${entry.producerEpoch}`);
  const isOpen = entry.currentTxnStartOffset >= 0;
  if (last.isTransactional && isOpen === last.isControl) {
    return isOpen
      ? failure("open", "an open transaction")
      : failure("ended", "no open transaction");
  }
  if (last.isControl || last.baseSequence < 0) return null;
  const { firstSequence = last.baseSequence, lastSequence } = entry;
  if (lastSequence !== lastSequenceOf(last)) return failure("sequence", `sequence ${lastSequence}`);
  return firstSequence === last.baseSequence
    ? null
    : failure("sequence", `first sequence ${firstSequence}`);
}

/** Every aborted transaction with records in the log is in the index, and nothing else is. */
function indexProblem(
  { aborted, logEndOffset }: LogInspected,
  batches: readonly RecordBatch[],
  { emptied, log }: ReplicaShadow,
): Problem | null {
  const indexed = new Map(aborted.map((entry) => [entry.lastOffset, entry]));
  /** The first remaining batch of each open transaction. */
  const open = new Map<number, RecordBatch>();
  for (const batch of batches) {
    if (!batch.isTransactional) continue;
    const { producerId, baseOffset } = batch;
    const first = open.get(producerId);
    if (!batch.isControl) {
      if (first === undefined && !emptied.has(batch)) open.set(producerId, batch);
      continue;
    }
    open.delete(producerId);
    if (first === undefined || commits(batch)) continue;
    if ((indexed.get(baseOffset)?.firstOffset ?? baseOffset) < endOf(first)) continue;
    const text = `has no index entry that covers the transaction aborted at offset ${baseOffset}`;
    return failure("abort-not-indexed", text);
  }
  const stale = aborted.find(({ lastOffset }) => {
    const marker = log.batchAt(lastOffset);
    return marker === null ? lastOffset >= logEndOffset : !marker.isControl || commits(marker);
  });
  return stale === undefined
    ? null
    : failure("stale-abort", `lists an abort at offset ${stale.lastOffset}, where it has none`);
}
