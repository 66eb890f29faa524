/**
 * Generates small scenarios for the recount: every workload, commit mode and reset policy, with truncations,
 * retention, deleted topics and ordinary misconfigurations.
 */
import fc from "fast-check";
import { type ResolvedScenario, resolveScenario } from "../../src/scenario/scenario.ts";
import { ScenarioError } from "../../src/scenario/scenario-error.ts";
import { parseScenarioFile } from "../../src/scenario/scenario-file.ts";
import { doubleFailure } from "../../src/scenario/situations/library/incidents.ts";

export interface Generated {
  /** A scenario file. */
  readonly text: string;
  readonly seed: string;
}

const one = fc.constantFrom;
const tenths = (min: number, max: number): fc.Arbitrary<number> =>
  fc.integer({ min: min * 10, max: max * 10 }).map((n) => n * 100);
const ms = (time: number): string => `${time}ms`;
const rarely = <Value>(value: fc.Arbitrary<Value>, usual: Value): fc.Arbitrary<Value> =>
  fc.oneof({ arbitrary: fc.constant(usual), weight: 3 }, { arbitrary: value, weight: 1 });

const LEADER = "leader(orders-0)";
const CLIENT = "any(clients)";

/** Each is a few related faults, given their start and length in milliseconds. */
const INCIDENTS: readonly ((at: number, length: number) => object[])[] = [
  ...["kill", "stop", "pause", "partition", "clog"].flatMap((kind) =>
    [LEADER, CLIENT, "c1", "coordinator(billing)"].map((target) => (at: number, length: number) => [
      { [kind]: target, at: ms(at), for: ms(length) },
    ]),
  ),
  (at, length) => [{ kill: "followers(orders-0)", at: ms(at), for: ms(length) }],
  (at, length) => [{ "power-off": "brokers", at: ms(at), for: ms(length), unsynced: "lost" }],
  (at, length) => [{ "power-off": LEADER, at: ms(at), for: ms(length), unsynced: "lost" }],
  (at, length) => [
    {
      "delay-messages": "clients",
      type: "Produce.response",
      by: "4s",
      at: ms(at),
      for: ms(length),
    },
  ],
  (at) => [0, 200, 400].map((after) => ({ reset: LEADER, peers: "clients", at: ms(at + after) })),
  ...["kill", "power-off"].flatMap((kind) =>
    [35, 45].map((tenthsAlone) => (at: number, length: number) => {
      const pick = <T>(values: readonly T[]): T =>
        values.find((value) => value === kind) ?? (values[0] as T);
      const site = { victim: LEADER, followers: "followers(orders-0)", pick };
      return doubleFailure(site, tenthsAlone, length / 100).faults.map((fault) => ({
        ...fault,
        at: ms(at + 100 * fault.at),
        for: ms(100 * fault.for),
        ...("power-off" in fault && { unsynced: "lost" }),
      }));
    }),
  ),
];

const ACTIONS: readonly ((at: number) => object[])[] = [
  (at) => [{ at: ms(at), "add-partitions": "orders", count: 4 }],
  (at) => [{ at: ms(at), "delete-records": "orders-0" }],
  (at) => [
    { at: ms(at), "delete-topic": "orders" },
    { at: ms(at + 1500), "create-topic": "orders", partitions: 3 },
  ],
  (at) => [{ at: ms(at), elect: "unclean" }],
  (at) => [{ at: ms(at), "reset-offsets": "billing", position: "latest" }],
  (at) => [{ at: ms(at), "delete-offsets": "billing" }],
];

const RESET = one("earliest", "earliest", "latest", "latest", "none");

const TOPIC = fc.record({
  name: one("orders"),
  partitions: fc.integer({ min: 1, max: 3 }),
  replicationFactor: one(3, 3, 2, 1),
  config: fc
    .tuple(
      fc.record({
        "min.insync.replicas": one(1, 1, 2),
        "unclean.leader.election.enable": fc.boolean(),
      }),
      rarely<object>(
        one(
          { "retention.ms": 2000, "segment.ms": 500 },
          { "cleanup.policy": "compact", "segment.ms": 500, "min.cleanable.dirty.ratio": 0.01 },
        ),
        {},
      ),
    )
    .map(([durability, cleanup]) => ({ ...durability, ...cleanup })),
});

const PRODUCER = fc.record({
  topics: one(["orders"]),
  rate: one(0.5, 5, 10, 20),
  keys: one(3, 3, 10, 0),
  maxOpen: one(100, 100, 5),
  config: one(
    {},
    { acks: 1 },
    { acks: 0 },
    { "enable.idempotence": false },
    { "enable.idempotence": false, retries: 0 },
    { "delivery.timeout.ms": 3100 },
  ),
});

const CONSUMER = fc.record({
  topics: one(["orders"]),
  reassignEvery: one("1h", "1h", "2s"),
  config: fc.record({ "auto.offset.reset": RESET }),
});

const GROUP = fc.record({
  group: one("billing"),
  count: fc.integer({ min: 1, max: 3 }),
  commit: one("auto", "after", "before", "never"),
  processing: one("0ms", "5ms", "150ms"),
  static: rarely(one(true), false),
  assignor: one("range", "cooperative-sticky"),
  config: fc.record({
    "auto.offset.reset": RESET,
    "isolation.level": one("read_uncommitted", "read_committed"),
    "metadata.max.age.ms": one(2000, 8000),
    "max.poll.interval.ms": one(25_000, 25_000, 1500),
  }),
});

const TRANSACTIONS = rarely<object>(
  one(
    { transfers: { count: 2, rate: 5, topic: "orders" } },
    { streams: { from: "orders", to: "results" } },
    { streams: { from: "orders", to: "results", config: { "commit.interval.ms": 1500 } } },
    {
      streams: {
        from: "orders",
        to: "results",
        config: { "processing.guarantee": "at_least_once", "commit.interval.ms": 1000 },
      },
    },
  ),
  {},
);

const PARTS = fc.record({
  kafka: one("4.4", "4.4", "3.9", "3.6"),
  topic: TOPIC,
  offsets: one(3, 3, 1),
  producers: fc.array(PRODUCER, { minLength: 1, maxLength: 2 }),
  consumers: fc.tuple(fc.array(CONSUMER, { maxLength: 1 }), GROUP),
  isNewProtocol: fc.boolean(),
  transactions: TRANSACTIONS,
  incidents: fc.array(fc.tuple(one(...INCIDENTS), tenths(0, 6), tenths(0.2, 6)), { maxLength: 3 }),
  action: fc.option(fc.tuple(one(...ACTIONS), tenths(1, 8)), { freq: 2 }),
  seed: fc.integer({ min: 1, max: 1_000_000 }),
});

/** Only scenarios that kafka-trial accepts. */
export const SCENARIOS: fc.Arbitrary<Generated> = fc
  .noBias(PARTS)
  .map(
    ({
      kafka,
      topic,
      offsets,
      producers,
      consumers: [alone, { assignor, ...group }],
      isNewProtocol,
      transactions,
      incidents,
      action,
      seed,
    }) => {
      const config = {
        "offsets.topic.replication.factor": offsets,
        "offsets.topic.num.partitions": 1,
        "transaction.state.log.num.partitions": 1,
        "auto.create.topics.enable": false,
        "log.initial.task.delay.ms": 500,
        "log.retention.check.interval.ms": 1000,
        "log.cleaner.backoff.ms": 1000,
      };
      const scenario = {
        name: "generated",
        description: "A scenario for the recount.",
        kafka,
        timeouts: "fast",
        duration: "11s",
        converge: "40s",
        cluster: { ...(kafka === "4.4" ? { controllers: 1 } : { zookeeper: 1 }), config },
        topics: "streams" in transactions ? [topic, { name: "results" }] : [topic],
        producers,
        consumers: [
          {
            ...group,
            ...(isNewProtocol && kafka === "4.4" ? { protocol: "consumer" } : { assignor }),
          },
          ...alone,
        ],
        ...transactions,
        faults: incidents.flatMap(([incident, at, length]) => incident(at, length)),
        admin: action === null ? [] : action[0](action[1]),
      };
      return { text: JSON.stringify(scenario), seed: String(seed) };
    },
  )
  .filter(isAccepted);

export function resolved({ text, seed }: Generated): ResolvedScenario {
  return resolveScenario(parseScenarioFile(text, "generated.yaml"), seed);
}

export function isAccepted(generated: Generated): boolean {
  try {
    resolved(generated);
    return true;
  } catch (error) {
    if (error instanceof ScenarioError) return false;
    throw error;
  }
}
