/** Says which questions each setting that is not simulated can bear on. */
import { ASPECTS, type Aspect } from "../../requirement.ts";
import { anyOf } from "./patterns.ts";
import { settingOf } from "./spelling.ts";

/** What depends on how soon a cluster responds. */
export const TIMING: readonly Aspect[] = ["failed-send", "outage", "lag", "latency", "health"];
/** What depends on how an application processes records and commits their offsets. */
export const PROCESSING: readonly Aspect[] = ["skip", "reprocessed", "lag"];

interface Row {
  /** Matches a name in lowercase, with dots as its separators. */
  readonly names: RegExp;
  readonly bearsOn: readonly Aspect[];
  /** The values with which it bears on nothing: Kafka's default, and limits that no trial reaches. */
  readonly unless?: RegExp | undefined;
}

function row(names: string, bearsOn: readonly Aspect[], unless?: RegExp): Row {
  const alternatives = anyOf(names.replaceAll(".", "\\.")).source;
  return { names: new RegExp(`(^|\\.)(${alternatives})(\\.|$)`), bearsOn, unless };
}

const OFF = /^(false)?$/i;
const ON = /^true$/i;
const UNLIMITED = /^(-1|\d{18,})$/;

/** The first row that matches decides. A name may be any run of a setting's parts. */
const TABLE: readonly Row[] = [
  // Other ways to store and replicate records. Their further settings do nothing without these.
  row("remote.log.storage.system.enable remote.storage.enable", ASPECTS, OFF),
  row("confluent.tier.enable confluent.tier.feature placement.constraints", ASPECTS, OFF),
  row("zookeeper.metadata.migration.enable two.phase.commit.enable", ASPECTS, OFF),
  row("unstable", ASPECTS, OFF),
  row("inter.broker.protocol.version", ASPECTS, /^(2\.[7-9]|[3-9]\.)/),
  row("message.format.version", ASPECTS, /^(0\.11|[1-9]\.)/),
  row("per.topic", ASPECTS, /^$/),
  // Quotas and limits.
  row("quota.producer.default quota.consumer.default", TIMING, UNLIMITED),
  row("client.quota.callback.class cordoned.log.dirs", TIMING, /^$/),
  row("max.connections$ max.connections.per.ip$ max.connection.creation.rate", TIMING, /^\d{3,}$/),
  row("per.ip.overrides", TIMING, /^([^,]*:\s*\d{3,}\s*(,|$))*$/),
  // A broker closes the connection of a larger request, whoever sent it.
  row("socket.request.max.bytes", ASPECTS, /^\d{8,}$/),
  row("queued.max.request.bytes", TIMING, /^(-\d+|0|\d{8,})$/),
  row("queued.max.requests socket.listen.backlog.size", TIMING, /^\d{2,}$/),
  row("connections.max.idle.ms", TIMING, /^(-1|0|\d{5,})$/),
  // The model's clients have Java's buffers, so librdkafka's must be no smaller.
  row("socket.send.buffer.bytes socket.receive.buffer.bytes", TIMING, /^(-1|0|\d{6,})$/),
  row("receive.message.max.bytes", TIMING, /^\d{7,}$/),
  row("zookeeper.connection.timeout.ms", TIMING, /^\d{4,}$/),
  row("server.max.startup.time.ms", TIMING, /^\d{5,}$/),
  // A full index rolls the segment, which retention may then delete.
  row("log.index.size.max.bytes segment.index.bytes", ASPECTS, /^\d{5,}$/),
  row("^fetch.max.bytes", ["lag"], /^\d{7,}$/),
  row("timestamp.difference.max.ms", ["failed-send"], UNLIMITED),
  row("max.decompressed.message.bytes", ["failed-send"], /^\d{7,}$/),
  row("queue.buffering.max.messages", ["failed-send"], /^(0|\d{5,})$/),
  row("auto.join.enable", ["outage", "health"], OFF),
  row("replica.selector.class", ["lag", "skip"], /^$|LeaderSelector$/),
  // How an application sends, and how long its library waits.
  row(
    `^retry$ enforce.request.timeout queue.enqueue.timeout.ms refresh.leader.backoff.ms
    coordinator.query.interval.ms fetch.error.backoff.ms fetch.queue.backoff.ms backpressure`,
    TIMING,
  ),
  row("partitioner.class", ["reorder"], /^$|DefaultPartitioner$/),
  row("^partitioner$", ["reorder"], /^(consistent|murmur2|fnv1a)/),
  row("partitioner.ignore.keys", ["reorder"], OFF),
  row("transactional.id transaction.id.prefix", TIMING, /^$/),
  row("producer.type", ASPECTS, /^sync$/),
  row("wait.for.write.completion", ASPECTS, ON),
  row("enable.gapless.guarantee", TIMING, OFF),
  // How an application processes records.
  row("offsets.commit.required.acks", ["reprocessed"], /^-1$/),
  row("ack.mode", PROCESSING, /^(batch|record)$/i),
  row("concurrency partitions.consumed.concurrently", ["lag"], /^1$/),
  row("auto.commit$ each.batch.auto.resolve", PROCESSING, ON),
  row("processing.guarantee", PROCESSING, /^at_least_once$/),
  row(
    `ack.count ack.time listener.[a-z]+.acks auto.commit.threshold commit.strategy failure.strategy
    retry.topic
    ^replication.factor$ partition.assigners rebalance.backoff.ms rebalance.max.retries consumer.timeout.ms
    commit.interval.ms num.standby.replicas deadletterqueue enable.dlq offset.store.method
    offsets.storage dual.commit.enabled group.consumer.migration.policy group.consumer.assignors`,
    PROCESSING,
  ),
  // Addresses and identities.
  row(
    `listeners listener.name listener.names advertised host port bootstrap brokers broker.list dns
    address broker.id node.id client.id group.id consumer.id zookeeper.connect connector topic$
    broker.rack rack.id reserved.broker.max.id process.roles controller.quorum.voters application.id
    destination group$ binder$ default.binder definition function.bindings metadata.log.dir state.dir
    client.cnxn.socket cluster.check`,
    [],
  ),
  // Security.
  row(
    `ssl sasl security jaas auth authorizer acl super.users principal delegation password https
    authentication reauth reauthentication policy.class alter.config.policy config.providers`,
    [],
  ),
  // Encoding.
  row(
    `serializer deserializer serde schema schemas json specific compression compressed crcs
    content.type subject.name use.native use.latest.version downconversion api.version version.fallback`,
    [],
  ),
  // Monitoring.
  row(
    `metric metrics jmx telemetry statistics stats debug log.level log.queue log.thread log.creator
    log.connection.close cb health devservices observation interceptor interceptors confluent`,
    [],
  ),
  // Threads, buffers and housekeeping.
  row(
    `threads buffer socket index purgatory preallocate log.cleaner jitter delete.delay.ms queued
    queue.size quota.window log.cleanup.interval.mins metadata.log metadata.max.retention
    metadata.max.idle.ms max.request.partition.size.limit controller.performance group.coordinator
    add.partitions.to.txn partitioner
    sticky.partitioning batch.num.messages zookeeper.sync.time.ms
    zookeeper.metadata.migration replica.lag.max.messages exclude.internal.topics
    enable.auto.offset.store enable.partition.eof delivery.report topic.metadata
    builtin.features message.copy.max.bytes last.tiered.offset`,
    [],
  ),
  // Parts of Kafka and of frameworks that no scenario uses.
  row("share group.streams ^remote ^log.remote ^local ^log.local ^rsm ^rlmm", []),
  row("^spring.kafka.(admin|template|listener)", []),
];

/**
 * Returns the questions whose answer a setting can change, or null if it is not listed. Pass its value if
 * that is known.
 */
export function listedBearing(name: string, value?: unknown): readonly Aspect[] | null {
  const dotted = settingOf(name.replace(/([a-z])([A-Z])/g, "$1.$2"));
  const found = TABLE.find(({ names }) => names.test(dotted));
  if (found === undefined) return null;
  return value !== undefined && found.unless?.test(String(value).trim()) ? [] : found.bearsOn;
}

/** Like `listedBearing`. A setting that is not listed can change any answer. */
export function bearingOf(name: string, value?: unknown): readonly Aspect[] {
  return listedBearing(name, value) ?? ASPECTS;
}
