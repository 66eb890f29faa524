/**
 * Differential subject for one replica's log: sequences, transactions, epochs, truncation,
 * restarts, retention and compaction. Compacted logs use only time limits, because the model merely
 * estimates the size of a compacted batch.
 */
import { brokerConfig } from "../../../../src/model/kafka/config.ts";
import type { Log } from "../../../../src/model/kafka/log/log.ts";
import type { Draws, Subject } from "../subject.ts";
import { LogModel } from "./model.ts";
import type { LogStep } from "./requests.ts";

type On = (model: LogModel) => LogStep;

/** Producers with this ID or higher are transactional. */
const TRANSACTIONAL = 2;
/** The ListOffsets value that requests the largest timestamp. */
const MAX_TIMESTAMP = -3;

const between = (from: number, to: number, percent: number) =>
  from + Math.round(((to - from) * percent) / 100);

/** Replicas diverge only at batch boundaries. */
function batchStart(log: Log, offset: number): number {
  const [batch] = log.read(offset, log.logEndOffset, 0, true) ?? [];
  return Math.min(batch?.baseOffset ?? offset, offset);
}

function drawWrite({ random, setup }: Draws): On {
  const producer = random.pick([-1, 1, 1, 2, 2, 3]);
  const kind =
    producer < TRANSACTIONAL
      ? "produce"
      : random.pick([
          "produce",
          "produce",
          "produce",
          "produce",
          "marker",
          "marker",
          "verify",
        ] as const);
  const fetched = random.chance(1, 4);
  // Batches that a leader accepted are always in order.
  const slip = () => (random.chance(1, 8) ? random.pick([fetched ? 0 : -1, 1]) : 0);
  const [epochOff, coordinatorOff, sequenceOff] = [slip(), slip(), fetched ? 0 : slip()];
  const keys = Array.from({ length: random.between(1, 3) }, () =>
    random.pick([..."aabbcdeAB"]),
  ).join("");
  const [age, commit] = [random.pick([0, 0, 0, 250, 5_000]), random.chance(1, 2)];
  const content = { keys, age, transactional: producer >= TRANSACTIONAL, fetched };
  return ({ log }) => {
    if (producer < 0) return { kind: "produce", producer, epoch: -1, sequence: -1, ...content };
    const known = log.producers.view(producer);
    const raised = kind === "marker" && setup["version"] === 2 ? 1 : 0;
    const epoch = Math.max(0, (known?.epoch ?? 0) + epochOff + raised);
    const coordinator = Math.max(0, (known?.coordinatorEpoch ?? 0) + coordinatorOff);
    if (kind === "marker") return { kind, producer, epoch, commit, coordinator, fetched };
    const last = epoch === known?.epoch ? known.batches.at(-1)?.lastSequence : undefined;
    const numbers = { producer, epoch, sequence: Math.max(0, (last ?? -1) + 1 + sequenceOff) };
    return kind === "verify" ? { kind, ...numbers } : { kind, ...numbers, ...content };
  };
}

function drawRestart({ random }: Draws): On {
  const how = random.pick(["stop", "kill", "powerLoss"]);
  const clean = how === "stop";
  const [isCheckpointOld, percent] = [!clean && random.chance(1, 3), random.below(101)];
  return ({ log, active }) => {
    const checkpointed = (offset: number) => (isCheckpointOld ? 0 : offset);
    const isInside = log.logStartOffset > (log.segments[0]?.baseOffset ?? 0);
    return {
      kind: "restart",
      clean,
      start: checkpointed(isInside ? log.logStartOffset : 0),
      recoveryPoint: checkpointed(clean ? log.logEndOffset : active.baseOffset),
      highWatermark: checkpointed(log.highWatermark),
      loses:
        how === "powerLoss" ? between(active.baseOffset, log.logEndOffset, percent) : undefined,
    };
  };
}

function generateQuery({ random }: Draws): On {
  const [kind, percent] = [random.below(6), random.below(101)];
  return ({ log, leaderEpoch, nowMillis }) => {
    if (kind < 2) return { kind: "endOfEpoch", epoch: between(0, leaderEpoch + 1, percent) };
    if (kind < 4)
      return { kind: "read", offset: between(log.logStartOffset, log.logEndOffset, percent / 2) };
    return {
      kind: "offsetForTime",
      time: percent < 20 ? MAX_TIMESTAMP : between(0, nowMillis, percent),
    };
  };
}

function drawChange({ random }: Draws): On {
  const [kind, percent] = [random.below(100), random.below(101)];
  return ({ log }) => {
    const { logStartOffset: start, highWatermark, logEndOffset: end } = log;
    const from = (low: number) => batchStart(log, between(low, end, percent));
    if (kind < 25) return { kind: "highWatermark", offset: end };
    if (kind < 45) return { kind: "highWatermark", offset: from(highWatermark) };
    if (kind < 65) return { kind: "wait", ms: between(1, 10_000, percent) };
    if (kind < 73) return { kind: kind < 69 ? "lead" : "follow" };
    if (kind < 80) return { kind: "expire" };
    if (kind < 90) return { kind: "cleanUp" };
    if (kind < 91) return { kind: "deleteRecords", offset: between(start, highWatermark, percent) };
    if (kind < 92)
      return {
        kind: "deleteRecords",
        offset: batchStart(log, between(start, highWatermark, percent)),
      };
    // Truncating below the high watermark happens after an unclean election.
    if (kind < 99) return { kind: "truncate", offset: from(kind < 98 ? highWatermark : 0) };
    return { kind: "startAt", offset: end + 1 + percent };
  };
}

function draw(draws: Draws): On {
  const kind = draws.random.below(100);
  if (kind < 48) return drawWrite(draws);
  if (kind < 75) return drawChange(draws);
  if (kind < 88) return generateQuery(draws);
  if (kind < 90) return drawRestart(draws);
  const back = draws.random.between(1, 15);
  return ({ sent }) => {
    const again = sent.at(-back) ?? sent[0];
    return again === undefined ? { kind: "expire" } : { ...again, fetched: false };
  };
}

export const LOG: Subject<LogStep, LogModel> = {
  name: "log",
  classes: "UnifiedLog, ProducerStateManager, LeaderEpochFileCache, LogLoader, Cleaner",
  main: "org.apache.kafka.storage.internals.log.Logs",
  releases: { "4.4.0": "4.x", "3.9.2": "3.9" },
  setup: (random, release) => {
    const policy = random.pick(["delete", "delete", "compact", "compact,delete"]);
    return {
      policy,
      version: release.startsWith("3.") ? 0 : random.pick([0, 2]),
      segmentBytes: policy === "delete" ? 1_000 : 1_000_000,
      retentionBytes: policy === "delete" ? random.pick([-1, 1_500]) : -1,
      lag: random.pick([0, 0, 15_000]),
    };
  },
  open: ({ policy, version, segmentBytes, retentionBytes, lag }, config, variant) => {
    const settings = {
      "log.cleanup.policy": String(policy),
      "transaction.version": Number(version),
      "log.segment.bytes": Number(segmentBytes),
      "log.retention.bytes": Number(retentionBytes),
      "log.cleaner.min.compaction.lag.ms": Number(lag),
      "log.roll.ms": 10_000,
      "log.retention.ms": 40_000,
      "log.cleaner.delete.retention.ms": 8_000,
      "log.cleaner.min.cleanable.ratio": 0,
      "producer.id.expiration.ms": 30_000,
    };
    return new LogModel(brokerConfig({ ...config, ...settings }), variant);
  },
  draw: (draws) => ({ on: draw(draws) }),
};
