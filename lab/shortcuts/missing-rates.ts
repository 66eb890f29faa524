/** Copies and recoveries without a rate that limits them, against networks and disks of 100 MB/s. */
import type { Fields } from "../../src/scenario/fields.ts";
import type { RandomStream } from "../../src/sim/index.ts";
import type { Shortcut } from "./shortcut.ts";

const RATE = "100MB/s";
const MODEST = { in: RATE, out: RATE, disk: { rate: RATE } };

export const MISSING_RATES: Shortcut = {
  name: "missing rates",
  inGate: { 8: ["unavailable", "failed-send"], 11: ["resync"], 16: ["resync"], 28: ["loss"] },
  generate(random) {
    const megabytes = random.between(600, 900);
    const {
      topic,
      capacity,
      twin = MODEST,
      ...incident
    } = random.pick(INCIDENTS)(random, megabytes);
    const shared = {
      kafka: random.pick(["3.9", "4.4"]),
      mode: "kraft",
      timeouts: "fast",
      cluster: { brokers: 3, controllers: 1 },
      duration: "30s",
      topics: [{ name: "orders", replicas: [[1, 2]], size: `${megabytes}MB`, ...topic }],
      producers: [{ rate: 10 }],
      consumers: [],
      ...incident,
    };
    return {
      withShortcut: { scenario: { ...shared, capacity } },
      without: { ...shared, capacity: { brokers: twin } },
    };
  },
};

/** Returns the fields of the scenario and of its topic, and the rates of the twin if they differ. */
type Incident = (random: RandomStream, megabytes: number) => Fields & { topic?: Fields };

const INCIDENTS: readonly Incident[] = [
  secondFault,
  lateReplica,
  cachedCopy,
  cachedSource,
  cachedRecovery,
];

/** Rates that limit neither a copy from b1 to b2, nor b2's recovery. */
function irrelevantRates(random: RandomStream): Fields {
  return random.pick<Fields>([{}, { b3: MODEST }, { b2: { out: RATE } }, { b1: { in: RATE } }]);
}

/** The second fault comes after a copy at full speed, but before one at 100 MB/s has ended. */
function secondFault(random: RandomStream, megabytes: number): ReturnType<Incident> {
  const first = random.pick(["wipe-disk", "power-off", "reassign"]);
  const at = `${5_000 + 7 * megabytes}ms`;
  const second = { [random.pick(["wipe-disk", "kill", "stop"])]: "b1", at, for: "8s" };
  const capacity = irrelevantRates(random);
  if (first !== "reassign")
    return { capacity, faults: [{ [first]: "b2", at: "1s", for: "4s" }, second] };
  const admin = [{ reassign: "orders-0", to: [2], at: "5s" }];
  return { capacity, topic: { replicas: [[1]] }, admin, faults: [second] };
}

/** The leader waits for a replica that was in sync a moment ago, although the ISR is large enough. */
function lateReplica(random: RandomStream): ReturnType<Incident> {
  return {
    capacity: irrelevantRates(random),
    cluster: { brokers: 3, controllers: 1, config: { "replica.lag.time.max.ms": 30_000 } },
    producers: [
      { rate: 10, config: { "request.timeout.ms": 2_000, "delivery.timeout.ms": 4_000 } },
    ],
    faults: [{ "wipe-disk": "b2", at: "1s", for: "4s" }],
  };
}

/** The follower's disk has a rate, but its page cache takes the whole copy. */
function cachedCopy(random: RandomStream): ReturnType<Incident> {
  return {
    capacity: { b2: { disk: { rate: RATE, cache: random.pick(["16GB", "64GB"]) } } },
    faults: [{ "wipe-disk": "b2", at: "1s", for: "4s" }],
  };
}

/** The leader's disk has a rate, but what was written during the trial is in its page cache. */
function cachedSource(random: RandomStream): ReturnType<Incident> {
  return {
    topic: { size: undefined },
    duration: "40s",
    producers: [{ throughput: `${random.between(30, 40)}MB/s` }],
    capacity: { b1: { disk: { rate: RATE } } },
    faults: [{ stop: "b2", at: "1s", for: "15s" }],
  };
}

/** One thread validates cached batches no faster than it could read them from a disk of 500 MB/s. */
function cachedRecovery(random: RandomStream): ReturnType<Incident> {
  const network = { in: "10Gbit/s", out: "10Gbit/s" };
  return {
    cluster: { brokers: 3, controllers: 1, config: { "num.recovery.threads.per.data.dir": 1 } },
    topic: { size: undefined, config: { "segment.bytes": 2_000_000_000 } },
    duration: "45s",
    producers: [{ throughput: `${random.between(45, 55)}MB/s` }],
    capacity: { brokers: { ...network, disk: { rate: "500MB/s" } } },
    twin: { ...network, disk: { rate: "500MB/s", cache: "100MB" } },
    faults: [{ kill: "b2", at: "30s", for: "4s" }],
  };
}
