/**
 * Broker and topic configuration, with Kafka's keys and the defaults of 3.9.
 *
 * Times use the unit in the key. Kafka's 2^63 - 1 is `NO_LIMIT`. The `feature.*` keys are not
 * Kafka's: each switches one behavior that differs between releases.
 */

/** Stands for Long.MAX_VALUE. */
export const NO_LIMIT = Number.MAX_SAFE_INTEGER;

/** A broker reads these only from its dynamic settings, and never from its file. */
export const THROTTLED_RATES = {
  leader: "leader.replication.throttled.rate",
  follower: "follower.replication.throttled.rate",
} as const;

/** These topic settings have no counterpart on brokers. */
export const THROTTLED_REPLICAS = {
  leader: "leader.replication.throttled.replicas",
  follower: "follower.replication.throttled.replicas",
} as const;

export type ThrottleSide = keyof typeof THROTTLED_RATES;
export const THROTTLE_SIDES: readonly ThrottleSide[] = ["leader", "follower"];
export type ThrottledReplicasKey = (typeof THROTTLED_REPLICAS)[ThrottleSide];

export function isThrottledRate(key: string): boolean {
  return key === THROTTLED_RATES.leader || key === THROTTLED_RATES.follower;
}

export const REPLICA_SELECTOR = "replica.selector.class";
export const RACK_AWARE_SELECTOR = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

export const BROKER_DEFAULTS = {
  "zookeeper.session.timeout.ms": 18_000,
  /** Unless it is set, `brokerConfig` gives it the value of the session timeout. */
  "zookeeper.connection.timeout.ms": 18_000,
  "zookeeper.max.in.flight.requests": 10,
  /** KRaft only, like all `controller.quorum`, `metadata` and `broker.session` keys [KRA-7]. */
  "controller.quorum.election.timeout.ms": 1_000,
  /** A feature level set when formatting. Level 1 enables dynamic voters (KIP-853). */
  "kraft.version": 0,
  "controller.quorum.election.backoff.max.ms": 1_000,
  "controller.quorum.fetch.timeout.ms": 2_000,
  "controller.quorum.request.timeout.ms": 2_000,
  "controller.quorum.retry.backoff.ms": 20,
  "controller.quorum.append.linger.ms": 25,
  "metadata.max.idle.interval.ms": 500,
  "metadata.log.max.record.bytes.between.snapshots": 20_971_520,
  "metadata.log.max.snapshot.interval.ms": 3_600_000,
  "metadata.max.retention.bytes": 104_857_600,
  "metadata.max.retention.ms": 604_800_000,
  "broker.heartbeat.interval.ms": 2_000,
  "broker.session.timeout.ms": 9_000,
  "initial.broker.registration.timeout.ms": 60_000,
  "unclean.leader.election.interval.ms": 300_000,
  /** KIP-966: a replica that left the ISR below `min.insync.replicas` can still be elected [ELR-2]. */
  "eligible.leader.replicas.enable": false,
  "controller.socket.timeout.ms": 30_000,
  "request.timeout.ms": 30_000,
  "controlled.shutdown.enable": true,
  "controlled.shutdown.max.retries": 3,
  "controlled.shutdown.retry.backoff.ms": 5_000,
  "auto.leader.rebalance.enable": true,
  "leader.imbalance.check.interval.seconds": 300,
  "leader.imbalance.per.broker.percentage": 10,
  "unclean.leader.election.enable": false,
  "default.replication.factor": 1,
  "num.partitions": 1,
  "auto.create.topics.enable": true,
  "delete.topic.enable": true,
  "min.insync.replicas": 1,
  "replica.lag.time.max.ms": 30_000,
  "replica.fetch.wait.max.ms": 500,
  "replica.fetch.min.bytes": 1,
  "replica.fetch.max.bytes": 1_048_576,
  "replica.fetch.response.max.bytes": 10_485_760,
  "replica.fetch.backoff.ms": 1_000,
  "replica.socket.timeout.ms": 30_000,
  "replica.socket.receive.buffer.bytes": 65_536,
  "num.network.threads": 3,
  "socket.send.buffer.bytes": 102_400,
  "socket.receive.buffer.bytes": 102_400,
  "num.replica.fetchers": 1,
  "leader.replication.throttled.rate": NO_LIMIT,
  "follower.replication.throttled.rate": NO_LIMIT,
  "replication.quota.window.num": 11,
  "replication.quota.window.size.seconds": 1,
  "replica.selector.class": "",
  "max.incremental.fetch.session.cache.slots": 1_000,
  "replica.high.watermark.checkpoint.interval.ms": 5_000,
  /** Comma-separated names. Each directory fails independently. */
  "log.dirs": "logs",
  "num.recovery.threads.per.data.dir": 1,
  /**
   * KRaft: a broker exits if it cannot report a failed disk to the controller within this time
   * [BRK-14].
   */
  "log.dir.failure.timeout.ms": 30_000,
  "log.segment.bytes": 1_073_741_824,
  "log.roll.ms": 604_800_000,
  "log.retention.ms": 604_800_000,
  "log.retention.bytes": -1,
  "log.retention.check.interval.ms": 300_000,
  "log.initial.task.delay.ms": 30_000,
  "log.flush.interval.messages": NO_LIMIT,
  "log.flush.interval.ms": NO_LIMIT,
  /**
   * By default the flush task runs only once, so `flush.ms` alone has no effect (known weakness)
   * [LOG-27].
   */
  "log.flush.scheduler.interval.ms": NO_LIMIT,
  "log.flush.offset.checkpoint.interval.ms": 60_000,
  "log.flush.start.offset.checkpoint.interval.ms": 60_000,
  "log.cleanup.policy": "delete",
  "log.cleaner.enable": true,
  "log.cleaner.backoff.ms": 15_000,
  "log.cleaner.min.cleanable.ratio": 0.5,
  "log.cleaner.delete.retention.ms": 86_400_000,
  "log.cleaner.min.compaction.lag.ms": 0,
  "log.cleaner.max.compaction.lag.ms": NO_LIMIT,
  "message.max.bytes": 1_048_588,
  "log.message.timestamp.type": "CreateTime",
  "log.message.timestamp.before.max.ms": NO_LIMIT,
  "log.message.timestamp.after.max.ms": NO_LIMIT,
  "producer.id.expiration.ms": 86_400_000,
  "producer.id.expiration.check.interval.ms": 600_000,
  "offsets.topic.num.partitions": 50,
  "offsets.topic.replication.factor": 3,
  "offsets.topic.segment.bytes": 104_857_600,
  "offsets.commit.timeout.ms": 5_000,
  "offsets.retention.minutes": 10_080,
  "offsets.retention.check.interval.ms": 600_000,
  "offset.metadata.max.bytes": 4_096,
  "group.min.session.timeout.ms": 6_000,
  "group.max.session.timeout.ms": 1_800_000,
  "group.initial.rebalance.delay.ms": 3_000,
  "group.max.size": 2_147_483_647,
  /**
   * A feature level set when formatting. Level 1, the default since 4.0, enables
   * `group.protocol=consumer` (KIP-848), to which the `group.consumer` keys apply.
   */
  "group.version": 0,
  "group.consumer.session.timeout.ms": 45_000,
  "group.consumer.min.session.timeout.ms": 45_000,
  "group.consumer.max.session.timeout.ms": 60_000,
  "group.consumer.heartbeat.interval.ms": 5_000,
  "group.consumer.min.heartbeat.interval.ms": 5_000,
  "group.consumer.max.heartbeat.interval.ms": 15_000,
  "group.consumer.max.size": 2_147_483_647,
  /** The first is the default. */
  "group.consumer.assignors": "uniform,range",
  /** 1000 since 4.3 [CGP-12]. */
  "group.consumer.assignment.interval.ms": 0,
  "group.consumer.migration.policy": "bidirectional",
  "group.consumer.regex.refresh.interval.ms": 600_000,
  "transaction.state.log.num.partitions": 50,
  "transaction.state.log.replication.factor": 3,
  "transaction.state.log.min.isr": 2,
  "transaction.state.log.segment.bytes": 104_857_600,
  "transaction.max.timeout.ms": 900_000,
  "transaction.abort.timed.out.transaction.cleanup.interval.ms": 10_000,
  "transactional.id.expiration.ms": 604_800_000,
  "transaction.remove.expired.transaction.cleanup.interval.ms": 3_600_000,
  /**
   * A feature level set when formatting. With level 2, the default since 4.0, ending a transaction
   * bumps the producer epoch (KIP-890, part 2) [TV2-10].
   */
  "transaction.version": 0,
  /** Since 3.6 (KIP-890, part 1) [TXN-50]. */
  "transaction.partition.verification.enable": true,
  /** A follower truncates by leader epoch (`epoch`, since 0.11), or to its high watermark (`hw`). */
  "feature.truncation": "epoch",
  /** Since 2.7: a follower learns from a fetch response that its log has diverged. */
  "feature.truncationOnFetch": true,
  /** Since 2.7 (KIP-497): a leader asks the controller to change the ISR. */
  "feature.alterPartition": true,
  /** Since 3.7 (KAFKA-15583): the high watermark does not advance below `min.insync.replicas`. */
  "feature.hwGatedByMinIsr": true,
  /** Since 3.7: `min.insync.replicas` is capped at the number of replicas. */
  "feature.effectiveMinIsrCapped": true,
  /** Since 3.3 (KIP-841): a replica cannot join the ISR while its broker is down. */
  "feature.isrEligibilityByLiveness": true,
  /** A leader rejects a fetch from a broker that is not one of the partition's replicas. */
  "feature.nonAssignedFetchRejected": true,
  /** Since 3.6: a new leader rejects fetches until it has synced its leader epoch checkpoint. */
  "feature.rejectsFetchDuringSync": true,
  /** Since 3.6 (KIP-890): `transaction.partition.verification.enable` has an effect [TXN-50]. */
  "feature.verifiesTransactions": true,
  /** Since 3.7 (KIP-951): a broker that rejects a Produce or Fetch request names the current leader. */
  "feature.leaderHints": true,
  /** Since 3.8 (KAFKA-16452): a consumer's fetch beyond the high watermark gets its response at once. */
  "feature.fetchBeyondEndReturns": true,
  /** Since 3.8: a sample of a replication quota expires by its last transfer, and not by its start. */
  "feature.quotaKeepsOverlap": true,
  /** Since 3.7 (KAFKA-15046): an append that rolls a segment does not wait for the producer snapshot's sync. */
  "feature.snapshotSyncsLater": true,
  /** Since 3.8 (KAFKA-16541): loading a log does not wait for the sync of its leader epoch checkpoint. */
  "feature.epochsSyncLater": true,
  /** Since 3.2 (KAFKA-13603): a shutdown flushes each log's active segment, even if it has no new record. */
  "feature.flushesIdleLogs": true,
  /** Since 3.9.1 and 4.0.1 (KAFKA-18991): a fetch response from an older leader epoch is ignored [REP-91]. */
  "feature.fetchAnswersFenced": true,
  /**
   * In 3.9.2: a fenced producer's batch fails on its epoch, not on transaction verification
   * [PID-2].
   */
  "feature.oldEpochsFirst": true,
  /** Since 1.1 (KIP-227). When off, every fetch request is a full one [REP-67]. */
  "feature.fetchSessions": true,
  /** On since 4.0 (KIP-996): a voter that cannot win does not depose a healthy quorum leader. */
  "feature.preVote": false,
  /**
   * On since 4.0 (KAFKA-18106): a new incarnation is removed from its ISRs when it registers
   * [BRK-11].
   */
  "feature.registrationLeavesIsr": false,
  /**
   * On since 4.0: a broker session ends only by timeout, so a stopped broker must wait for it to
   * re-register.
   */
  "feature.sessionsEndByTime": false,
  /** Since 4.0 (KIP-848): the group coordinator applies records when it appends them [CRT-1]. */
  "feature.coordinatorRuntime": false,
  /** Since 4.0: the controller checks for expired sessions and missing leaders on a fixed schedule. */
  "feature.periodicTasks": false,
  /**
   * Since 4.1 (KAFKA-14145): parked metadata fetches complete when the high watermark advances
   * [MET-2].
   */
  "feature.tellsCommitted": false,
  /** Since 4.1: the producer epoch is checked before the transaction is verified [TV2-23]. */
  "feature.verifiesByEpoch": false,
  /** Except in 4.0.0 (KAFKA-19367): fencing a producer bumps its epoch only once [TV2-13]. */
  "feature.fenceBumpsOnce": true,
  /** Since 4.2 (KAFKA-19233): a member of a consumer group can always rejoin with epoch 0 [CGP-11]. */
  "feature.rejoinWithEpochZero": false,
  /** Except in 4.0 and 4.1 (KAFKA-19899): a member that drops its regular expression causes a rebalance. */
  "feature.droppedPatternRebalances": true,
  /** Since 4.3 (KIP-1251): a consumer group fences commits by partition [CGP-30]. */
  "feature.assignmentEpochs": false,
  /**
   * Since 4.3 (KAFKA-19975): a reassignment completes once the added replicas are in the ISR. It waits
   * for all target replicas only if it lowers the number of replicas [QCT-40].
   */
  "feature.reassignmentAwaitsAdded": false,
  /** Since 4.3: a coordinator writes no transaction marker to a partition without a leader [TXN-22]. */
  "feature.skipsLeaderlessMarkers": false,
  /** Since 4.3: BeginQuorumEpoch is not resent to voters that are fetching [KRA-15]. */
  "feature.announcesToSilent": false,
  /** Since 4.3: brokers try other voters only when a request to the quorum leader fails [KRA-22]. */
  "feature.observersKeepLeader": false,
  /** Since 4.4: a flush syncs a segment's index files, and closing the segment does not sync it again. */
  "feature.syncsIndexFiles": false,
  /**
   * Not in any release: a leader that missed an epoch resets its followers' log end offsets, like a
   * new leader [C-1h].
   */
  "feature.missedElectionsCount": false,
  /**
   * Not in any release: a leader ignores a partition state that it already has and keeps its ISR
   * proposal [MET-6].
   */
  "feature.knownStateIsNoNews": false,
  /** Not in any release: a metadata fetch returns one batch, as if each batch filled the fetch size. */
  "feature.fetchesOneMetadataBatch": false,
  /** Not in any release: a removed replica also leaves the ELR [K-31]. */
  "feature.onlyReplicasAreEligible": false,
} as const;

type Widen<T> = T extends number ? number : T extends boolean ? boolean : string;
export type BrokerConfig = {
  readonly [K in keyof typeof BROKER_DEFAULTS]: Widen<(typeof BROKER_DEFAULTS)[K]>;
};
export type BrokerConfigKey = keyof BrokerConfig;

/** Topic-level keys and the broker key that gives each its default. */
export const TOPIC_KEYS = {
  "min.insync.replicas": "min.insync.replicas",
  "unclean.leader.election.enable": "unclean.leader.election.enable",
  "segment.bytes": "log.segment.bytes",
  "segment.ms": "log.roll.ms",
  "retention.ms": "log.retention.ms",
  "retention.bytes": "log.retention.bytes",
  "flush.messages": "log.flush.interval.messages",
  "flush.ms": "log.flush.interval.ms",
  "cleanup.policy": "log.cleanup.policy",
  "min.cleanable.dirty.ratio": "log.cleaner.min.cleanable.ratio",
  "delete.retention.ms": "log.cleaner.delete.retention.ms",
  "min.compaction.lag.ms": "log.cleaner.min.compaction.lag.ms",
  "max.compaction.lag.ms": "log.cleaner.max.compaction.lag.ms",
  "max.message.bytes": "message.max.bytes",
  "message.timestamp.type": "log.message.timestamp.type",
  "message.timestamp.before.max.ms": "log.message.timestamp.before.max.ms",
  "message.timestamp.after.max.ms": "log.message.timestamp.after.max.ms",
} as const satisfies { readonly [key: string]: BrokerConfigKey };

/** Returns every simulated topic setting, with the default that it has on such a broker. */
export function topicDefaults(broker: { readonly [key: string]: unknown }): {
  readonly [key: string]: unknown;
} {
  return Object.fromEntries([
    ...Object.entries(TOPIC_KEYS).map(([key, brokerKey]) => [key, broker[brokerKey]]),
    ...Object.values(THROTTLED_REPLICAS).map((key) => [key, ""]),
  ]);
}

export type TopicConfigKey = keyof typeof TOPIC_KEYS;
export type TopicConfig = { readonly [K in TopicConfigKey]: BrokerConfig[(typeof TOPIC_KEYS)[K]] };
/** String overrides, as stored in `/config/topics/<t>`. */
export type TopicOverrides = { readonly [key: string]: string };

/** 3.9's defaults with `overrides` on top. */
export function brokerConfig(overrides: Partial<BrokerConfig> = {}): BrokerConfig {
  const config = { ...(BROKER_DEFAULTS as BrokerConfig), ...overrides };
  const connection = "zookeeper.connection.timeout.ms";
  return {
    ...config,
    [connection]: overrides[connection] ?? config["zookeeper.session.timeout.ms"],
  };
}

/** Parses a setting into the type of `like`. */
export function parseSetting(
  text: string,
  like: string | number | boolean,
): string | number | boolean {
  if (typeof like === "number") return Math.min(Number(text), NO_LIMIT);
  if (typeof like === "boolean") return text.trim().toLowerCase() === "true";
  return text.trim();
}

/** Kafka 3.6 split this setting in two. It applies to each of them that has no limit of its own. */
const TIMESTAMP_DIFFERENCE = "message.timestamp.difference.max.ms";
const TIMESTAMP_LIMITS = [
  "message.timestamp.before.max.ms",
  "message.timestamp.after.max.ms",
] as const;

/**
 * Applies a topic's overrides to the broker's defaults. Settings that the model does not use are
 * ignored.
 */
export function topicConfig(broker: BrokerConfig, overrides: TopicOverrides): TopicConfig {
  const config: { [key: string]: string | number | boolean } = {};
  for (const [key, brokerKey] of Object.entries(TOPIC_KEYS)) {
    const fallback = broker[brokerKey];
    const own = overrides[key];
    config[key] = own === undefined ? fallback : parseSetting(own, fallback);
  }
  const difference = overrides[TIMESTAMP_DIFFERENCE];
  if (difference !== undefined) {
    for (const key of TIMESTAMP_LIMITS) {
      if (config[key] === NO_LIMIT) config[key] = parseSetting(difference, NO_LIMIT);
    }
  }
  return config as TopicConfig;
}

/** True if the topic is compacted. It may have retention as well [LOG-42]. */
export function isCompacted(config: TopicConfig): boolean {
  const policy = config["cleanup.policy"];
  return policy !== "delete" && policy.includes("compact");
}

/** True if a leader verifies a transaction with its coordinator before it appends the first record. */
export function verifiesTransactions(config: BrokerConfig): boolean {
  return (
    config["feature.verifiesTransactions"] && config["transaction.partition.verification.enable"]
  );
}
