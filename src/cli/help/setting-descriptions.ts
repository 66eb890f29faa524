/** Descriptions of Kafka's settings, for `trial explain`. The types ensure that none is missing. */
import type { AdminConfig, ConsumerConfig, ProducerConfig } from "../../model/clients/config.ts";
import type {
  BrokerConfigKey,
  ThrottledReplicasKey,
  TopicConfigKey,
} from "../../model/kafka/config.ts";

type ClientKey = keyof ProducerConfig | keyof ConsumerConfig | keyof AdminConfig;

const BROKERS = {
  "zookeeper.session.timeout.ms":
    "a broker's session expires after this long without contact with ZooKeeper, and its partitions get new leaders",
  "zookeeper.connection.timeout.ms":
    "a broker that starts exits if it cannot connect to ZooKeeper within this time; unless it is set, it equals the session timeout",
  "zookeeper.max.in.flight.requests":
    "the maximum number of requests that a controller has in flight to ZooKeeper",
  "controller.quorum.election.timeout.ms":
    "a candidate that does not win an election within this time starts a new one",
  "kraft.version": "version 1 lets you add and remove voters while the cluster is running",
  "controller.quorum.election.backoff.max.ms":
    "the maximum backoff before a controller starts another election",
  "controller.quorum.fetch.timeout.ms":
    "a controller that has not reached the quorum's leader for this long starts an election",
  "controller.quorum.request.timeout.ms": "the timeout for requests within the controller quorum",
  "controller.quorum.retry.backoff.ms": "the backoff before a quorum request is retried",
  "controller.quorum.append.linger.ms":
    "the active controller batches changes for this long before writing them",
  "metadata.max.idle.interval.ms":
    "an idle active controller writes a no-op record this often, to show that it is alive",
  "metadata.log.max.record.bytes.between.snapshots":
    "after this many bytes of changes a node writes a snapshot of the metadata",
  "metadata.log.max.snapshot.interval.ms": "a snapshot is written at least this often",
  "metadata.max.retention.bytes":
    "metadata covered by a snapshot is deleted once the log exceeds this size",
  "metadata.max.retention.ms": "metadata covered by a snapshot is deleted after this time",
  "broker.heartbeat.interval.ms": "how often a broker sends a heartbeat to the active controller",
  "broker.session.timeout.ms":
    "a broker is fenced after this long without a heartbeat, and its partitions get new leaders",
  "initial.broker.registration.timeout.ms":
    "a starting broker exits if it cannot register within this time",
  "unclean.leader.election.interval.ms":
    "how often the controller checks for leaderless partitions that allow an unclean election",
  "eligible.leader.replicas.enable":
    "replicas that leave an ISR below min.insync.replicas can still be elected, because they have every committed record (KIP-966)",
  "controller.socket.timeout.ms": "the timeout for requests between the controller and a broker",
  "controlled.shutdown.enable": "a broker hands over its partitions before it stops",
  "controlled.shutdown.max.retries": "how many times a broker attempts a controlled shutdown",
  "controlled.shutdown.retry.backoff.ms": "the backoff between controlled shutdown attempts",
  "auto.leader.rebalance.enable":
    "moves leadership back to each partition's preferred leader, which is its first replica",
  "leader.imbalance.check.interval.seconds":
    "how often the controller checks whether preferred leaders should be restored",
  "leader.imbalance.per.broker.percentage":
    "preferred leaders are restored when other brokers lead more than this percentage of a broker's partitions",
  "unclean.leader.election.enable":
    "lets an out-of-sync replica lead when no in-sync replica is left; the partition recovers sooner but may lose records",
  "default.replication.factor": "the replication factor of topics that do not specify one",
  "num.partitions": "the partition count of topics that do not specify one",
  "auto.create.topics.enable": "creates a topic automatically when a client requests its metadata",
  "delete.topic.enable": "topics can be deleted",
  "min.insync.replicas":
    "acks=all writes are rejected when fewer replicas are in sync. With the usual 2 of 3, one broker failure neither loses records nor blocks writes",
  "replica.lag.time.max.ms":
    "a follower that has not caught up with its leader for this long leaves the ISR",
  "replica.fetch.wait.max.ms":
    "how long a leader waits for new records before responding to a follower's fetch",
  "replica.fetch.min.bytes":
    "a leader responds to a follower's fetch as soon as this many bytes are available",
  "replica.fetch.max.bytes": "the maximum bytes per partition in a follower's fetch",
  "replica.fetch.response.max.bytes": "the maximum total bytes in a follower's fetch",
  "replica.fetch.backoff.ms": "how long a follower backs off after a fetch error",
  "replica.socket.timeout.ms": "the timeout for requests from a follower to its leader",
  "replica.socket.receive.buffer.bytes":
    "the socket buffer in which a follower receives its leader's responses; -1 leaves it to the operating system",
  "num.network.threads":
    "the threads among which a broker divides its connections; a read from a disk holds up those of its thread",
  "socket.send.buffer.bytes":
    "the socket buffer from which a broker sends its responses; -1 leaves it to the operating system",
  "socket.receive.buffer.bytes":
    "the socket buffer in which a broker receives requests; -1 leaves it to the operating system",
  "num.replica.fetchers": "the number of fetchers that a follower runs for each leader broker",
  "leader.replication.throttled.rate":
    "the bytes per second that a broker may send for its throttled replicas; a trial sets it dynamically, because Kafka ignores it in a file",
  "follower.replication.throttled.rate":
    "the bytes per second that a broker may receive for its throttled replicas; a trial sets it dynamically, because Kafka ignores it in a file",
  "replication.quota.window.num": "the number of windows over which a throttled rate is measured",
  "replication.quota.window.size.seconds":
    "the length of each window over which a throttled rate is measured",
  "replica.selector.class":
    "with org.apache.kafka.common.replica.RackAwareReplicaSelector, a leader sends each consumer to a replica in its client.rack",
  "max.incremental.fetch.session.cache.slots":
    "the number of fetch sessions that a broker caches; within a session, a fetch lists only the partitions that changed",
  "replica.high.watermark.checkpoint.interval.ms":
    "how often a broker checkpoints its high watermarks, which it loads after a restart",
  "log.dirs": "a comma-separated list of log directories, usually one per disk",
  "num.recovery.threads.per.data.dir":
    "the number of threads that load the logs of one log directory at startup, and close them at shutdown",
  "log.dir.failure.timeout.ms":
    "a broker shuts down if it cannot report a failed log directory to the controller within this time",
  "log.segment.bytes": "the maximum size of a log segment; retention deletes whole segments",
  "log.roll.ms": "a new log segment is started at least this often",
  "log.retention.ms": "records older than this are deleted, whether or not they have been read",
  "log.retention.bytes":
    "the oldest segments are deleted when a partition exceeds this size; -1 means no limit",
  "log.retention.check.interval.ms": "how often a broker looks for records to delete",
  "log.initial.task.delay.ms":
    "how long a broker waits after startup before running retention and other log tasks",
  "log.flush.interval.messages":
    "a log is flushed to disk after this many records; by default the operating system decides",
  "log.flush.interval.ms":
    "a log is flushed to disk after this time, provided that log.flush.scheduler.interval.ms is also set",
  "log.flush.scheduler.interval.ms":
    "how often a broker looks for logs to flush, which is also the default of log.flush.interval.ms",
  "log.flush.offset.checkpoint.interval.ms":
    "how often a broker checkpoints its recovery points; records after them are validated following a crash",
  "log.flush.start.offset.checkpoint.interval.ms":
    "how often a broker checkpoints its log start offsets",
  "log.cleanup.policy":
    "delete removes old records, and compact keeps the latest record for each key; the two can be combined",
  "log.cleaner.enable": "enables log compaction",
  "log.cleaner.backoff.ms": "how long the log cleaner sleeps when there is nothing to compact",
  "log.cleaner.min.cleanable.ratio":
    "a log is compacted once this fraction of it has not been compacted yet",
  "log.cleaner.delete.retention.ms":
    "how long a tombstone (a record that deletes its key) remains visible to consumers",
  "log.cleaner.min.compaction.lag.ms": "records younger than this are not compacted",
  "log.cleaner.max.compaction.lag.ms":
    "records older than this are compacted regardless of the cleanable ratio",
  "message.max.bytes": "the largest record batch that a broker accepts",
  "log.message.timestamp.type":
    "CreateTime uses the producer's timestamp, and LogAppendTime uses the leader's",
  "log.message.timestamp.before.max.ms":
    "records with a timestamp further in the past than this are rejected",
  "log.message.timestamp.after.max.ms":
    "records with a timestamp further in the future than this are rejected",
  "producer.id.expiration.ms":
    "a leader discards an idempotent producer's state after this long without a write",
  "producer.id.expiration.check.interval.ms": "how often a broker checks for expired producer IDs",
  "offsets.topic.num.partitions":
    "the number of partitions in __consumer_offsets, over which groups are distributed",
  "offsets.topic.replication.factor": "the replication factor of __consumer_offsets",
  "offsets.topic.segment.bytes": "the segment size of __consumer_offsets",
  "offsets.commit.timeout.ms": "how long an offset commit may wait for replication",
  "offsets.retention.minutes":
    "a group's offsets are deleted after it has been empty for this long; it then starts according to auto.offset.reset",
  "offsets.retention.check.interval.ms": "how often brokers check for expired offsets",
  "offset.metadata.max.bytes": "the maximum size of the metadata attached to an offset commit",
  "group.min.session.timeout.ms": "the shortest session.timeout.ms that a broker accepts",
  "group.max.session.timeout.ms": "the longest session.timeout.ms that a broker accepts",
  "group.initial.rebalance.delay.ms":
    "a new group waits this long for more members before its first assignment",
  "group.max.size": "the maximum number of members in a classic group",
  "group.version": "the feature level of groups. Level 1 enables group.protocol=consumer (KIP-848)",
  "group.consumer.session.timeout.ms":
    "with group.protocol=consumer, a member is removed after this long without a heartbeat",
  "group.consumer.min.session.timeout.ms": "the lower limit of group.consumer.session.timeout.ms",
  "group.consumer.max.session.timeout.ms": "the upper limit of group.consumer.session.timeout.ms",
  "group.consumer.heartbeat.interval.ms":
    "with group.protocol=consumer, how often a member sends a heartbeat and learns of its assignment",
  "group.consumer.min.heartbeat.interval.ms":
    "the lower limit of group.consumer.heartbeat.interval.ms",
  "group.consumer.max.heartbeat.interval.ms":
    "the upper limit of group.consumer.heartbeat.interval.ms",
  "group.consumer.max.size":
    "the maximum number of members in a group with group.protocol=consumer",
  "group.consumer.assignors": "the assignors that the coordinator offers. The first is the default",
  "group.consumer.assignment.interval.ms":
    "the shortest time between two target assignments of a group",
  "group.consumer.migration.policy":
    "the directions in which a running group can change between the classic and the consumer protocol",
  "group.consumer.regex.refresh.interval.ms":
    "how often the coordinator matches subscription patterns again",
  "transaction.state.log.num.partitions":
    "the number of partitions in __transaction_state, over which transactional IDs are distributed",
  "transaction.state.log.replication.factor": "the replication factor of __transaction_state",
  "transaction.state.log.min.isr": "the min.insync.replicas of __transaction_state",
  "transaction.state.log.segment.bytes": "the segment size of __transaction_state",
  "transaction.max.timeout.ms": "the longest transaction.timeout.ms that a broker accepts",
  "transaction.abort.timed.out.transaction.cleanup.interval.ms":
    "how often a coordinator checks for timed-out transactions and aborts them",
  "transactional.id.expiration.ms": "a transactional ID expires after being unused for this long",
  "transaction.remove.expired.transaction.cleanup.interval.ms":
    "how often a coordinator checks for expired transactional IDs",
  "transaction.version":
    "version 2 bumps the producer epoch after every transaction, so delayed requests cannot affect the next one (KIP-890)",
  "transaction.partition.verification.enable":
    "a leader verifies with the coordinator that a transaction is open before appending its first record",
} satisfies { readonly [K in Exclude<BrokerConfigKey, `feature.${string}` | ClientKey>]: string };

const TOPICS = {
  "segment.bytes": BROKERS["log.segment.bytes"],
  "segment.ms": BROKERS["log.roll.ms"],
  "retention.ms": BROKERS["log.retention.ms"],
  "retention.bytes": BROKERS["log.retention.bytes"],
  "flush.messages": BROKERS["log.flush.interval.messages"],
  "flush.ms": BROKERS["log.flush.interval.ms"],
  "leader.replication.throttled.replicas":
    "the replicas that are throttled as leaders, as pairs of a partition and a broker such as 0:1,0:2, or * for all",
  "follower.replication.throttled.replicas":
    "the replicas that are throttled as followers, as pairs of a partition and a broker such as 0:4, or * for all",
  "cleanup.policy": BROKERS["log.cleanup.policy"],
  "min.cleanable.dirty.ratio": BROKERS["log.cleaner.min.cleanable.ratio"],
  "delete.retention.ms": BROKERS["log.cleaner.delete.retention.ms"],
  "min.compaction.lag.ms": BROKERS["log.cleaner.min.compaction.lag.ms"],
  "max.compaction.lag.ms": BROKERS["log.cleaner.max.compaction.lag.ms"],
  "max.message.bytes": BROKERS["message.max.bytes"],
  "message.timestamp.type": BROKERS["log.message.timestamp.type"],
  "message.timestamp.before.max.ms": BROKERS["log.message.timestamp.before.max.ms"],
  "message.timestamp.after.max.ms": BROKERS["log.message.timestamp.after.max.ms"],
} satisfies {
  readonly [K in Exclude<TopicConfigKey, BrokerConfigKey> | ThrottledReplicasKey]: string;
};

const CLIENTS = {
  acks: "the acknowledgments that a producer waits for: all (every in-sync replica), 1 (the leader) or 0 (none)",
  "enable.idempotence":
    "gives batches sequence numbers, so that retries neither duplicate nor reorder records",
  retries: "how many times a request is retried; producers also stop at delivery.timeout.ms",
  "max.in.flight.requests.per.connection":
    "the maximum number of unacknowledged requests per connection. Without idempotence, more than 1 can reorder records",
  "batch.size": "a producer batches up to this many bytes per partition",
  "linger.ms":
    "how long a producer waits for more records before it sends a batch that is not full",
  "buffer.memory": "how many bytes a producer buffers before send() blocks",
  "send.buffer.bytes":
    "the socket buffer from which a client sends its requests; -1 leaves it to the operating system",
  "receive.buffer.bytes":
    "the socket buffer in which a client receives responses; -1 leaves it to the operating system",
  "max.request.size": "the largest request that a producer sends",
  "max.block.ms": "how long send() may block while waiting for buffer space or metadata",
  "delivery.timeout.ms":
    "a send fails if it is not acknowledged within this time, although the record may still be stored",
  "request.timeout.ms": "how long a client waits for a response before it retries or fails",
  "retry.backoff.ms": "the backoff before the first retry",
  "retry.backoff.max.ms": "the maximum backoff between retries",
  "reconnect.backoff.ms": "the backoff before the first reconnection attempt",
  "reconnect.backoff.max.ms": "the maximum backoff between reconnection attempts",
  "metadata.max.age.ms":
    "a client refreshes its metadata at least this often, which is how it discovers new partitions",
  "metadata.recovery.rebootstrap.trigger.ms":
    "with the rebootstrap strategy, a client that gets no metadata for this long returns to bootstrap.servers",
  "metadata.recovery.strategy":
    "with rebootstrap, a client that cannot reach any known broker returns to bootstrap.servers",
  "socket.connection.setup.timeout.ms": "the timeout for the first connection attempt",
  "socket.connection.setup.timeout.max.ms": "the maximum timeout for a connection attempt",
  "partitioner.ignore.keys": "ignores record keys when choosing a partition",
  "transactional.id":
    "identifies a producer across restarts; a new instance ends the old one's open transaction and fences it. Of the built-in clients, only transfers and streams have one",
  "transaction.timeout.ms": "a transaction that stays open for longer than this is aborted",
  "max.poll.records": "the maximum number of records that one poll() returns",
  "auto.offset.reset":
    "where a consumer starts when it has no valid offset: earliest reads everything, latest only new records, by_duration:PT1H the last hour (since 4.0), and none fails. A scenario's consumers use earliest unless you set it, and those of an audit use Kafka's default",
  "isolation.level":
    "read_committed hides records of aborted and open transactions; read_uncommitted returns everything",
  "fetch.min.bytes":
    "a broker responds to a consumer's fetch as soon as this many bytes are available",
  "fetch.max.wait.ms": "how long a broker waits for fetch.min.bytes to become available",
  "fetch.max.bytes": "the maximum total bytes in a consumer's fetch",
  "max.partition.fetch.bytes": "the maximum bytes per partition in a consumer's fetch",
  "default.api.timeout.ms": "the timeout for a client call, including all retries",
  "allow.auto.create.topics": "lets a consumer trigger automatic topic creation",
  "client.rack":
    "the rack from whose replica a consumer reads, if the brokers have a replica.selector.class",
  "group.id": "the consumer group, whose members share partitions and committed offsets",
  "group.instance.id":
    "makes the consumer a static member, which can restart within session.timeout.ms without a rebalance",
  "session.timeout.ms":
    "a member is removed after this long without a heartbeat, and its partitions are reassigned",
  "heartbeat.interval.ms": "how often a member sends a heartbeat to its coordinator",
  "max.poll.interval.ms": "a member that does not call poll() for this long leaves its group",
  "group.protocol":
    "with consumer (KIP-848, Kafka 4), the coordinator assigns partitions and moves each member separately",
  "group.remote.assignor": "with group.protocol=consumer, the assignor that the member asks for",
  "enable.auto.commit":
    "poll() commits offsets automatically. After a crash, some records are processed again",
  "auto.commit.interval.ms": "how often offsets are committed automatically",
  "partition.assignment.strategy":
    "the partition assignors that a member supports, in order of preference",
} satisfies { readonly [K in Exclude<ClientKey, `feature.${string}`>]: string };

export const SETTING_DESCRIPTIONS: { readonly [setting: string]: string } = {
  ...BROKERS,
  ...TOPICS,
  ...CLIENTS,
};
