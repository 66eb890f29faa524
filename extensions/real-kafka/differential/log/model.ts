/** One of the model's logs in isolation, on its own disk. */
import { type BrokerConfig, isCompacted, topicConfig } from "../../../../src/model/kafka/config.ts";
import { LogCleaner } from "../../../../src/model/kafka/log/cleaner.ts";
import { loadLog, nothingCheckpointed } from "../../../../src/model/kafka/log/loader.ts";
import type { Log } from "../../../../src/model/kafka/log/log.ts";
import { applyRetention } from "../../../../src/model/kafka/log/retention.ts";
import type { LogSegment } from "../../../../src/model/kafka/log/segment.ts";
import {
  firstWithTimestamp,
  latestTimestamp,
} from "../../../../src/model/kafka/log/time-search.ts";
import type { VerificationGuard } from "../../../../src/model/kafka/log/verifications.ts";
import { kafkaDecisions } from "../../../../src/model/kafka/releases.ts";
import { markerBatch } from "../../../../src/model/protocol/transaction-marker.ts";
import type { ReplacedByVariant } from "../../../../src/model/variants/registry.ts";
import { ErrorCode } from "../../../../src/protocol/errors.ts";
import {
  isRemoved,
  lastOffset,
  newBatch,
  type RecordBatch,
  stampBatch,
} from "../../../../src/protocol/records.ts";
import { Disk, MILLISECOND, RandomStream } from "../../../../src/sim/index.ts";
import { formatError } from "../errors.ts";
import { ManualTime } from "../manual-time.ts";
import type { ModelSide } from "../subject.ts";
import type { Change, LogStep, Marker, Produce, Restart, Sequenced } from "./requests.ts";

/** The size of a marker in Kafka. The model's estimate would shift segment boundaries. */
const MARKER_BYTES = 78;

export class LogModel implements ModelSide<LogStep> {
  log: Log;
  leaderEpoch = 0;
  /** Batches that can be resent. */
  readonly sent: Produce[] = [];
  readonly #config: BrokerConfig;
  readonly #time = new ManualTime();
  readonly #guards = new Map<number, VerificationGuard | null>();
  #cleanedUpTo = 0;

  constructor(config: BrokerConfig, variant: ReplacedByVariant) {
    this.#config = config;
    this.#time.pass(10_000 * MILLISECOND);
    const topic = topicConfig(config, {});
    const identity = {
      ...{ brokerId: 0, topic: "t", partition: 0, topicId: "t", directory: "logs/t-0/" },
      context: this.#time.context(new RandomStream("log", ""), new Disk()),
      home: { root: "logs/", offline: false },
      topicConfigs: { get: () => topic, areRead: true },
      producerIdExpirationMs: config["producer.id.expiration.ms"],
      decisions: kafkaDecisions(config, variant).log,
    };
    this.log = loadLog(identity, nothingCheckpointed(), true);
  }

  /** Kafka takes an empty segment's age from the file system clock. */
  get isOpen(): boolean {
    return this.log.segments.some(
      (one) => one.length === 0 && one.baseOffset < this.log.logEndOffset,
    );
  }

  get nowMillis(): number {
    return this.#time.now / MILLISECOND;
  }

  get active(): LogSegment {
    return this.log.segments.at(-1) as LogSegment;
  }

  decide(step: LogStep): string {
    this.#time.pass((step.kind === "wait" ? step.ms : 100) * MILLISECOND);
    const { log } = this;
    switch (step.kind) {
      case "produce":
        this.sent.push(step);
        return this.#append(step, batchOf(step, this.nowMillis));
      case "marker":
        return this.#append(step, markerOf(step, this.nowMillis));
      case "verify": {
        const guard = this.#verify(step);
        if (typeof guard === "number") return formatError(guard);
        this.#guards.set(step.producer, guard);
        return "ok";
      }
      case "cleanUp":
        return this.#cleanUp();
      case "read":
        return this.#read(step.offset);
      case "endOfEpoch": {
        const end = log.epochs.endOffsetFor(step.epoch, log.logEndOffset);
        return end === null ? "none" : `${end.epoch} ends at ${end.endOffset}`;
      }
      case "offsetForTime": {
        const found = step.time < 0 ? latestTimestamp(log) : firstWithTimestamp(log, step.time);
        return found === null ? "none" : `${found.offset} at ${found.timestamp}`;
      }
      default:
        this.#change(step);
        this.#cleanedUpTo = Math.min(this.#cleanedUpTo, this.active.baseOffset);
        return "ok";
    }
  }

  #change(step: Change): void {
    const { log, leaderEpoch } = this;
    if (step.kind === "lead") log.epochs.assign(++this.leaderEpoch, log.logEndOffset);
    else if (step.kind === "follow") this.leaderEpoch++;
    else if (step.kind === "highWatermark") log.setHighWatermark(step.offset, false, leaderEpoch);
    else if (step.kind === "deleteRecords") log.advanceLogStart(step.offset, "retention");
    else if (step.kind === "truncate") log.truncateTo(step.offset, "highWatermark", leaderEpoch);
    else if (step.kind === "startAt") log.resetTo(step.offset, 0, leaderEpoch);
    else if (step.kind === "expire")
      log.producers.expire(this.nowMillis, log.identity.producerIdExpirationMs);
    else if (step.kind === "restart") this.#restart(step);
  }

  #verify({ producer, epoch, sequence }: Sequenced): VerificationGuard | number | null {
    const batch = { producerId: producer, producerEpoch: epoch, baseSequence: sequence };
    const transactionVersion = this.#config["transaction.version"];
    return this.log.producers.beginVerification(
      { ...batch, transactionVersion },
      this.nowMillis,
      this.log.identity.decisions,
    );
  }

  #guardOf(step: Produce | Marker): VerificationGuard | number | null {
    if (step.kind === "marker" || !step.transactional) return null;
    const kept = this.#guards.get(step.producer);
    this.#guards.delete(step.producer);
    return kept === undefined ? this.#verify(step) : kept;
  }

  #append(step: Produce | Marker, batch: RecordBatch): string {
    const { log, leaderEpoch } = this;
    if (step.fetched) {
      const stamped = stampBatch(batch, log.logEndOffset, leaderEpoch);
      log.appendAsFollower(stamped, leaderEpoch);
      return `${stamped.baseOffset}..${lastOffset(stamped)}`;
    }
    const guard = this.#guardOf(step);
    if (typeof guard === "number") return formatError(guard);
    const transactionVersion = this.#config["transaction.version"];
    const appender = {
      isCoordinator: batch.isControl,
      needsGuard: true,
      guard,
      transactionVersion,
    };
    const outcome = log.appendAsLeader(batch, leaderEpoch, appender);
    if (outcome.errorCode !== ErrorCode.NONE) return formatError(outcome.errorCode);
    return `${outcome.baseOffset}..${outcome.lastOffset}`;
  }

  #restart({ clean, start, recoveryPoint, highWatermark, loses }: Restart): void {
    const { log, active } = this;
    if (clean) log.producers.takeSnapshot(log.logEndOffset);
    if (loses !== undefined) active.file.truncate(active.indexAtOrAfter(loses));
    this.#guards.clear();
    const checkpointed = { highWatermark, recoveryPoint, logStartOffset: start, logStartHash: 0 };
    this.log = loadLog(log.identity, checkpointed, clean);
  }

  /** Runs one round of the cleaner, if enabled, and then retention. */
  #cleanUp(): string {
    const { log } = this;
    if (!isCompacted(log.config)) {
      applyRetention(log, this.nowMillis);
      return "ok";
    }
    // The cleaner checks once for dirty segments and once for retention.
    let looks = 2;
    let response = "ok";
    const cleaner = new LogCleaner(log.identity, this.#config, {
      eachLog: (visit) => {
        if (looks-- > 0) visit(log);
      },
      isLive: () => true,
      guard: (_, action) => {
        action();
        return true;
      },
      cleanedUpTo: () => this.#cleanedUpTo,
      noteCleaned: (_, offset) => {
        this.#cleanedUpTo = offset;
        response = `compacted to=${offset} batchesTo=${log.segments[0]?.nextOffset}`;
      },
    });
    this.#time.hurryNewest();
    cleaner.stop();
    return response;
  }

  #read(from: number): string {
    const { log } = this;
    const offsets: number[] = [];
    for (let at = from, before = -1; at > before; ) {
      before = at;
      for (const batch of log.serve(at, log.logEndOffset, 1 << 20, true) ?? []) {
        for (const i of batch.records.keys())
          if (!isRemoved(batch, i)) offsets.push(batch.baseOffset + i);
        at = lastOffset(batch) + 1;
      }
    }
    const aborted = log.producers.aborted.between(from, log.logEndOffset);
    return `records=${offsets} aborted=${aborted.map(({ firstOffset }) => firstOffset)}`;
  }

  state(): string {
    const { logStartOffset, lastStableOffset, highWatermark, logEndOffset, producers } = this.log;
    const segments = this.log.segments.map(({ baseOffset }) => baseOffset);
    const epochs = this.log.epochs.entries.map(
      ({ epoch, startOffset }) => `${epoch}@${startOffset}`,
    );
    let state = `log start=${logStartOffset} stable=${lastStableOffset} highWatermark=${highWatermark}`;
    state += ` end=${logEndOffset} segments=${segments} epochs=${epochs}`;
    for (const one of producers.active) {
      state += ` | p${one.producerId} epoch=${one.producerEpoch} sequence=${one.lastSequence}`;
      state += ` remembered=${producers.view(one.producerId)?.batches.length} time=${one.lastTimestamp}`;
      state += ` coordinator=${one.coordinatorEpoch} open=${one.currentTxnStartOffset}`;
    }
    return state;
  }
}

function batchOf(step: Produce, nowMillis: number): RecordBatch {
  const records = [...step.keys].map((letter, i) => {
    const key = letter.toLowerCase();
    return {
      timestamp: nowMillis - step.age + i,
      key,
      value: key === letter ? "v" : null,
      headers: [],
    };
  });
  const { producer: producerId, epoch: producerEpoch, sequence: baseSequence } = step;
  return newBatch({
    records,
    producerId,
    producerEpoch,
    baseSequence,
    isTransactional: step.transactional,
  });
}

function markerOf(
  { producer, epoch, commit, coordinator }: Marker,
  nowMillis: number,
): RecordBatch {
  const marker = {
    producerId: producer,
    producerEpoch: epoch,
    committed: commit,
    coordinatorEpoch: coordinator,
  };
  return { ...markerBatch(marker, nowMillis), sizeInBytes: MARKER_BYTES };
}
