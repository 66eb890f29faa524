/** Extras that concern a log's background work and what it accepts. */
import type { BrokerConfig, TopicConfig } from "../../model/kafka/config.ts";
import type { Extras, Host } from "./extra.ts";

/** By default, none of this work starts before a trial ends. */
export function startLogTasks(trial: Host): void {
  trial.setBrokers({
    "log.initial.task.delay.ms": 200,
    "log.retention.check.interval.ms": Math.ceil(trial.millis / 20),
    "log.cleaner.backoff.ms": Math.ceil(trial.millis / 20),
  });
}

/** A segment must hold the largest batch, so only a light load gets segments that roll by size. */
function smallSegments(trial: Host): Partial<TopicConfig> {
  const byTime = { "segment.ms": Math.ceil(trial.millis / trial.pick(8, 20)) };
  return trial.mayReshape
    ? trial.pick<Partial<TopicConfig>>(byTime, { "segment.bytes": 2_000 })
    : byTime;
}

export const LOGS: Extras = {
  retention: {
    oneIn: 6,
    isHarmless: true,
    description: "Retention by time or size, which overtakes followers and consumers",
    applies: ({ isOpenEnded }) => isOpenEnded,
    add(trial) {
      const limit = trial.pick<Partial<TopicConfig>>(
        { "retention.ms": Math.ceil(trial.millis / trial.pick(4, 16)) },
        { "retention.bytes": trial.pick(300, 2_500) },
      );
      startLogTasks(trial);
      trial.setTopic(smallSegments(trial));
      trial.setTopic(limit, trial.oneIn(2));
    },
  },
  compaction: {
    oneIn: 6,
    description: "A compacted topic, with any of the cleaner's limits",
    applies: ({ isOpenEnded, scenario: { producers, streams } }) =>
      isOpenEnded && streams === undefined && producers.every(({ keys }) => keys > 0),
    add(trial) {
      const limits = trial.some<TopicConfig>({
        "min.cleanable.dirty.ratio": [0.01, 0.9],
        "delete.retention.ms": [300, 2_000],
        "min.compaction.lag.ms": [500, 1_000],
        "max.compaction.lag.ms": [1_000, 3_000],
      });
      const policy = trial.pick("compact", "compact", "compact,delete");
      startLogTasks(trial);
      trial.setTopic(smallSegments(trial));
      trial.setTopic({ "cleanup.policy": policy, ...limits }, trial.oneIn(3));
      if (trial.oneIn(10)) trial.setBrokers({ "log.cleaner.enable": false });
    },
  },
  flushes: {
    oneIn: 6,
    isHarmless: true,
    description: "Flushes by time, and frequent checkpoints",
    applies: () => true,
    add(trial) {
      trial.setBrokers({
        "log.initial.task.delay.ms": 200,
        "log.flush.scheduler.interval.ms": 500,
        ...trial.some<BrokerConfig>({
          "log.flush.offset.checkpoint.interval.ms": [700],
          "log.flush.start.offset.checkpoint.interval.ms": [700],
        }),
      });
      trial.setTopic({ "flush.ms": trial.pick(300, 1_500) }, trial.oneIn(2));
    },
  },
  "log-directories": {
    oneIn: 8,
    description: "Two log directories on each broker, one of which may fail",
    applies: ({ isOpenEnded }) => isOpenEnded,
    add(trial) {
      trial.setBrokers({ "log.dirs": "data1,data2" });
      if (trial.config["log.dirs"] !== "data1,data2" || trial.oneIn(2)) return;
      const failure = { directory: trial.pick("data1", "data2"), for: trial.span(300, 3_000) };
      trial.fault(trial.sometime(), { "io-error": "any(brokers)", ...failure });
    },
  },
  timestamps: {
    oneIn: 8,
    description:
      "The brokers' timestamps, or limits that reject the records that a fault has delayed",
    applies: ({ isOpenEnded }) => isOpenEnded,
    add(trial) {
      const limits = {
        "message.timestamp.before.max.ms": trial.pick(500, 2_000),
        "message.timestamp.after.max.ms": trial.pick(100, 2_000),
      };
      const type = trial.sometimes(2, { "message.timestamp.type": "LogAppendTime" });
      trial.setTopic({ ...limits, ...type }, trial.oneIn(2));
    },
  },
  "message-limit": {
    oneIn: 5,
    description: "A limit on the size of batches, which the producers have to split",
    // Earlier producers retry a batch that is too large until it expires.
    applies: ({ isOpenEnded, hasTransactions, group, scenario: { producers } }) =>
      isOpenEnded &&
      !hasTransactions &&
      group === undefined &&
      producers.every(({ config, padding }) => config["feature.halvesBatches"] && padding === 0),
    add(trial) {
      trial.setTopic({ "max.message.bytes": trial.pick(150, 300) }, trial.oneIn(2));
    },
  },
  "producer-expiry": {
    oneIn: 10,
    description: "Brokers that soon forget an idle producer",
    applies: ({ isOpenEnded }) => isOpenEnded,
    add(trial) {
      trial.setBrokers({
        "producer.id.expiration.ms": trial.pick(1_000, 4_000),
        "producer.id.expiration.check.interval.ms": 500,
      });
    },
  },
};
