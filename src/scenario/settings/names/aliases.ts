/**
 * Other names for Kafka's settings, from librdkafka, kafkajs, Sarama and Spring. Names that differ only in
 * case or separators need no entry; see `spelling.ts`.
 */

/** The kind of configuration that a setting belongs to. */
export type SettingOwner = "broker" | "topic" | "producer" | "consumer" | "zookeeper";

export interface Alias {
  readonly key: string;
  /** Alternative values, in lowercase, mapped to Kafka's. */
  readonly values?: { readonly [word: string]: string | number | boolean };
  /** The factor that converts the alias's unit to the Kafka setting's unit. */
  readonly times?: number;
  /** The alias applies only if no name with a lower rank is set. The default is 0. */
  readonly rank?: number;
}

const HOUR = 3_600_000;
const MINUTE = 60_000;
const FIRST_OFFSET = {
  smallest: "earliest",
  beginning: "earliest",
  largest: "latest",
  end: "latest",
  error: "none",
} as const;

const BOTH_CLIENTS: { readonly [name: string]: Alias } = {
  "socket.timeout.ms": { key: "request.timeout.ms" },
  requestTimeout: { key: "request.timeout.ms" },
  "topic.metadata.refresh.interval.ms": { key: "metadata.max.age.ms" },
  metadataMaxAge: { key: "metadata.max.age.ms" },
  connectionTimeout: { key: "socket.connection.setup.timeout.ms" },
  initialRetryTime: { key: "retry.backoff.ms" },
  maxRetryTime: { key: "retry.backoff.max.ms" },
};

/** The fields of Sarama's `Config`, with the values of its constants. */
const SARAMA_PRODUCER: { readonly [name: string]: Alias } = {
  "Producer.RequiredAcks": {
    key: "acks",
    values: withPackage({ noresponse: "0", waitforlocal: "1", waitforall: "all" }),
  },
  "Producer.Idempotent": { key: "enable.idempotence" },
  "Producer.Retry.Max": { key: "retries" },
  "Producer.Retry.Backoff": { key: "retry.backoff.ms" },
  "Producer.Flush.Frequency": { key: "linger.ms" },
  "Producer.MaxMessageBytes": { key: "max.request.size" },
  "Net.MaxOpenRequests": { key: "max.in.flight.requests.per.connection" },
  "Net.ReadTimeout": { key: "request.timeout.ms" },
};
const SARAMA_CONSUMER: { readonly [name: string]: Alias } = {
  "Consumer.Offsets.Initial": {
    key: "auto.offset.reset",
    values: {
      ...withPackage({ offsetoldest: "earliest", offsetnewest: "latest" }),
      "-2": "earliest",
      "-1": "latest",
    },
  },
  "Consumer.Offsets.AutoCommit.Enable": { key: "enable.auto.commit" },
  "Consumer.Offsets.AutoCommit.Interval": { key: "auto.commit.interval.ms" },
  "Consumer.Group.Session.Timeout": { key: "session.timeout.ms" },
  "Consumer.Group.Heartbeat.Interval": { key: "heartbeat.interval.ms" },
  "Consumer.Group.Rebalance.Timeout": { key: "max.poll.interval.ms" },
  "Consumer.MaxWaitTime": { key: "fetch.max.wait.ms" },
  "Net.ReadTimeout": { key: "request.timeout.ms" },
};

/** In lowercase. */
export const SARAMA_NAMES: readonly string[] = Object.keys({
  ...SARAMA_PRODUCER,
  ...SARAMA_CONSUMER,
}).map((name) => name.toLowerCase());

function withPackage(constants: { readonly [name: string]: string }): { [name: string]: string } {
  const qualified = Object.entries(constants).map(([name, value]) => [`sarama.${name}`, value]);
  return { ...constants, ...Object.fromEntries(qualified) };
}

/** Aliases by owner, spelled as in their original library. */
export const ALIASES: { readonly [place in SettingOwner]: { readonly [name: string]: Alias } } = {
  broker: {
    "log.retention.hours": { key: "log.retention.ms", times: HOUR, rank: 2 },
    "log.retention.minutes": { key: "log.retention.ms", times: MINUTE, rank: 1 },
    "log.roll.hours": { key: "log.roll.ms", times: HOUR, rank: 1 },
    "log.dir": { key: "log.dirs", rank: 1 },
    "min.isr": { key: "min.insync.replicas" },
  },
  topic: {
    "min.isr": { key: "min.insync.replicas" },
  },
  producer: {
    ...BOTH_CLIENTS,
    ...SARAMA_PRODUCER,
    "request.required.acks": { key: "acks" },
    "message.send.max.retries": { key: "retries" },
    "queue.buffering.max.ms": { key: "linger.ms" },
    "queue.buffering.max.kbytes": { key: "buffer.memory", times: 1024, rank: 1 },
    "message.timeout.ms": { key: "delivery.timeout.ms" },
    "max.in.flight": { key: "max.in.flight.requests.per.connection" },
    "message.max.bytes": { key: "max.request.size" },
    maxInFlightRequests: { key: "max.in.flight.requests.per.connection" },
    idempotent: { key: "enable.idempotence" },
    idempotence: { key: "enable.idempotence" },
    transactionTimeout: { key: "transaction.timeout.ms" },
  },
  consumer: {
    ...BOTH_CLIENTS,
    ...SARAMA_CONSUMER,
    "auto.offset.reset": { key: "auto.offset.reset", values: FIRST_OFFSET },
    "fetch.wait.max.ms": { key: "fetch.max.wait.ms" },
    "fetch.message.max.bytes": { key: "max.partition.fetch.bytes" },
    maxWaitTimeInMs: { key: "fetch.max.wait.ms" },
    minBytes: { key: "fetch.min.bytes" },
    maxBytes: { key: "fetch.max.bytes" },
    maxBytesPerPartition: { key: "max.partition.fetch.bytes" },
    allowAutoTopicCreation: { key: "allow.auto.create.topics" },
    fromBeginning: { key: "auto.offset.reset", values: { true: "earliest", false: "latest" } },
    readUncommitted: {
      key: "isolation.level",
      values: { true: "read_uncommitted", false: "read_committed" },
    },
    "fetch.max.wait": { key: "fetch.max.wait.ms" },
    "fetch.min.size": { key: "fetch.min.bytes" },
    "auto.commit.enable": { key: "enable.auto.commit" },
    // Spring's names have no unit suffix, because its values include the unit.
    "auto.commit.interval": { key: "auto.commit.interval.ms" },
    "heartbeat.interval": { key: "heartbeat.interval.ms" },
    "max.poll.interval": { key: "max.poll.interval.ms" },
    sessionTimeout: { key: "session.timeout.ms" },
    // JoinGroup's rebalance timeout, which the Java client sets to max.poll.interval.ms.
    rebalanceTimeout: { key: "max.poll.interval.ms" },
  },
  zookeeper: {},
};
