/** Whole trials with limited networks, replication throttles and reads from followers. */
import { describe, expect, it } from "vitest";
import { RACK_AWARE_SELECTOR } from "../model/kafka/config.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { SECOND } from "../sim/index.ts";
import { Trial } from "./trial.ts";

function resolved(fields: object) {
  const file = {
    timeouts: "fast",
    duration: "8s",
    topics: [{ name: "orders", replicas: [[1, 2, 3]] }],
    producers: [{ rate: 4 }],
    ...fields,
  };
  return resolveScenario(parseScenarioFile(JSON.stringify(file), "test.yaml"), "1");
}

/** Also returns the observations of one kind, with their seconds since the start of the load. */
function run(fields: object, kind = "FetchServed", variant = null) {
  const trial = new Trial({ scenario: resolved(fields), seed: "1", variant });
  const seen = [];
  trial.world.observers.on(kind, (o, _node, at) => {
    if (trial.phases.length < 4) seen.push({ ...o, second: (at - trial.phases[0]?.to) / SECOND });
  });
  return { ...trial.run(), seen };
}

describe("a node's capacity", () => {
  it("is the state of an outage and the reason for an ISR shrink", () => {
    const { verdict, outcome, narrative } = run({
      producers: [{ rate: 2, padding: 10_000 }],
      faults: [{ capacity: "b2", direction: "in", bytesPerSecond: 2000, at: "1s", for: "6s" }],
    });
    const description = "b2's inbound network is saturated";
    expect(verdict).toBe("held");
    expect(outcome.outages[0].spans).toContainEqual(
      expect.objectContaining({ state: "saturated", description }),
    );
    expect(narrative.map((line) => line.description).join()).toContain(
      `shrinks to b1, b3, because ${description}`,
    );
  });

  it("makes a trial inconclusive if a backlog outlasts it", () => {
    const { verdict, why } = run({
      converge: "3s",
      capacity: { b2: { in: 8000 } },
      producers: [{ rate: 2, padding: 20_000 }],
    });
    expect([verdict, why]).toEqual([
      "unknown",
      expect.stringContaining("b2's fetches time out while b2's inbound network is saturated"),
    ]);
  });

  it.each([0, -5, "fast", 0.5])("rejects a rate of %s wherever one can be written", (rate) => {
    const set = { "leader.replication.throttled.rate": rate };
    for (const fields of [
      { capacity: { b1: { in: rate } } },
      { cluster: { config: set } },
      { faults: [{ capacity: "b1", at: "1s", bytesPerSecond: rate }] },
      { admin: [{ at: "1s", "configure-broker": "b1", set }] },
      { admin: [{ at: "1s", reassign: "orders-0", to: [1], throttle: rate }] },
    ])
      expect(() => resolved(fields)).toThrow(/(\.in|rate"\]|bytesPerSecond|throttle): expected/);
  });
});

describe("a replication throttle", () => {
  /** Moves 200 kB to b2, and returns the seconds that it takes. */
  function move({ config = {}, topic = {}, throttle, admin = [] }) {
    const sends = Array.from({ length: 20 }, (_, i) => ({ at: `${20 * i}ms`, to: "orders-0" }));
    const { seen, verdict } = run(
      {
        duration: "5s",
        cluster: { brokers: 2, zookeeper: 1, config: { "replica.fetch.max.bytes": 1, ...config } },
        topics: [{ name: "orders", replicas: [[1]], config: topic }],
        producers: [{ sends, padding: 9_900 }],
        admin: [{ at: "1s", reassign: "orders-0", to: [2], throttle }, ...admin],
      },
      "ReassignmentCompleted",
    );
    expect(verdict).toBe("held");
    return Math.round(seen[0].second - 1);
  }

  it.each([
    ["leader", "0:1", "0:2"],
    ["follower", "0:2", "0:1"],
  ])("on the %s slows down only a listed replica", (side, own, other) => {
    const config = { [`${side}.replication.throttled.rate`]: 25_000 };
    const seconds = (list) =>
      move({ config, topic: { [`${side}.replication.throttled.replicas`]: list } });
    expect([seconds(own), seconds(other)]).toEqual([8, 0]);
  });

  it("can be removed during a move", () => {
    const unset = ["leader", "follower"].map((side) => `${side}.replication.throttled.rate`);
    expect(
      move({ throttle: 1000, admin: [{ at: "4s", "configure-broker": "brokers", unset }] }),
    ).toBe(3);
  });

  it("stays after its move, and holds back a replica only once that is out of sync", () => {
    const { outside, verdict, outcome } = run({
      converge: "4s",
      cluster: { config: { "replica.fetch.max.bytes": 1 } },
      topics: [{ name: "orders", replicas: [[1, 3]] }],
      producers: [{ rate: 4, padding: 2000, start: "1s" }],
      admin: [{ at: "0s", reassign: "orders-0", to: [1, 2], throttle: 1000 }],
      faults: [{ stop: "b2", at: "4s", for: "2s" }],
    });
    expect([verdict, outside[0]?.waiver, outcome.outages]).toEqual(["held", "throttled", []]);
  });
});

describe("a consumer with a rack", () => {
  const cluster = {
    racks: ["a", "b", "c"],
    config: { "replica.selector.class": RACK_AWARE_SELECTOR },
  };
  const inRack = (rack, config = {}) => ({
    cluster,
    consumers: [{ config: { "client.rack": rack, ...config } }],
  });
  const sources = ({ seen }) =>
    seen.map(({ broker }) => broker).filter((id, i, all) => id !== all[i - 1]);

  it.each([
    ["a", 1],
    ["b", 2],
    ["z", 1],
  ])("%s reads from b%i", (rack, broker) => {
    const result = run({
      ...inRack(rack),
      duration: "2s",
      producers: [{ rate: 4, start: "500ms" }],
    });
    expect([result.verdict, sources(result)]).toEqual(["held", [broker]]);
  });

  it("returns to the leader while its follower is down", () => {
    expect(
      sources(run({ ...inRack("b"), faults: [{ kill: "b2", at: "1s", for: "4s" }] })).slice(-3),
    ).toEqual([2, 1, 2]);
  });

  it("stays with a follower that has fallen behind until its preference expires", () => {
    const { seen, outcome } = run({
      ...inRack("b", { "metadata.max.age.ms": 6000 }),
      faults: [{ partition: "b2", peers: "b1", at: "1s" }],
    });
    expect(seen.find(({ second }) => second > 1.1)).toMatchObject({
      broker: 1,
      second: expect.closeTo(6.2, 0),
    });
    expect(
      outcome.outages.flatMap(({ spans }) => spans.map(({ description }) => description)),
    ).toContain("c1 reads from the follower b2, which is cut off from b1");
  });

  it("catches a follower that serves above its high watermark", () => {
    const { violations } = run(
      { ...inRack("b"), duration: "2s" },
      undefined,
      "follower-exposes-uncommitted",
    );
    expect(violations[0].check).toBe("ReadBelowHighWatermark");
  });
});

it("leaves a replica selector of the user's own untested", () => {
  const config = { "replica.selector.class": "com.example.Nearest" };
  expect(run({ cluster: { config }, duration: "1s" }).requirements).toMatchObject([
    { kind: "setting", state: "untested" },
  ]);
});

it.each([
  { consumers: [{ config: { "client.rack": 1 } }] },
  { consumers: [{ config: { "client.rack": "z" } }] },
])("only notes that %j has no effect, because it has none on Kafka either", (fields) => {
  expect(resolved(fields).notes).toMatchObject([
    { warning: expect.stringContaining("client.rack") },
  ]);
  expect(run({ ...fields, duration: "1s" }).requirements).toEqual([]);
});

it.each([
  { cluster: { config: { "replication.quota.window.num": "many" } } },
  { cluster: { config: { "replication.quota.window.size.seconds": 0 } } },
  { topics: [{ name: "orders", config: { "leader.replication.throttled.replicas": "all" } }] },
  { topics: [{ name: "orders", config: { "follower.replication.throttled.replicas": "0-1" } }] },
])("rejects the invalid value in %j", (fields) => {
  expect(() => run({ ...fields, duration: "1s" })).toThrow(/replication\..*expected/s);
});
