/** Generates scenarios with limited networks, and runs each with a `throughput` and with records of 1 KB. */
import { type Micros, type RandomStream, RandomStreams } from "../../src/sim/index.ts";
import { runFields } from "./scenarios.ts";

const SEEDS = ["1", "2", "3", "4", "5"];
const RECORD = 1_000;

/** The medians over five seeds. */
export interface Figures {
  /** The longest outage of writes. */
  readonly noWrites: Micros;
  readonly underReplicated: Micros;
}

export interface Comparison {
  readonly large: Figures;
  readonly small: Figures;
}

export function compareLoads(seed: number): Comparison {
  const { fields, throughput } = loadedScenario(seed);
  return {
    large: mediansOf({ ...fields, producers: [{ throughput }] }),
    small: mediansOf({
      ...fields,
      producers: [{ rate: throughput / RECORD, padding: RECORD, keys: 0 }],
    }),
  };
}

/** The load is small, because each of its kilobytes is also simulated as a record. */
export function loadedScenario(seed: number): { fields: object; throughput: number } {
  const random = new RandomStreams(String(seed)).stream("same-load");
  const brokers = random.between(3, 5);
  const throughput = random.pick([150_000, 200_000, 300_000]);
  // A broker receives its share of three copies, and sends as much to followers and the reader.
  const used = (3 * throughput) / brokers;
  const rate = Math.round(used * random.pick([1.5, 2, 3, 5]));
  const fields = {
    kafka: random.pick(["3.9", "4.4"]),
    timeouts: random.pick(["medium", "medium", "default"]),
    duration: "25s",
    cluster: { brokers },
    capacity: { brokers: { in: rate, out: rate } },
    topics: [
      {
        name: "orders",
        partitions: brokers * random.between(1, 3),
        config: { "min.insync.replicas": 2 },
      },
    ],
    consumers: [{}],
    faults: [faultOf(random, used)],
  };
  return { fields, throughput };
}

function faultOf(random: RandomStream, used: number): object {
  const times = { at: `${random.between(5, 12)}s`, for: `${random.between(3, 12)}s` };
  const direction = random.pick(["in", "out", "both"]);
  const fault = random.pick<object>([
    { "wipe-disk": "b2" },
    { kill: "b2" },
    { stop: "b2" },
    { partition: "b2", peers: "servers" },
    { capacity: "b2", direction, bytesPerSecond: Math.round(used / 2) },
  ]);
  return { ...fault, ...times };
}

function mediansOf(fields: object): Figures {
  const outcomes = SEEDS.map((seed) => runFields(fields, seed).outcome);
  const median = (values: number[]): number => values.sort((a, b) => a - b)[2] as number;
  return {
    noWrites: median(
      outcomes.map(({ outages }) =>
        Math.max(0, ...outages.map(({ of, from, to }) => (of === "writes" ? to - from : 0))),
      ),
    ),
    underReplicated: median(outcomes.map(({ health }) => health?.underReplicated ?? Number.NaN)),
  };
}
