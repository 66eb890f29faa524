/** Generates small files with racks, zones, brokers that differ and operator actions, and a question for each. */
import fc from "fast-check";
import { weighted } from "./weighted.ts";

export interface Layout {
  /** The fields of the scenario, which has no faults. */
  readonly file: {
    readonly cluster: { readonly brokers: number; readonly racks: readonly string[] };
    readonly zones?: { readonly names: readonly string[] };
  };
  readonly failOn: "loss" | "unavailable";
  /** The words of `--also`. */
  readonly also: readonly string[];
}

const DIFFERENCES = fc.constantFrom<object>(
  { "message.max.bytes": 200 },
  { "min.insync.replicas": 1 },
  { "min.insync.replicas": 3 },
  { "unclean.leader.election.enable": true },
  { "controlled.shutdown.enable": false },
  { "log.flush.interval.messages": 1 },
  { "num.replica.fetchers": 2 },
);

const ACTIONS = fc.constantFrom<readonly object[]>(
  [{ at: "1s", elect: "preferred" }],
  [{ at: "1s", "add-partitions": "a", count: 3 }],
  [{ at: "1s", reassign: "a-0", to: [3, 1, 2] }],
  [{ at: "1s", reassign: "a-0", to: [2, 3] }],
  [
    { at: "1s", configure: "a", set: { "min.insync.replicas": 1 } },
    { at: "2s", reassign: "a-0", to: [2] },
  ],
  [
    { at: "1s", configure: "a", set: { "unclean.leader.election.enable": true } },
    { at: "2s", configure: "a", unset: ["unclean.leader.election.enable"] },
  ],
  // Only a fault between the two reassignments does harm.
  [
    {
      at: "500ms",
      configure: "a",
      set: { "unclean.leader.election.enable": true, "min.insync.replicas": 1 },
    },
    { at: "1s", reassign: "a-0", to: [3] },
    { at: "3500ms", reassign: "a-0", to: [3, 1] },
  ],
  [
    { at: "1s", "delete-topic": "a" },
    { at: "2s", "create-topic": "a", replicationFactor: 2 },
  ],
);

export const LAYOUTS: fc.Arbitrary<Layout> = fc
  .record({
    kafka: fc.constantFrom("3.9", "4.4"),
    brokers: fc.constantFrom(3, 4),
    racks: weighted([3, ["a", "b", "c"]], [1, ["a", "b"]]),
    zones: weighted<string[] | null>([2, null], [1, ["a", "b", "c"]], [1, ["a", "b"]]),
    differing: fc.tuple(fc.integer({ min: 1, max: 3 }), DIFFERENCES),
    admin: fc.oneof(fc.constant([]), ACTIONS),
    acks: weighted<string | number>([3, "all"], [1, 1]),
    failOn: fc.constantFrom("loss" as const, "unavailable" as const),
    also: weighted<string[]>([3, ["rack"]], [1, []], [1, ["wipe-disk"]]),
  })
  .map(({ kafka, brokers, racks, zones, differing: [id, settings], admin, acks, ...question }) => ({
    ...question,
    file: {
      kafka,
      timeouts: "fast",
      duration: "6s",
      cluster: {
        [kafka === "4.4" ? "controllers" : "zookeeper"]: zones === null ? 1 : 3,
        brokers,
        racks,
        config: { "min.insync.replicas": 2, "auto.create.topics.enable": false },
        brokerConfig: { [id]: settings },
      },
      ...(zones !== null && { zones: { names: zones } }),
      topics: [{ name: "a", partitions: 2 }],
      // With three producers, each zone has one.
      producers: [
        {
          count: zones === null ? 1 : 3,
          rate: 4,
          padding: 300,
          config: { acks: question.failOn === "loss" ? acks : "all" },
        },
      ],
      admin,
    },
  }));
