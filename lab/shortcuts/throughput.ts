/** A `throughput`, against the same load in small records. */
import type { RandomStream } from "../../src/sim/index.ts";
import type { Pair, Shortcut } from "./shortcut.ts";

const RECORD = 1_000;

interface Counted {
  readonly topic?: object;
  readonly consumer?: object;
  readonly producer?: object;
  /** The faults that make the count matter. */
  readonly own?: object[];
}

export const THROUGHPUT: Shortcut = {
  name: "throughput",
  inGate: { 14: ["p50", "disk"] },
  generate(random) {
    const throughput = random.pick([50_000, 80_000]);
    // Each of the three brokers receives all records, and sends as many to its followers and the reader.
    const link = Math.round(throughput * random.pick([1.6, 2.5, 20]));
    const times = { at: `${random.between(3, 5)}s`, for: `${random.between(3, 6)}s` };
    const faults = random.pick<object[]>([
      [{ "wipe-disk": "b2", ...times }],
      [{ kill: "b2", ...times }],
      [{ pause: "brokers", ...times }],
      [{ kill: "c1", ...times }],
      [{ partition: "b2", peers: "servers", ...times }],
      [{ capacity: "b2", bytesPerSecond: throughput / 2, ...times }],
      [{ "slow-disk": "brokers", by: "30ms", ...times }],
      [{ "rolling-restart": "brokers", at: "2s", when: "in sync", for: "1s" }],
    ]);
    // What Kafka and its clients do for each record or request costs less with few, large records.
    const {
      topic = {},
      consumer = {},
      producer = {},
      own = faults,
    } = random.pick<Counted>([
      {},
      {},
      { consumer: { group: "g" } },
      { consumer: { group: "g", processing: "40ms", config: { "max.poll.interval.ms": 3_000 } } },
      {
        topic: { "flush.messages": random.pick([1, 5]) },
        own: [{ "slow-disk": "brokers", by: "300ms", at: "2s", for: "12s" }],
      },
      {
        producer: { "batch.size": 1_000, "max.in.flight.requests.per.connection": 1 },
        own: [{ slow: "brokers", by: "40ms", at: "2s", for: "12s" }],
      },
    ]);
    const config = { "min.insync.replicas": random.pick([2, 2, 3]), ...topic };
    const shared = {
      kafka: random.pick(["3.9", "4.4"]),
      timeouts: "fast",
      duration: "20s",
      capacity: { brokers: { in: link, out: link, disk: { size: 40 * throughput } } },
      topics: [{ name: "orders", partitions: random.pick([3, 6, 24]), config }],
      consumers: [consumer],
      faults: own,
    };
    const client = { config: { acks: random.pick(["all", "all", "1"]), ...producer } };
    const small = { rate: throughput / RECORD, padding: RECORD, keys: 0 };
    if (random.chance(1, 4)) return random.pick([inFlight, quietPartition])(random);
    return {
      withShortcut: { scenario: { ...shared, producers: [{ ...client, throughput }] } },
      without: { ...shared, producers: [{ ...client, ...small }] },
    };
  },
};

/** A fault is so short that it meets small records, and rarely a large one. */
function inFlight(random: RandomStream): Pair {
  const at = random.between(1_500, 2_000);
  const instant = { at: `${at}ms`, for: "30ms" };
  const [acks, faults] = random.pick<[string, object[]]>([
    [
      "1",
      [
        { partition: "b1", peers: "brokers", ...instant, for: "100ms" },
        { kill: "b1", at: `${at + 30}ms`, for: "3s" },
      ],
    ],
    [
      "all",
      [
        {
          "duplicate-messages": "brokers",
          type: "Produce.request",
          rate: "100%",
          by: "10ms",
          ...instant,
        },
      ],
    ],
  ]);
  const config = { acks, "enable.idempotence": false, "linger.ms": acks === "1" ? 0 : 20 };
  const shared = {
    kafka: random.pick(["3.9", "4.4"]),
    timeouts: "fast",
    duration: "8s",
    topics: [{ name: "orders", replicas: [[1, 2, 3]] }],
    faults,
  };
  const small = { rate: 500, padding: RECORD, keys: 0 };
  return {
    withShortcut: { scenario: { ...shared, producers: [{ config, throughput: 500 * RECORD }] } },
    without: { ...shared, producers: [{ config, ...small }] },
  };
}

/** One of many partitions is out. Large records reach it late, and the default keys may never do so. */
function quietPartition(random: RandomStream): Pair {
  const replicas = Array.from({ length: 40 }, (_, i) => [1 + (i % 3)]);
  const shared = {
    timeouts: "fast",
    duration: "40s",
    cluster: { brokers: 4 },
    topics: [{ name: "orders", replicas: replicas.with(random.between(0, 39), [4]) }],
    faults: [{ stop: "b4", at: `${random.between(2, 9)}s`, for: "12s" }],
  };
  const small = { rate: 50, padding: RECORD };
  const sparse = random.pick([{ throughput: 50 * RECORD }, small]);
  return {
    withShortcut: { scenario: { ...shared, producers: [sparse] } },
    without: { ...shared, producers: [{ ...small, keys: 0 }] },
  };
}
