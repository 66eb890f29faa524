/** What Kafka's settings do, as `trial explain` tells it. The types hold it complete. */
import type { AdminConfig, ConsumerConfig, ProducerConfig } from "../model/clients/config.ts";
import type { BrokerConfigKey, TopicConfigKey } from "../model/kafka/config.ts";

type ClientKey = keyof ProducerConfig | keyof ConsumerConfig | keyof AdminConfig;

const BROKERS = {
  "zookeeper.session.timeout.ms":
    "a broker that ZooKeeper has not heard from for this long loses its session: its partitions get other leaders",
  "zookeeper.max.in.flight.requests": "requests that a controller has open at ZooKeeper at once",
  "controller.quorum.election.timeout.ms":
    "a controller that stands for election and does not win within this time tries again",
  "kraft.version": "with 1 controllers can be given a vote, or lose it, while the cluster runs",
  "controller.quorum.election.backoff.max.ms":
    "the longest wait before a controller stands for election again",
  "controller.quorum.fetch.timeout.ms":
    "a controller that has not reached the quorum's leader for this long starts an election",
  "controller.quorum.request.timeout.ms": "how long a request within the quorum may take",
  "controller.quorum.retry.backoff.ms": "the wait before such a request is repeated",
  "controller.quorum.append.linger.ms":
    "the active controller collects changes for this long before it writes them",
  "metadata.max.idle.interval.ms":
    "the active controller writes something at least this often, so that others see it alive",
  "metadata.log.max.record.bytes.between.snapshots":
    "after this many bytes of changes a node writes a snapshot of the metadata",
  "metadata.log.max.snapshot.interval.ms": "a snapshot is written at least this often",
  "metadata.max.retention.bytes": "older metadata is deleted above this size, if a snapshot has it",
  "metadata.max.retention.ms": "older metadata is deleted after this time, if a snapshot has it",
  "broker.heartbeat.interval.ms": "how often a broker tells the active controller that it lives",
  "broker.session.timeout.ms":
    "a broker that the controller has not heard from for this long is fenced: its partitions get other leaders",
  "initial.broker.registration.timeout.ms":
    "a broker that no controller has registered by then gives up",
  "unclean.leader.election.interval.ms":
    "how often the controller looks for partitions that an unclean election could help",
  "eligible.leader.replicas.enable":
    "replicas that left the ISR below min.insync.replicas may still be elected, since they have all that is committed (KIP-966)",
  "controller.socket.timeout.ms": "how long a request of the controller to a broker may take",
  "controlled.shutdown.enable": "a broker hands over its partitions before it stops",
  "controlled.shutdown.max.retries": "how often it tries to",
  "controlled.shutdown.retry.backoff.ms": "the wait between these attempts",
  "auto.leader.rebalance.enable":
    "leadership goes back to the preferred leaders, the first replicas of their partitions",
  "leader.imbalance.check.interval.seconds": "how often the controller looks for that",
  "leader.imbalance.per.broker.percentage":
    "it does so if more than this share of a broker's partitions is led by others",
  "unclean.leader.election.enable":
    "if no replica in sync is left, another one may lead: the partition is back sooner, and may have lost records",
  "default.replication.factor": "copies of each partition, for topics that do not say",
  "num.partitions": "partitions of topics that do not say",
  "auto.create.topics.enable": "a topic is created when somebody asks for it",
  "delete.topic.enable": "topics can be deleted",
  "min.insync.replicas":
    "with fewer replicas in sync, writes with acks=all are refused. 2 of 3 is usual: no single broker can lose a record, or stop the writes",
  "replica.lag.time.max.ms":
    "a follower that has not caught up with its leader for this long leaves the ISR",
  "replica.fetch.wait.max.ms":
    "how long a leader waits for new records before it answers a follower",
  "replica.fetch.min.bytes": "it answers at once when it has this much",
  "replica.fetch.max.bytes": "what a follower fetches of one partition at once",
  "replica.fetch.response.max.bytes": "what a follower fetches of all partitions at once",
  "replica.fetch.backoff.ms": "the wait of a follower after an error",
  "replica.socket.timeout.ms": "how long a request of a follower to its leader may take",
  "num.replica.fetchers": "connections over which a follower copies from each leader",
  "max.incremental.fetch.session.cache.slots":
    "fetchers that a broker remembers, so that they name only what has changed",
  "replica.high.watermark.checkpoint.interval.ms":
    "how often a broker writes down its high watermarks, which it starts from after a restart",
  "log.dirs": "the folders of the logs, separated by commas; usually one for each disk",
  "log.dir.failure.timeout.ms":
    "a broker ends if it can tell no controller of a failed disk for this long",
  "log.segment.bytes": "size of the files that a log consists of; whole files are deleted",
  "log.roll.ms": "a new file is begun at least this often",
  "log.retention.ms": "records are deleted when they are older than this, read or not",
  "log.retention.bytes": "the oldest records of a partition are deleted above this size; -1: never",
  "log.retention.check.interval.ms": "how often a broker looks for records to delete",
  "log.initial.task.delay.ms": "after its start a broker waits this long before it does so",
  "log.flush.interval.messages":
    "a log is flushed to disk after this many records; by default the operating system decides",
  "log.flush.interval.ms":
    "a log is flushed to disk after this time, if log.flush.scheduler.interval.ms is set, too",
  "log.flush.scheduler.interval.ms": "how often a broker looks for logs to flush",
  "log.flush.offset.checkpoint.interval.ms":
    "how often a broker writes down what is flushed; the rest is checked after a crash",
  "log.flush.start.offset.checkpoint.interval.ms":
    "how often a broker writes down where its logs start",
  "log.cleanup.policy":
    "delete: old records go; compact: of each key the last record stays; or both",
  "log.cleaner.enable": "compaction runs",
  "log.cleaner.backoff.ms": "the wait of the cleaner when it has nothing to do",
  "log.cleaner.min.cleanable.ratio": "a log is compacted when this share of it is new",
  "log.cleaner.delete.retention.ms":
    "how long a tombstone, which deletes its key, stays for readers to see",
  "log.cleaner.min.compaction.lag.ms": "younger records are not compacted",
  "log.cleaner.max.compaction.lag.ms": "older records are compacted, whatever their share",
  "message.max.bytes": "the largest batch that a broker takes",
  "log.message.timestamp.type":
    "CreateTime: a record has the producer's time; LogAppendTime: the leader's",
  "log.message.timestamp.before.max.ms": "records that are older than this are refused",
  "log.message.timestamp.after.max.ms":
    "records are refused whose time is further in the future than this",
  "producer.id.expiration.ms":
    "a leader forgets an idempotent producer that has been silent for this long",
  "producer.id.expiration.check.interval.ms": "how often it looks for such producers",
  "offsets.topic.num.partitions": "partitions of __consumer_offsets: groups are spread over them",
  "offsets.topic.replication.factor": "copies of each of them",
  "offsets.topic.segment.bytes": "size of the files of their logs",
  "offsets.commit.timeout.ms": "how long a commit of offsets may wait for its copies",
  "offsets.retention.minutes":
    "a group's offsets are deleted when it has had no members for this long; it then starts where auto.offset.reset says",
  "offsets.retention.check.interval.ms": "how often brokers look for such offsets",
  "offset.metadata.max.bytes": "the longest note that a client can add to an offset",
  "group.min.session.timeout.ms": "the shortest session.timeout.ms that a broker takes",
  "group.max.session.timeout.ms": "the longest session.timeout.ms that a broker takes",
  "group.initial.rebalance.delay.ms":
    "a new group waits this long for more members before it shares its partitions",
  "group.max.size": "members that a group can have",
  "transaction.state.log.num.partitions":
    "partitions of __transaction_state: transactional ids are spread over them",
  "transaction.state.log.replication.factor": "copies of each of them",
  "transaction.state.log.min.isr": "their min.insync.replicas",
  "transaction.state.log.segment.bytes": "size of the files of their logs",
  "transaction.max.timeout.ms": "the longest transaction.timeout.ms that a broker takes",
  "transaction.abort.timed.out.transaction.cleanup.interval.ms":
    "how often a coordinator looks for transactions that have taken too long, and aborts them",
  "transactional.id.expiration.ms": "a transactional id is forgotten after this time without use",
  "transaction.remove.expired.transaction.cleanup.interval.ms":
    "how often a coordinator looks for such ids",
  "transaction.version":
    "with 2 each end of a transaction raises its producer's epoch, so late requests cannot touch the next one (KIP-890)",
  "transaction.partition.verification.enable":
    "a leader asks whether a transaction is open before it takes its first record",
} satisfies { readonly [K in Exclude<BrokerConfigKey, `feature.${string}` | ClientKey>]: string };

const TOPICS = {
  "segment.bytes": BROKERS["log.segment.bytes"],
  "segment.ms": BROKERS["log.roll.ms"],
  "retention.ms": BROKERS["log.retention.ms"],
  "retention.bytes": BROKERS["log.retention.bytes"],
  "flush.messages": BROKERS["log.flush.interval.messages"],
  "flush.ms": BROKERS["log.flush.interval.ms"],
  "cleanup.policy": BROKERS["log.cleanup.policy"],
  "min.cleanable.dirty.ratio": BROKERS["log.cleaner.min.cleanable.ratio"],
  "delete.retention.ms": BROKERS["log.cleaner.delete.retention.ms"],
  "min.compaction.lag.ms": BROKERS["log.cleaner.min.compaction.lag.ms"],
  "max.compaction.lag.ms": BROKERS["log.cleaner.max.compaction.lag.ms"],
  "max.message.bytes": BROKERS["message.max.bytes"],
  "message.timestamp.type": BROKERS["log.message.timestamp.type"],
  "message.timestamp.before.max.ms": BROKERS["log.message.timestamp.before.max.ms"],
  "message.timestamp.after.max.ms": BROKERS["log.message.timestamp.after.max.ms"],
} satisfies { readonly [K in Exclude<TopicConfigKey, BrokerConfigKey>]: string };

const CLIENTS = {
  acks: "which copies a producer waits for: all (of those in sync), 1 (the leader's) or 0 (none)",
  "enable.idempotence":
    "batches are numbered, so that a retry is not stored twice, and order is kept",
  retries: "how often a request is repeated, within delivery.timeout.ms for producers",
  "max.in.flight.requests.per.connection":
    "requests that a producer sends before the first is answered. Without idempotence, more than 1 can change the order",
  "batch.size": "a producer collects up to this many bytes for one partition",
  "linger.ms":
    "how long a producer waits for more records before it sends a batch that is not full",
  "buffer.memory": "what a producer keeps in memory before send() blocks",
  "max.request.size": "the largest request of a producer",
  "max.block.ms": "how long send() may block, for memory or for metadata",
  "delivery.timeout.ms":
    "a send fails when it has not been acknowledged by then; it may still be stored",
  "request.timeout.ms": "how long a request may take before it is repeated, or fails",
  "retry.backoff.ms": "the wait before the first retry",
  "retry.backoff.max.ms": "the longest wait before a retry",
  "reconnect.backoff.ms": "the wait before the first attempt to connect again",
  "reconnect.backoff.max.ms": "the longest wait before such an attempt",
  "metadata.max.age.ms":
    "a client asks for topics and leaders at least this often: new partitions are seen then",
  "metadata.recovery.rebootstrap.trigger.ms":
    "with rebootstrap, a client that gets no metadata for this long starts again from bootstrap.servers",
  "metadata.recovery.strategy":
    "rebootstrap: a client that knows no living broker starts again from bootstrap.servers",
  "socket.connection.setup.timeout.ms": "how long the first attempt to connect may take",
  "socket.connection.setup.timeout.max.ms": "how long an attempt to connect may take at most",
  "partitioner.ignore.keys": "records with a key go to any partition, too",
  "transactional.id":
    "names a producer over its restarts: a new one ends what the old one left open, and shuts it out",
  "transaction.timeout.ms": "a transaction that is open for longer is aborted",
  "max.poll.records": "records that one poll() returns at most",
  "auto.offset.reset":
    "where a consumer starts if its group has no offset, or that is gone: earliest reads all, latest only what is new, by_duration:PT1H the last hour (since 4.0), none fails",
  "isolation.level":
    "read_committed: no aborted records, and none of open transactions; read_uncommitted: everything",
  "fetch.min.bytes": "a broker answers a consumer at once when it has this much",
  "fetch.max.wait.ms": "how long a broker waits for that",
  "fetch.max.bytes": "what a consumer fetches at once",
  "max.partition.fetch.bytes": "what a consumer fetches of one partition at once",
  "default.api.timeout.ms": "how long a call of a client may take, with all its retries",
  "allow.auto.create.topics": "a consumer may cause topics to be created",
  "group.id": "the consumer group: its members share the partitions, and its offsets are kept",
  "group.instance.id":
    "makes a static member: if it is back within session.timeout.ms, nothing is shared out again",
  "session.timeout.ms":
    "a member that its group has not heard from for this long is removed; others get its partitions",
  "heartbeat.interval.ms": "how often a member says that it lives",
  "max.poll.interval.ms": "a member that does not call poll() for this long leaves its group",
  "enable.auto.commit":
    "offsets are committed by poll() itself. After a crash, some records are processed again",
  "auto.commit.interval.ms": "how often that happens",
  "partition.assignment.strategy": "how a group shares its partitions, the preferred way first",
} satisfies { readonly [K in Exclude<ClientKey, `feature.${string}`>]: string };

export const SETTING_DESCRIPTIONS: { readonly [setting: string]: string } = {
  ...BROKERS,
  ...TOPICS,
  ...CLIENTS,
};
