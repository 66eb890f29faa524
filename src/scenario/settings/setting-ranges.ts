/**
 * Valid ranges of numeric settings. They follow Kafka 3.9's validators, which are documented as
 * "Valid Values" (kafka.apache.org/39/documentation.html#configuration), and the broker's startup
 * checks.
 *
 * Kafka does not validate the settings marked "unchecked". Their minimum here is the lowest value
 * that makes sense, which excludes negative timeouts, for example. A topic setting has the range of
 * the broker setting that provides its default.
 */
import type { ConsumerConfig, ProducerConfig } from "../../model/clients/config.ts";
import { type BrokerConfig, NO_LIMIT, TOPIC_KEYS } from "../../model/kafka/config.ts";
import type { ZooKeeperConfig } from "../../model/zookeeper/config.ts";

export interface Range {
  readonly whole: boolean;
  readonly least: number;
  readonly most: number;
}

type Ranges<Config> = {
  readonly [K in keyof Config as Config[K] extends number ? K : never]: Range;
};

const INT_MAX = 2_147_483_647;

const int = (least: number): Range => ({ whole: true, least, most: INT_MAX });
const long = (least: number): Range => ({ whole: true, least, most: NO_LIMIT });
const ratio: Range = { whole: false, least: 0, most: 1 };

export const BROKER_RANGES: Ranges<BrokerConfig> = {
  "zookeeper.session.timeout.ms": int(1), // unchecked
  "zookeeper.connection.timeout.ms": int(1), // unchecked
  "zookeeper.max.in.flight.requests": int(1),
  "controller.quorum.election.timeout.ms": int(1), // unchecked
  "kraft.version": { whole: true, least: 0, most: 1 },
  "transaction.version": { whole: true, least: 0, most: 2 },
  "controller.quorum.election.backoff.max.ms": int(0), // unchecked
  "controller.quorum.fetch.timeout.ms": int(1), // unchecked
  "controller.quorum.request.timeout.ms": int(1), // unchecked
  "controller.quorum.retry.backoff.ms": int(0), // unchecked
  "controller.quorum.append.linger.ms": int(0), // unchecked
  "metadata.max.idle.interval.ms": int(0),
  "metadata.log.max.record.bytes.between.snapshots": long(1),
  "metadata.log.max.snapshot.interval.ms": long(0),
  "metadata.max.retention.bytes": long(-1), // Kafka treats any negative number as no limit
  "metadata.max.retention.ms": long(-1), // Kafka treats any negative number as no limit
  "broker.heartbeat.interval.ms": int(1), // unchecked
  "broker.session.timeout.ms": int(1), // unchecked
  "log.dir.failure.timeout.ms": long(1),
  "initial.broker.registration.timeout.ms": int(1), // unchecked
  "unclean.leader.election.interval.ms": long(1),
  "controller.socket.timeout.ms": int(1), // unchecked
  "request.timeout.ms": int(1), // unchecked
  "controlled.shutdown.max.retries": int(0), // unchecked
  "controlled.shutdown.retry.backoff.ms": long(0), // unchecked
  "leader.imbalance.check.interval.seconds": long(1),
  "leader.imbalance.per.broker.percentage": int(0), // unchecked
  "default.replication.factor": int(1), // unchecked
  "num.partitions": int(1),
  "min.insync.replicas": int(1),
  "replica.lag.time.max.ms": long(1), // unchecked
  "replica.fetch.wait.max.ms": int(0), // unchecked
  "replica.fetch.min.bytes": int(0), // unchecked
  "replica.fetch.max.bytes": int(0),
  "replica.fetch.response.max.bytes": int(0),
  "replica.fetch.backoff.ms": int(0),
  "replica.socket.timeout.ms": int(1), // unchecked
  "replica.socket.receive.buffer.bytes": int(-1), // unchecked
  "num.network.threads": int(1),
  "socket.send.buffer.bytes": int(-1), // unchecked
  "socket.receive.buffer.bytes": int(-1), // unchecked
  "num.recovery.threads.per.data.dir": int(1),
  "num.replica.fetchers": int(1), // checked only on a dynamic update
  "leader.replication.throttled.rate": long(1), // Kafka also accepts 0
  "follower.replication.throttled.rate": long(1), // Kafka also accepts 0
  "replication.quota.window.num": int(1),
  "replication.quota.window.size.seconds": int(1),
  "max.incremental.fetch.session.cache.slots": int(0),
  "replica.high.watermark.checkpoint.interval.ms": long(1), // unchecked
  "log.segment.bytes": int(14),
  "log.roll.ms": long(1),
  "log.retention.ms": long(-1), // Kafka treats any negative number as no limit
  "log.retention.bytes": long(-1), // Kafka treats any negative number as no limit
  "log.retention.check.interval.ms": long(1),
  "log.initial.task.delay.ms": long(0),
  "log.flush.interval.messages": long(1),
  "log.flush.interval.ms": long(0),
  "log.flush.scheduler.interval.ms": long(1), // unchecked
  "log.flush.offset.checkpoint.interval.ms": int(0),
  "log.flush.start.offset.checkpoint.interval.ms": int(0),
  "log.cleaner.backoff.ms": long(0),
  "log.cleaner.min.cleanable.ratio": ratio,
  "log.cleaner.delete.retention.ms": long(0),
  "log.cleaner.min.compaction.lag.ms": long(0),
  "log.cleaner.max.compaction.lag.ms": long(1),
  "message.max.bytes": int(0),
  "log.message.timestamp.before.max.ms": long(0),
  "log.message.timestamp.after.max.ms": long(0),
  "producer.id.expiration.ms": int(1),
  "producer.id.expiration.check.interval.ms": int(1),
  "offsets.topic.num.partitions": int(1),
  "offsets.topic.replication.factor": int(1),
  "offsets.topic.segment.bytes": int(14), // Kafka accepts 1, but then cannot create the topic
  "offsets.commit.timeout.ms": int(1),
  "offsets.retention.minutes": int(1),
  "offsets.retention.check.interval.ms": long(1),
  "offset.metadata.max.bytes": int(0), // unchecked
  "group.min.session.timeout.ms": int(1), // unchecked
  "group.max.session.timeout.ms": int(1), // unchecked
  "group.initial.rebalance.delay.ms": int(0), // unchecked
  "group.max.size": int(1),
  "group.version": { whole: true, least: 0, most: 1 },
  "group.consumer.session.timeout.ms": int(1),
  "group.consumer.min.session.timeout.ms": int(1),
  "group.consumer.max.session.timeout.ms": int(1),
  "group.consumer.heartbeat.interval.ms": int(1),
  "group.consumer.min.heartbeat.interval.ms": int(1),
  "group.consumer.max.heartbeat.interval.ms": int(1),
  "group.consumer.max.size": int(1),
  "group.consumer.assignment.interval.ms": int(0),
  "group.consumer.regex.refresh.interval.ms": int(10_000),
  "transaction.state.log.num.partitions": int(1),
  "transaction.state.log.replication.factor": int(1),
  "transaction.state.log.min.isr": int(1),
  "transaction.state.log.segment.bytes": int(14), // Kafka accepts 1, but then cannot create the topic
  "transaction.max.timeout.ms": int(1),
  "transaction.abort.timed.out.transaction.cleanup.interval.ms": int(1),
  "transactional.id.expiration.ms": int(1),
  "transaction.remove.expired.transaction.cleanup.interval.ms": int(1),
};

export const TOPIC_RANGES: { readonly [key: string]: Range | undefined } = Object.fromEntries(
  Object.entries(TOPIC_KEYS).map(([key, brokerKey]) => [
    key,
    (BROKER_RANGES as { readonly [key: string]: Range | undefined })[brokerKey],
  ]),
);

/** Settings that producers and consumers share have the same range. */
export const CLIENT_RANGES: Ranges<ProducerConfig & ConsumerConfig> = {
  retries: int(0),
  "max.in.flight.requests.per.connection": int(1),
  "batch.size": int(0),
  "linger.ms": long(0),
  "buffer.memory": long(0),
  "max.request.size": int(0),
  "send.buffer.bytes": int(-1),
  "receive.buffer.bytes": int(-1),
  "max.block.ms": long(0),
  "delivery.timeout.ms": int(0),
  "transaction.timeout.ms": int(1),
  "max.poll.records": int(1),
  "fetch.min.bytes": int(0),
  "fetch.max.wait.ms": int(0),
  "fetch.max.bytes": int(0),
  "max.partition.fetch.bytes": int(0),
  "default.api.timeout.ms": int(0),
  "request.timeout.ms": int(0),
  "retry.backoff.ms": long(0),
  "retry.backoff.max.ms": long(0),
  "reconnect.backoff.ms": long(0),
  "reconnect.backoff.max.ms": long(0),
  "metadata.max.age.ms": long(0),
  "metadata.recovery.rebootstrap.trigger.ms": long(0),
  "socket.connection.setup.timeout.ms": long(1), // unchecked
  "socket.connection.setup.timeout.max.ms": long(1), // unchecked
  "session.timeout.ms": int(1), // checked only by the coordinator
  "heartbeat.interval.ms": int(1), // unchecked
  "max.poll.interval.ms": int(1),
  "auto.commit.interval.ms": int(0),
};

/** ZooKeeper treats 0 as unset, and raises counts that are below these minimums. */
export const ZOOKEEPER_RANGES: Ranges<ZooKeeperConfig> = {
  tickTime: int(1),
  initLimit: int(1),
  syncLimit: int(1),
  minSessionTimeoutTicks: int(1),
  maxSessionTimeoutTicks: int(1),
  snapCount: int(2),
  commitLogCount: int(500),
  electionFinalizeWaitMs: int(1),
  electionNotificationTimeoutMs: int(1),
  electionNotificationTimeoutMaxMs: int(1),
  electionConnectTimeoutMs: int(1),
};
