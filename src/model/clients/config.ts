/**
 * Producer, consumer and admin configuration under Kafka's own keys, with the defaults of 3.9.
 * Times in milliseconds, sizes in bytes.
 */

/** Disables a timeout that Kafka 3.9 does not have. */
const NEVER = Number.MAX_SAFE_INTEGER;

export const PRODUCER_DEFAULTS = {
  acks: "all",
  "enable.idempotence": true,
  retries: 2_147_483_647,
  "max.in.flight.requests.per.connection": 5,
  "batch.size": 16_384,
  "linger.ms": 0,
  "buffer.memory": 33_554_432,
  "max.request.size": 1_048_576,
  "send.buffer.bytes": 131_072,
  "receive.buffer.bytes": 32_768,
  "max.block.ms": 60_000,
  "delivery.timeout.ms": 120_000,
  "request.timeout.ms": 30_000,
  "retry.backoff.ms": 100,
  "retry.backoff.max.ms": 1_000,
  "reconnect.backoff.ms": 50,
  "reconnect.backoff.max.ms": 1_000,
  "metadata.max.age.ms": 300_000,
  "metadata.recovery.strategy": "none",
  "metadata.recovery.rebootstrap.trigger.ms": NEVER,
  "socket.connection.setup.timeout.ms": 10_000,
  "socket.connection.setup.timeout.max.ms": 30_000,
  "partitioner.ignore.keys": false,
  /** Empty disables transactions, and the next key is then ignored. */
  "transactional.id": "",
  "transaction.timeout.ms": 60_000,
  /** Since 4.2: a batch that was split and is still too large is halved (KAFKA-8350). */
  "feature.halvesBatches": false,
  /** Since 3.3 (KIP-794): records without a key switch partitions by bytes, and not with each batch. */
  "feature.sticksByBytes": true,
  /** Since 3.9.2 (KAFKA-17632): the round-robin partitioner skips no partition when a batch starts. */
  "feature.roundRobinSkipsNone": true,
  /** Since 4.0: more than five requests in flight are an error, unless idempotence is turned off. */
  "feature.rejectsManyInFlight": false,
} as const;

export const CONSUMER_DEFAULTS = {
  "max.poll.records": 500,
  "auto.offset.reset": "latest",
  "isolation.level": "read_uncommitted",
  "fetch.min.bytes": 1,
  "fetch.max.wait.ms": 500,
  "fetch.max.bytes": 52_428_800,
  "max.partition.fetch.bytes": 1_048_576,
  "send.buffer.bytes": 131_072,
  "receive.buffer.bytes": 65_536,
  "default.api.timeout.ms": 60_000,
  "request.timeout.ms": 30_000,
  "retry.backoff.ms": 100,
  "retry.backoff.max.ms": 1_000,
  "reconnect.backoff.ms": 50,
  "reconnect.backoff.max.ms": 1_000,
  "metadata.max.age.ms": 300_000,
  "metadata.recovery.strategy": "none",
  "metadata.recovery.rebootstrap.trigger.ms": NEVER,
  "socket.connection.setup.timeout.ms": 10_000,
  "socket.connection.setup.timeout.max.ms": 30_000,
  "allow.auto.create.topics": true,
  "client.rack": "",
  /** Empty means no group, and the keys below are then ignored. */
  "group.id": "",
  /** With `consumer` (KIP-848), the broker sets the session timeout, heartbeat interval and assignor. */
  "group.protocol": "classic",
  /** For the consumer protocol. Empty leaves the choice to the coordinator. */
  "group.remote.assignor": "",
  /** Empty for a dynamic member. */
  "group.instance.id": "",
  "session.timeout.ms": 45_000,
  "heartbeat.interval.ms": 3_000,
  "max.poll.interval.ms": 300_000,
  "enable.auto.commit": true,
  "auto.commit.interval.ms": 5_000,
  /** Names separated by commas, the preferred first [GRP-74]. */
  "partition.assignment.strategy": "range,cooperative-sticky",
} as const;

export const ADMIN_DEFAULTS = {
  "default.api.timeout.ms": 60_000,
  "request.timeout.ms": 30_000,
  retries: 2_147_483_647,
  "retry.backoff.ms": 100,
  "retry.backoff.max.ms": 1_000,
  "reconnect.backoff.ms": 50,
  "reconnect.backoff.max.ms": 1_000,
  "metadata.max.age.ms": 300_000,
  "metadata.recovery.strategy": "none",
  "metadata.recovery.rebootstrap.trigger.ms": NEVER,
  "socket.connection.setup.timeout.ms": 10_000,
  "socket.connection.setup.timeout.max.ms": 30_000,
} as const;

type Widen<T> = T extends number ? number : T extends boolean ? boolean : string;
type Config<T> = { readonly [K in keyof T]: Widen<T[K]> };
export type ProducerConfig = Config<typeof PRODUCER_DEFAULTS>;
export type ConsumerConfig = Config<typeof CONSUMER_DEFAULTS>;
export type AdminConfig = Config<typeof ADMIN_DEFAULTS>;

/**
 * Merges the given configuration over the defaults. Setting only `reconnect.backoff.ms` makes the
 * backoff constant [CLI-2].
 */
export function withDefaults<C extends Partial<AdminConfig>>(defaults: C, given: Partial<C>): C {
  const config = { ...defaults, ...given };
  const constant = given["reconnect.backoff.ms"];
  const alone = constant !== undefined && given["reconnect.backoff.max.ms"] === undefined;
  return alone ? { ...config, "reconnect.backoff.max.ms": constant } : config;
}
