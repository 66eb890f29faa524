/** Small scenarios in which records leave the logs, or never become visible, in each of Kafka's ways. */
import fc from "fast-check";

const LEADER = "leader(orders-0)";
const FAULTS = [
  [{ kill: LEADER, at: "2s", for: "2s" }],
  [{ kill: "any(followers(orders-0))", at: "500ms", for: "4s" }],
  [{ "power-off": "brokers", at: "2s", for: "1s", unsynced: "lost" }],
  [
    { partition: LEADER, peers: "brokers", at: "1s", for: "1s" },
    { kill: LEADER, at: "1900ms", for: "3s" },
  ],
  [{ pause: "c1", at: "1s", for: "3s" }],
];

const CLUSTER = {
  "offsets.topic.num.partitions": 1,
  "transaction.state.log.num.partitions": 1,
  "log.retention.check.interval.ms": 500,
  "log.initial.task.delay.ms": 500,
  "log.cleaner.backoff.ms": 500,
  "log.segment.bytes": 1000,
};
const COMPACTED = { "cleanup.policy": "compact", "min.cleanable.dirty.ratio": 0.1 };
const TRANSFERS = {
  transfers: { count: 2, rate: 8, aborts: 30, config: { "transaction.timeout.ms": 2000 } },
  consumers: [{ config: { "isolation.level": "read_committed" } }],
};

const KINDS = {
  retention: { config: { "retention.ms": 2000 }, failOn: "skip,lag>5" },
  compaction: { config: COMPACTED, failOn: "p99>50ms" },
  transactions: { config: {}, load: TRANSFERS, failOn: "unavailable>500ms" },
  "compacted transactions": { config: COMPACTED, load: TRANSFERS, failOn: "duplicate" },
  loss: { config: { "unclean.leader.election.enable": true }, acks: 1, failOn: "loss" },
};

export type Kind = keyof typeof KINDS;
export const KIND_NAMES = Object.keys(KINDS) as Kind[];

/** Returns a scenario, and the conditions of a gate that it may well fail. */
export function generatedTrial(kind: Kind, seed: number) {
  const { config, load, acks = "all", failOn } = KINDS[kind];
  const choices = fc.record({
    kafka: fc.constantFrom("3.9", "4.4"),
    faults: fc.constantFrom(...FAULTS),
    padding: fc.constantFrom(0, 100),
    consumer: fc.constantFrom({}, { group: "g" }),
  });
  const [{ kafka, faults, padding, consumer }] = fc.sample(choices, { seed, numRuns: 1 });
  const scenario = {
    name: "generated",
    kafka,
    timeouts: "fast",
    duration: "6s",
    cluster: { config: CLUSTER },
    topics: [{ name: "orders", partitions: 2, config }],
    ...(load ?? {
      producers: [{ rate: 20, keys: 4, padding, config: { acks } }],
      consumers: [consumer],
    }),
    faults: kind === "loss" && seed === 1 ? FAULTS[3] : faults,
  };
  return { scenario, failOn };
}
