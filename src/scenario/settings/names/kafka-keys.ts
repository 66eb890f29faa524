/**
 * Valid Kafka settings that are not simulated. Listing them distinguishes a real cluster's
 * configuration from typos. The lists cover Kafka 3.9 to 4.4, some older names, and tools that are
 * often configured alongside it (authorizers, schema registries, Spring).
 */

const words = (text: string): readonly string[] => text.trim().split(/\s+/);

/** Any setting with one of these prefixes has no effect in the simulation. */
export const FAMILIES: readonly string[] = words(`
  alter. basic.auth. compression. confluent. connections. controller.performance. controller.quorum.
  delegation.token. errors.deadletterqueue. group.consumer. group.share. group.streams. internal.
  json. listener.name. local. log.local. log.remote. max.connection metadata.log. metrics.
  partitioner. password.encoder. quota. remote. replication.quota. sasl. schema.registry. security.
  share. socket. specific. spring. ssl. telemetry. unstable. zookeeper.ssl.
`);

/** Settings of librdkafka, which clients in C, Go, Python, .NET and Node wrap. */
const OF_LIBRDKAFKA = `
  api.version.fallback.ms api.version.request api.version.request.timeout.ms background_event_cb
  batch.num.messages broker.address.family broker.address.ttl broker.version.fallback
  builtin.features closesocket_cb connect_cb consume.callback.max.messages consume_cb
  coordinator.query.interval.ms debug default_topic_conf delivery.report.only.error dr_cb dr_msg_cb
  enable.gapless.guarantee enable.auto.offset.store enable.partition.eof enable.random.seed
  enable.ssl.certificate.verification enabled_events error_cb fetch.error.backoff.ms
  fetch.queue.backoff.ms group.protocol.type https.ca.location interceptors log.connection.close
  log.queue log.thread.name log_cb log_level message.copy.max.bytes metadata.broker.list
  msg_order_cmp oauthbearer_token_refresh_cb offset.store.method offset.store.path
  offset.store.sync.interval.ms offset_commit_cb opaque open_cb partitioner partitioner_cb
  plugin.library.paths produce.offset.report queue.buffering.backpressure.threshold
  queue.buffering.max.messages queued.max.messages.kbytes queued.min.messages queuing.strategy
  rebalance_cb receive.message.max.bytes reconnect.backoff.jitter.ms resolve_cb socket_cb
  statistics.interval.ms stats_cb sticky.partitioning.linger.ms throttle_cb topic.blacklist
  topic.metadata.propagation.max.ms topic.metadata.refresh.fast.cnt
  topic.metadata.refresh.fast.interval.ms topic.metadata.refresh.sparse
`;

/** Names that identify a file as librdkafka's. */
export const LIBRDKAFKA_ONLY: readonly string[] = words(`
  ${OF_LIBRDKAFKA} compression.codec fetch.wait.max.ms message.send.max.retries message.timeout.ms
  queue.buffering.max.kbytes queue.buffering.max.ms request.required.acks socket.keepalive.enable
  sasl.mechanisms sasl.password sasl.username ssl.ca.location ssl.certificate.location ssl.key.location
`);

/** Settings of Kafka's clients before 0.9. */
const OF_FORMER_CLIENTS = `
  compressed.topics consumer.id consumer.timeout.ms dual.commit.enabled key.serializer.class
  offsets.storage producer.type queue.enqueue.timeout.ms queued.max.message.chunks
  rebalance.backoff.ms rebalance.max.retries refresh.leader.backoff.ms serializer.class
  zookeeper.connect zookeeper.connection.timeout.ms zookeeper.session.timeout.ms
  zookeeper.sync.time.ms
`;

/** Settings of Kafka Streams, whose files also configure its clients. */
const OF_STREAMS = `
  application.id commit.interval.ms num.standby.replicas processing.guarantee replication.factor
`;

/** kafkajs options that have no Kafka equivalent. */
const OF_KAFKAJS = `
  authenticationTimeout autoCommit autoCommitThreshold brokers createPartitioner
  eachBatchAutoResolve enforceRequestTimeout logCreator logLevel partitionAssigners
  partitionsConsumedConcurrently rackId reauthenticationThreshold retry sasl ssl
`;

/** Names that identify a file as kafkajs's. */
export const KAFKAJS_ONLY: readonly string[] = words(`
  allowAutoTopicCreation eachBatchAutoResolve enforceRequestTimeout fromBeginning initialRetryTime
  maxBytesPerPartition maxInFlightRequests maxRetryTime maxWaitTimeInMs partitionsConsumedConcurrently
`);

export const WITHOUT_EFFECT = {
  broker: words(`
    add.partitions.to.txn.retry.backoff.max.ms add.partitions.to.txn.retry.backoff.ms
    advertised.host.name advertised.listeners advertised.port allow.everyone.if.no.acl.found
    authorizer.class.name auto.include.jmx.reporter background.threads broker.id
    broker.id.generation.enable broker.rack client.quota.callback.class config.providers
    connection.failed.authentication.delay.ms control.plane.listener.name controller.listener.names
    controller.quorum.voters controller.quota.window.num controller.quota.window.size.seconds
    cordoned.log.dirs create.topic.policy.class.name
    delete.records.purgatory.purge.interval.requests early.start.listeners fetch.max.bytes
    fetch.purgatory.purge.interval.requests follower.fetch.last.tiered.offset.enable
    group.coordinator.append.linger.ms group.coordinator.background.threads
    group.coordinator.cached.buffer.max.bytes group.coordinator.new.enable
    group.coordinator.rebalance.protocols group.coordinator.threads host.name
    inter.broker.listener.name inter.broker.protocol.version kafka.metrics.polling.interval.secs
    kafka.metrics.reporters listener.security.protocol.map listeners log.cleaner.dedupe.buffer.size
    log.cleaner.io.buffer.load.factor log.cleaner.io.buffer.size log.cleaner.io.max.bytes.per.second
    log.cleaner.threads log.index.interval.bytes log.index.size.max.bytes
    log.message.downconversion.enable log.message.format.version
    log.message.timestamp.difference.max.ms log.preallocate log.roll.jitter.hours log.roll.jitter.ms
    controller.message.queue.size log.cleanup.interval.mins log.flush.intervals.ms.per.topic
    log.retention.bytes.per.topic log.retention.hours.per.topic log.roll.hours.per.topic
    log.segment.bytes.per.topic log.segment.delete.delay.ms max.decompressed.message.bytes
    max.request.partition.size.limit
    metadata.max.retention.bytes metadata.max.retention.ms metric.reporters node.id num.io.threads
    num.replica.alter.log.dirs.threads
    offsets.commit.required.acks offsets.load.buffer.size offsets.topic.compression.codec port
    principal.builder.class process.roles producer.purgatory.purge.interval.requests
    queued.max.request.bytes queued.max.requests replica.lag.max.messages
    reserved.broker.max.id server.max.startup.time.ms
    super.users transaction.state.log.load.buffer.size transaction.two.phase.commit.enable
    zookeeper.clientCnxnSocket zookeeper.connect
    zookeeper.metadata.migration.enable zookeeper.metadata.migration.min.batch.size
    zookeeper.set.acl zookeeper.sync.time.ms
  `),
  topic: words(`
    file.delete.delay.ms index.interval.bytes
    max.decompressed.message.bytes
    message.downconversion.enable message.format.version message.timestamp.difference.max.ms
    preallocate segment.index.bytes segment.jitter.ms
  `),
  client: words(`
    auto.commit.interval.ms auto.include.jmx.reporter auto.register.schemas bootstrap.controllers
    bootstrap.resolve.timeout.ms bootstrap.servers buffer.memory.allocation.strategy check.crcs
    client.dns.lookup client.id client.rack config.providers enable.auto.commit enable.metrics.push
    exclude.internal.topics group.id group.instance.id group.protocol group.remote.assignor
    heartbeat.interval.ms interceptor.classes key.deserializer key.serializer
    key.subject.name.strategy max.poll.interval.ms metadata.cluster.check.enable
    metadata.max.idle.ms metric.reporters
    partition.assignment.strategy session.timeout.ms
    transaction.id.prefix transaction.timeout.ms transaction.two.phase.commit.enable
    transactional.id use.latest.version value.deserializer value.serializer
    value.subject.name.strategy ${OF_FORMER_CLIENTS} ${OF_LIBRDKAFKA} ${OF_KAFKAJS} ${OF_STREAMS}
  `),
} as const;
