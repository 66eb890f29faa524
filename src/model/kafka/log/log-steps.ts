/** Builds the steps that report the internal state of a log to the invariants. */

import type { ProcessContext } from "../../../sim/index.ts";
import type {
  EpochStartMoved,
  EpochsForgotten,
  LogDiscarding,
  LogInspected,
  LogOpened,
  MarkerStored,
  RecoveryPointSet,
} from "../steps.ts";
import type { LogSegment } from "./segment.ts";
import type { ProducerView } from "./sequence-check.ts";

/** The parts of a log that the steps report. */
interface Log
  extends Pick<
    LogInspected,
    "topic" | "partition" | "logStartOffset" | "highWatermark" | "logEndOffset"
  > {
  readonly identity: {
    readonly context: ProcessContext;
    readonly brokerId: number;
    readonly producerIdExpirationMs: number;
  };
  readonly segments: readonly LogSegment[];
  readonly epochs: { readonly entries: LogInspected["epochs"] };
  readonly producers: {
    readonly active: LogInspected["producers"];
    view(producerId: number): ProducerView | undefined;
    readonly aborted: { readonly all: LogInspected["aborted"] };
  };
}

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
    producers: log.producers.active.map((entry) => ({
      ...entry,
      firstSequence: log.producers.view(entry.producerId)?.batches.at(-1)?.firstSequence,
    })),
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

export function reportOpened(log: Log, root: string, isNew: boolean): void {
  const { context, brokerId: broker } = log.identity;
  const { topic, partition, logStartOffset, highWatermark, logEndOffset } = log;
  const firstOffset = (log.segments[0] as LogSegment).baseOffset;
  const offsets = { firstOffset, logStartOffset, highWatermark, logEndOffset };
  context.observeStep<LogOpened>({
    kind: "LogOpened",
    broker,
    topic,
    partition,
    root,
    isNew,
    ...offsets,
  });
}

export function reportDiscarding({ identity, topic, partition }: Log, from: number): void {
  const { context, brokerId: broker } = identity;
  context.observeStep<LogDiscarding>({ kind: "LogDiscarding", broker, topic, partition, from });
}

/** Call this before the cache takes `to` for the start of an epoch that is not its latest. */
export function reportEpochStart(log: Log, epoch: number, to: number): void {
  const from = log.epochs.entries.find((entry) => entry.epoch === epoch)?.startOffset ?? to;
  if (from >= to) return;
  const { context, brokerId: broker } = log.identity;
  const step = { broker, topic: log.topic, partition: log.partition, epoch, from, to };
  context.observeStep<EpochStartMoved>({ kind: "EpochStartMoved", ...step });
}

/** Call this before the cache takes the log end for the start of the epoch in which its broker leads. */
export function reportLeaderEpoch(log: Log, epoch: number): void {
  const { entries } = log.epochs;
  if (epoch >= (entries.at(-1)?.epoch ?? -1)) return;
  const to = log.logEndOffset;
  const from = entries.find((entry) => entry.epoch >= epoch)?.startOffset ?? to;
  const { context, brokerId: broker } = log.identity;
  const step = { broker, topic: log.topic, partition: log.partition, epoch, from, to };
  context.observeStep<EpochsForgotten>({ kind: "EpochsForgotten", ...step });
}

export function reportMarker(
  { identity, topic, partition }: Log,
  batch: MarkerStored["batch"],
): void {
  const { context, brokerId: broker } = identity;
  context.observeStep<MarkerStored>({ kind: "MarkerStored", broker, topic, partition, batch });
}
