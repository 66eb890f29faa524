/** The `streams.config` settings that are passed on to the clients, as in Kafka Streams. */

export const FOR_CONSUMERS = [
  "session.timeout.ms",
  "heartbeat.interval.ms",
  "max.poll.interval.ms",
  "max.poll.records",
] as const;
export const FOR_PRODUCERS = ["transaction.timeout.ms", "max.block.ms"] as const;
