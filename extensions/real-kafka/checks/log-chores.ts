/** Derives the background work that is due in a real log from its files, its offsets and its settings. */
import type { BrokerConfig } from "../../../src/model/kafka/config.ts";
import type { RecordBatch } from "../../../src/protocol/records.ts";
import type { Checkpoints } from "../decode/checkpoint-file.ts";
import type { ReplicaState } from "../decode/probe-reports.ts";
import type { TopicSetting } from "../watchers/topic-configs.ts";
import type { Chore } from "./chores.ts";

export interface Segment {
  readonly base: number;
  /** The next segment's base offset, or the log end offset. */
  readonly end: number;
  readonly bytes: number;
}

export interface SurveyedLog {
  readonly name: string;
  readonly state: ReplicaState;
  readonly leads: boolean;
  /** The offset at which this process has started the log over without any producer, or 0. */
  readonly restartedAt: number;
  /** Never empty. */
  readonly segments: readonly Segment[];
  readonly files: readonly string[];
  readonly checkpoints: Checkpoints;
  /** As they were first written. */
  readonly batches: readonly RecordBatch[];
  readonly setting: TopicSetting;
  /** The metadata offset of the last change to its settings. */
  readonly changedAt: number;
  readonly config: BrokerConfig;
  readonly wallMillis: number;
}

/** `first` is the first survey since the log's role, folder or settings changed, or it was truncated. */
export function* choresOf(log: SurveyedLog, first: SurveyedLog): Iterable<Chore> {
  yield* checkpointChores(log);
  yield* retentionChores(log);
  yield* cleanerChores(log);
  yield* fileChores(log, first);
  if (log.state.highWatermark > first.state.highWatermark) yield* stabilityChores(log);
  if (log.state.logEndOffset === first.state.logEndOffset) return;
  yield* flushChores(log, first);
  if (log.leads) yield* rollChores(log);
}

/** A log start offset needs no entry if it is the base offset of the first segment. */
export function* checkpointChores(log: SurveyedLog): Iterable<Chore> {
  const { name, state, checkpoints, config, segments } = log;
  const start = Math.max(checkpoints.logStartOffset, (segments[0] as Segment).base);
  const chore = (what: string, withinMs: number): Chore => ({
    omission: `replaced the ${what} in the checkpoint of ${name}`,
    withinMs,
  });
  if (start < state.logStartOffset || checkpoints.logStartOffset > state.logStartOffset) {
    yield chore(
      `log start offset ${start}`,
      config["log.flush.start.offset.checkpoint.interval.ms"],
    );
  }
  const { recoveryPoint, highWatermark } = checkpoints;
  if (recoveryPoint !== state.recoveryPoint) {
    yield chore(
      `recovery point ${recoveryPoint}`,
      config["log.flush.offset.checkpoint.interval.ms"],
    );
  }
  if (highWatermark !== state.highWatermark) {
    yield chore(
      `high watermark ${highWatermark}`,
      config["replica.high.watermark.checkpoint.interval.ms"],
    );
  }
}

/** The cleaner applies retention to compacted logs. It may have removed a segment's newest record. */
function* retentionChores(log: SurveyedLog): Iterable<Chore> {
  const { name, state, segments, setting, config } = log;
  const [oldest, ...others] = segments as [Segment, ...Segment[]];
  const compacts = setting("cleanup.policy").includes("compact");
  if (oldest.bytes === 0 || oldest.end > state.highWatermark) return;
  if (compacts && !config["log.cleaner.enable"]) return;
  const [ms, bytes] = [Number(setting("retention.ms")), Number(setting("retention.bytes"))];
  const times = ms < 0 ? [] : timestampsIn(oldest, log);
  const isOld = times.length > 0 && times.every((one) => one > 0 && log.wallMillis - one > ms);
  const isExpired = isOld || (bytes >= 0 && sizeOf(others) >= bytes);
  const isPassed = others.length > 0 && oldest.end <= state.logStartOffset;
  if (!isPassed && !(isExpired && setting("cleanup.policy").includes("delete"))) return;
  yield {
    omission: `deleted offsets ${oldest.base} to ${oldest.end - 1} of ${name}`,
    withinMs: config[compacts ? "log.cleaner.backoff.ms" : "log.retention.check.interval.ms"],
  };
}

export function* cleanerChores(log: SurveyedLog): Iterable<Chore> {
  const { name, state, segments, setting, config, checkpoints } = log;
  if (!setting("cleanup.policy").includes("compact") || !config["log.cleaner.enable"]) return;
  const from = Math.max(checkpoints.firstDirtyOffset, state.logStartOffset);
  const lagMs = Number(setting("min.compaction.lag.ms"));
  const isCleanable = (one: Segment): boolean =>
    one.end <= state.lastStableOffset &&
    (lagMs === 0 || timestampsIn(one, log).every((time) => log.wallMillis - time > lagMs));
  const rolled = segments.slice(0, -1).filter(({ end }) => end > from);
  const limit = rolled.find((one) => !isCleanable(one))?.base ?? state.activeSegment;
  const dirty = rolled.filter(({ base }) => from <= base && base < limit);
  // Kafka counts a segment with the first dirty offset as both clean and dirty, which only raises the ratio.
  if (sizeOf(dirty) <= sizeOf(segments) * Number(setting("min.cleanable.dirty.ratio"))) return;
  yield {
    omission: `compacted ${name} from offset ${from}`,
    withinMs: config["log.cleaner.backoff.ms"],
  };
}

/** Only an open transaction holds back the last stable offset. */
function* stabilityChores({
  name,
  state,
  batches,
  restartedAt,
  setting,
}: SurveyedLog): Iterable<Chore> {
  const { lastStableOffset: offset, highWatermark, logStartOffset } = state;
  // The transaction's first records may have been deleted, or its marker compacted before it was copied.
  if (offset === highWatermark || (offset <= logStartOffset && offset !== restartedAt)) return;
  if (setting("cleanup.policy").includes("compact")) return;
  const [first, ...later] = batches.filter(
    (one) => offset <= one.baseOffset && one.baseOffset < highWatermark,
  );
  if (first?.baseOffset !== offset) return;
  const hasEnded = later.some((one) => one.isControl && one.producerId === first.producerId);
  if (hasEnded || first.isControl || !first.isTransactional)
    yield { omission: `raised the last stable offset of ${name} from ${offset}`, withinMs: 0 };
}

function* fileChores(log: SurveyedLog, first: SurveyedLog): Iterable<Chore> {
  const { name, files, state, segments, setting } = log;
  const bases = new Set(segments.map(({ base }) => base));
  for (const file of files) {
    const offset = Number.parseInt(file, 10);
    const omission = `deleted ${name}/${file}`;
    const isOrphan = file.endsWith("index") && !bases.has(offset);
    if (isOrphan || (file.endsWith(".snapshot") && offset > state.logEndOffset)) {
      yield { omission, withinMs: 0 };
    }
    // The cleaner uses the name of a segment again and again.
    if (file.endsWith(".deleted") && !bases.has(offset) && !first.files.includes(file)) {
      yield { omission, withinMs: Number(setting("file.delete.delay.ms")) };
    }
  }
}

function* flushChores(
  { name, state, setting, config }: SurveyedLog,
  first: SurveyedLog,
): Iterable<Chore> {
  const { recoveryPoint, activeSegment, logEndOffset } = state;
  const omission = `flushed ${name} from offset ${recoveryPoint}`;
  const hasRolled = activeSegment > Math.max(recoveryPoint, first.state.activeSegment);
  if (hasRolled || logEndOffset - recoveryPoint >= Number(setting("flush.messages"))) {
    yield { omission, withinMs: 0 };
  } else if (logEndOffset > recoveryPoint) {
    const withinMs = Number(setting("flush.ms")) + config["log.flush.scheduler.interval.ms"];
    yield { omission: `${omission} after flush.ms`, withinMs };
  }
}

function* rollChores(log: SurveyedLog): Iterable<Chore> {
  const active = log.segments.at(-1) as Segment;
  const times = active.base < log.state.logStartOffset ? [] : timestampsIn(active, log);
  const [first = -1, last = -1] = [times[0], times.at(-1)];
  const isOld = first > 0 && last - first > Number(log.setting("segment.ms"));
  if (isOld || active.bytes > Number(log.setting("segment.bytes"))) {
    yield { omission: `rolled segment ${active.base} of ${log.name}`, withinMs: 0 };
  }
}

function timestampsIn({ base, end }: Segment, { batches }: SurveyedLog): number[] {
  return batches
    .filter(({ baseOffset }) => base <= baseOffset && baseOffset < end)
    .map(({ maxTimestamp }) => maxTimestamp);
}

function sizeOf(segments: readonly Segment[]): number {
  return segments.reduce((sum, { bytes }) => sum + bytes, 0);
}
