import { describe, expect, it } from "vitest";
import { readSettingsFile } from "../../extensions/settings-files/settings-file.ts";
import { BROKER_DEFAULTS, RACK_AWARE_SELECTOR } from "../../src/model/kafka/config.ts";
import { asProperty } from "../../src/scenario/real/real-settings.ts";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../src/scenario/scenario-file.ts";
import { SECOND } from "../../src/sim/index.ts";
import { Trial } from "../../src/trial/trial.ts";
import { seeds, soakOnly } from "../../src/util/testing/samples.ts";
import { runGenerated } from "./scenarios.ts";

function resolved(fields, overrides = []) {
  const file = { duration: "5s", topics: [{ name: "orders" }], ...fields };
  return resolveScenario(parseScenarioFile(JSON.stringify(file), "test.yaml"), "1", overrides);
}

const run = (fields) => new Trial({ scenario: resolved(fields), seed: "1" }).run();

it("finds no violation in generated trials with limits, throttles and reads from followers", () => {
  // In the last two, the high watermark waits for a throttled replica that was recently caught up.
  const fixed = [...Array.from({ length: 20 }, (_, i) => i + 51), 5209, 7950];
  const results = seeds(fixed, 300).map((seed) => runGenerated(`${seed}`));
  expect(
    results.flatMap(({ seed, violations }) =>
      violations.map(({ observed }) => `${seed}: ${observed}`),
    ),
  ).toEqual([]);
  const states = results.flatMap(({ outcome }) =>
    outcome.outages.flatMap(({ spans }) => spans.map(({ state }) => state)),
  );
  expect(states).toEqual(expect.arrayContaining(["saturated", "read-replica"]));
  expect(results.flatMap(({ outside }) => outside.map(({ waiver }) => waiver))).toContain(
    "throttled",
  );
});

it.each([100, 499, 500, 501, 20_000])(
  "counts a padding of %i bytes against a capacity",
  (padding) => {
    const sends = Array.from({ length: Math.ceil(60_000 / padding) }, () => ({
      at: "0s",
      to: "orders-0",
    }));
    const { outcome } = run({
      capacity: { p1: { out: 20_000 } },
      producers: [{ padding, sends, maxOpen: 1_000 }],
    });
    expect(outcome.latency.max / SECOND).toBeGreaterThan(3);
    expect(outcome.latency.max / SECOND).toBeLessThan(4.5);
  },
);

it.each([
  ["c1", /c1's inbound network (is|was still) saturated/],
  ["b3", /b3's inbound network (is|was still) saturated/],
])("does not let a throttled move excuse the backlog of %s", (node, why) => {
  const result = run({
    duration: "30s",
    converge: "10s",
    capacity: { [node]: { in: 1_500 } },
    cluster: { brokers: 4, config: { "replica.fetch.max.bytes": 5_000 } },
    topics: [
      { name: "orders", replicas: [[1, 2]] },
      { name: "payments", replicas: [[1, 2, 3]] },
    ],
    producers: [{ rate: 20, padding: 1_000, config: { acks: 1 } }],
    consumers: [{}],
    admin: [{ at: "10s", reassign: "orders-0", to: [1, 4], throttle: 2_000 }],
  });
  expect(result.outside.map(({ waiver }) => waiver)).toContain("throttled");
  expect([result.verdict, result.why]).toEqual(["unknown", expect.stringMatching(why)]);
});

it.each(["RackAwareReplicaSelector", "com.example.Nearest"])(
  "warns about --set with the selector %s",
  (value) => {
    const { notes } = resolved({}, [{ key: "replica.selector.class", value }]);
    expect(notes.map(({ warning }) => warning)).toEqual([expect.stringContaining("not simulated")]);
  },
);

const CLUSTERS = ["3.9", "4.4"].map((kafka) => ({ kafka, timeouts: "fast", converge: "15s" }));

describe.each(CLUSTERS)("on Kafka $kafka", (cluster) => {
  it.each([[[], 50], [[{}], 9_000], ...soakOnly([[{}], 50])])(
    "expects what waits for a throttled replica, with the consumers %j and the rate %i",
    (consumers, rate) => {
      const config = { "min.insync.replicas": 2, "follower.replication.throttled.replicas": "*" };
      const { status, outside } = run({
        ...cluster,
        duration: "10s",
        cluster: {
          config: { "follower.replication.throttled.rate": rate, "replica.fetch.max.bytes": 9_000 },
        },
        topics: [{ name: "orders", replicas: [[1, 3]], config }],
        producers: [{ rate: 40, padding: 9_000, config: { acks: 1 } }],
        consumers,
        faults: [{ "wipe-disk": "b3", at: "7s", for: "2s" }],
      });
      expect([status, ...new Set(outside.map(({ waiver }) => waiver))]).toEqual([
        "expected",
        "throttled",
      ]);
    },
  );

  it.each([{ c1: { in: 900 } }, ...soakOnly({ c1: { in: 20 } })])(
    "never passes a reader that %j starves",
    (capacity) => {
      const load = { producers: [{ rate: 20, padding: 3_000 }], consumers: [{}] };
      expect(run({ ...cluster, ...load, capacity, checkRecovery: true }).status).toBe(
        "inconclusive",
      );
    },
  );

  it.each([
    [{ b1: { in: 90_000 } }, { "linger.ms": 2_000 }, {}],
    [{ b1: { out: 90_000 } }, {}, { "fetch.min.bytes": 50_000, "fetch.max.wait.ms": 2_000 }],
  ])(
    "does not blame %j for a wait that the client has without it",
    (capacity, producer, consumer) => {
      const { outcome } = run({
        ...cluster,
        capacity,
        topics: ["orders", "bulk"].map((name) => ({ name, replicas: [[1]] })),
        producers: [
          { rate: 5, topics: ["orders"], config: producer },
          { rate: 10, padding: 10_000, topics: ["bulk"] },
        ],
        consumers: [{ topics: ["orders"], config: consumer }, { topics: ["bulk"] }],
      });
      const spans = outcome.outages.flatMap((one) =>
        one.partition === "orders-0" ? one.spans : [],
      );
      expect([...new Set(spans.map(({ state }) => state))]).toEqual(["setting"]);
    },
  );
});

it("does not blame an ISR shrink on the direction that carries no records to the follower", () => {
  const { narrative } = run({
    timeouts: "fast",
    duration: "10s",
    capacity: { b1: { in: 90_000 } },
    cluster: { config: { "replica.fetch.max.bytes": 1 } },
    zones: { names: ["a", "b", "c"], latency: "80ms", nodes: { p1: "a" } },
    topics: [{ name: "orders", replicas: [[1, 2]] }],
    producers: [{ rate: 50, padding: 2_000, config: { acks: 1, "batch.size": 1 } }],
  });
  expect(narrative.map(({ description }) => description).join()).toContain("shrinks to b1 (");
});

it("gives no broker setting to real Kafka's topics", () => {
  const keys = Object.keys(BROKER_DEFAULTS).map(
    (key) => asProperty({ key, value: RACK_AWARE_SELECTOR }).key,
  );
  expect(keys.filter((key) => key.startsWith("topics["))).toEqual([]);
});

it.each(["leader.replication.throttled.replicas", "follower.replication.throttle.rate"])(
  "rejects %s in a broker's file, like any other near miss",
  (key) => {
    expect(() => readSettingsFile(`broker.id=1\n${key}=1\n`, "server.properties")).toThrow(key);
  },
);
