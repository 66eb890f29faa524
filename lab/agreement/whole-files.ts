/** Generates whole scenario files: several topics, transactions, groups, unusual settings and a few faults. */
import fc from "fast-check";
import { stringify } from "yaml";

export interface WholeFile {
  readonly text: string;
  /** The kind of each fault. */
  readonly kinds: readonly string[];
}

type Settings = { readonly [key: string]: string | number | boolean };

/** Most files have none or one of these. */
function someOf(...settings: Settings[]): fc.Arbitrary<Settings> {
  return fc.subarray(settings, { maxLength: 2 }).map((own) => Object.assign({}, ...own));
}

const TOPIC = fc.record({
  partitions: fc.constantFrom(1, 1, 2, 3),
  replicationFactor: fc.constantFrom(3, 3, 3, 2),
  config: someOf(
    { "min.insync.replicas": 1 },
    { "unclean.leader.election.enable": true },
    { "segment.ms": 300 },
    { "flush.messages": 5 },
    { "cleanup.policy": "compact" },
    { "retention.ms": 2000 },
  ).map((config) => ({ "min.insync.replicas": 2, ...config })),
});

const PRODUCER = fc.record({
  rate: fc.constantFrom(5, 20, 40),
  config: someOf(
    { "enable.idempotence": false },
    { "enable.idempotence": false, acks: 1 },
    { "linger.ms": 50 },
    { "delivery.timeout.ms": 3500, "request.timeout.ms": 1000 },
    { "max.in.flight.requests.per.connection": 1 },
  ),
});

const BROKERS = someOf(
  { "offsets.topic.replication.factor": 1 },
  { "transaction.state.log.replication.factor": 1, "transaction.state.log.min.isr": 1 },
  { "leader.imbalance.check.interval.seconds": 1 },
  { "controlled.shutdown.enable": false },
  { "replica.fetch.max.bytes": 200 },
);

function faultsWith(damage: string): fc.Arbitrary<object[]> {
  const fault = fc
    .tuple(
      fc.constantFrom<[string, object]>(
        [damage, {}],
        ["kill", {}],
        ["stop", {}],
        ["pause", {}],
        ["partition", { peers: "servers" }],
        ["partition", { peers: "servers" }],
        ["partition", { peers: "brokers" }],
        ["partition", { peers: "clients", direction: "out" }],
      ),
      fc.constantFrom("leader(a-0)", "leader(a-0)", "leader(b-0)", "b2"),
      fc.integer({ min: 500, max: 3000 }),
      fc.constantFrom(200, 2500, 4500),
    )
    .map(([[kind, fields], target, at, length]) => ({
      [kind]: target,
      ...fields,
      at: `${at}ms`,
      for: `${length}ms`,
    }));
  return fc.array(fault, { minLength: 1, maxLength: 2 });
}

export const WHOLE_FILES: fc.Arbitrary<WholeFile> = fc
  .constantFrom("power-off" as const, "wipe-disk" as const)
  .chain((damage) =>
    fc
      .record({
        kafka: fc.constantFrom("3.9", "4.4"),
        config: BROKERS,
        topics: fc.tuple(TOPIC, TOPIC),
        producers: fc.tuple(PRODUCER, PRODUCER),
        hasTransfers: fc.boolean(),
        hasGroup: fc.boolean(),
        faults: faultsWith(damage),
      })
      .map(({ kafka, config, topics, producers, hasTransfers, hasGroup, faults }) => {
        const names = ["a", "b"];
        const file = {
          kafka,
          timeouts: "fast",
          duration: "8s",
          cluster: { [kafka === "4.4" ? "controllers" : "zookeeper"]: 1, config },
          topics: [
            ...topics.map((topic, index) => ({ name: names[index], ...topic })),
            ...(hasTransfers ? [{ name: "accounts", config: { "min.insync.replicas": 2 } }] : []),
          ],
          producers: producers.map((group, index) => ({ topics: [names[index]], ...group })),
          ...(hasTransfers && { transfers: { count: 1, rate: 3, topic: "accounts" } }),
          consumers: [{ topics: names, ...(hasGroup && { group: "billing" }) }],
          faults,
        };
        const kinds = faults.map((fault) => Object.keys(fault)[0] as string);
        return { text: stringify(file), kinds };
      }),
  );
