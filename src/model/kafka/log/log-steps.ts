/** Builds the steps that report the internal state of a log to the invariants. */
import type { LogInspected, RecoveryPointSet } from "../steps.ts";
import type { Log } from "./log.ts";

export function reportLogState(log: Log, after: LogInspected["after"]): void {
  const { context, brokerId, producerIdExpirationMs } = log.identity;
  context.observeStep<LogInspected>({
    kind: "LogInspected",
    broker: brokerId,
    topic: log.topic,
    partition: log.partition,
    after,
    logStartOffset: log.logStartOffset,
    highWatermark: log.highWatermark,
    logEndOffset: log.logEndOffset,
    epochs: log.epochs.entries,
    producers: log.producers.active,
    aborted: log.producers.aborted.all,
    expiredAt: context.wallMillis() - producerIdExpirationMs,
  });
}

export function reportRecoveryPoint(log: Log, recoveryPoint: number): void {
  const { context, brokerId: broker } = log.identity;
  const { topic, partition } = log;
  const unsynced = log.segments.find(({ file }) => file.claimedLength < file.length);
  const syncedEnd = unsynced?.batch(unsynced.file.claimedLength).baseOffset ?? log.logEndOffset;
  const step = { broker, topic, partition, recoveryPoint, syncedEnd };
  context.observeStep<RecoveryPointSet>({ kind: "RecoveryPointSet", ...step });
}
