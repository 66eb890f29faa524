/** Generates scenarios in which a disk is the limit, each with the time that plain arithmetic predicts. */
import { type RandomStream, RandomStreams } from "../../src/sim/index.ts";

export interface Prediction {
  readonly fields: object;
  readonly seconds: number;
}

const RELEASES = [
  { kafka: "3.9", mode: "zookeeper" },
  { kafka: "3.9", mode: "kraft" },
  { kafka: "4.4", mode: "kraft" },
];

function streamOf(seed: number): RandomStream {
  return new RandomStreams(`${seed}`).stream("disks");
}

/** b1's disk fills with the topics of which it has a replica, whether it leads them or not. */
export function filling(seed: number): Prediction {
  const random = streamOf(seed);
  const loads = Array.from({ length: random.between(1, 3) }, (_, i) => ({
    name: `t${i}`,
    replicas: random.shuffle(i > 0 && random.chance(1, 3) ? [2, 3, 4] : [1, 2, 3]),
    rate: random.between(3, 8),
    padding: random.between(20, 300) * 1_000,
  }));
  const own = loads.filter(({ replicas }) => replicas.includes(1));
  const bytesPerSecond = own.reduce((sum, { rate, padding }) => sum + rate * padding, 0);
  const seconds = random.between(10, 30);
  const fields = {
    ...random.pick(RELEASES),
    duration: `${Math.ceil(1.2 * seconds)}s`,
    converge: "30s",
    cluster: { brokers: 4, config: { "log.segment.bytes": random.pick([5e6, 1e9]) } },
    topics: loads.map(({ name, replicas }) => ({ name, replicas: [replicas] })),
    producers: loads.map(({ name, rate, padding }) => ({ topics: [name], rate, padding })),
    consumers: [],
    capacity: { b1: { disk: { size: bytesPerSecond * seconds } } },
  };
  return { fields, seconds };
}

/**
 * b4 copies a partition from b1 while the writes go on. The other disks and the network are much faster.
 *
 * The leader's disk also writes the load back, and reads until the copy has reached its page cache. The
 * follower's disk writes everything, apart from the tenth of its cache that may wait.
 */
export function copying(seed: number): Prediction {
  const random = streamOf(seed);
  const [rate, padding] = [random.between(3, 6), random.between(300, 600) * 1_000];
  const load = rate * padding;
  const startsAt = random.between(100, 140);
  const [behind, cache] = [load * startsAt, load * random.between(5, 15)];
  const isOfLeader = seed % 2 === 0;
  const limit = Math.round((load * random.between(30, 45)) / 10);
  const seconds = isOfLeader
    ? (behind - cache) / (limit - 2 * load)
    : (behind - cache / 10) / (limit - load);
  const fields = {
    ...random.pick(RELEASES),
    duration: `${Math.ceil(startsAt + 1.2 * seconds)}s`,
    cluster: { brokers: 4 },
    topics: [{ name: "orders", replicas: [[1, 2, 3]] }],
    producers: [{ rate, padding }],
    consumers: [],
    capacity: {
      brokers: { in: 100 * limit, out: 100 * limit, disk: { rate: 10 * limit, cache } },
      [isOfLeader ? "b1" : "b4"]: { disk: { rate: limit } },
    },
    admin: [{ at: `${startsAt}s`, reassign: "orders-0", to: [1, 2, 3, 4] }],
  };
  return { fields, seconds };
}

/** A partition's size and that of its active segment, both in segments. */
const SHAPES: readonly ((random: RandomStream) => readonly [number, number])[] = [
  (random) => [random.between(1, 4) + random.between(20, 80) / 100, 0.5],
  (random) => {
    const size = random.between(20, 90) / 100;
    return [size, size];
  },
  (random) => [random.between(1, 4), 0.5],
  (random) => [random.between(1, 4) + 0.001, 0.5],
];

/**
 * b2 stops uncleanly, and reads the active segment of each partition. The partitions are spread evenly over
 * its disks, which read at the same time. The data spans at most `segment.ms`, so only its size ends a
 * segment. A late stop follows a write to each partition and a checkpoint of the recovery points, so it
 * would miss a segment that rolled at once.
 */
export function recovering(seed: number): Prediction {
  const random = streamOf(seed);
  const disks = random.between(1, 3);
  const partitions = disks * random.between(1, 4);
  const segment = random.between(100, 1_000) * 2 ** 20;
  const [whole, active] = (SHAPES[seed % SHAPES.length] as (typeof SHAPES)[number])(random);
  const size = partitions * Math.round(whole * segment);
  const seconds = random.between(20, 90);
  const rate = Math.round((active * segment * partitions) / disks / seconds);
  const directories = Array.from({ length: disks }, (_, i) => `data${i}`).join();
  const retention = seed % 5 === 0 && { "retention.ms": random.between(1, 6) * 86_400_000 };
  const at = seed % 7 === 0 ? 2 : random.between(100, 130);
  const fields = {
    ...random.pick(RELEASES),
    duration: `${at + 28}s`,
    cluster: { config: { "log.dirs": directories } },
    topics: [
      { name: "orders", partitions, size, config: { "segment.bytes": segment, ...retention } },
    ],
    producers: [{ rate: 2, keys: 0 }],
    consumers: [],
    capacity: { b2: { disk: { rate } } },
    faults: [{ [random.pick(["kill", "power-off"])]: "b2", at: `${at}s`, for: "25s" }],
  };
  return { fields, seconds };
}
