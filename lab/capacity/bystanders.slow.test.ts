/** A limit or a throttle that changes nothing must not get the blame. The oracle is the same trial without it. */
import { describe, expect, it } from "vitest";
import { soakOnly } from "../../src/util/testing/samples.ts";
import { runFields } from "./scenarios.ts";

// With ZooKeeper, reordering the replicas starts an epoch, in which the follower does not know its lag.
const throttled = (rate) => ({
  kafka: "3.9",
  cluster: { config: { "follower.replication.throttled.rate": rate } },
  topics: [
    {
      name: "orders",
      replicas: [[1, 3]],
      config: { "follower.replication.throttled.replicas": "*" },
    },
    { name: "bulk", replicas: [[1]] },
  ],
  admin: [{ at: "5s", reassign: "orders-0", to: [3, 1] }],
});
const faulty = (fault) => ({ faults: [{ at: "5s", for: "5s", ...fault }] });

const CAUSES = {
  "a slow link": faulty({ latency: "b1", peers: "b3", by: "3s" }),
  "a slow follower's link": faulty({ latency: "b3", peers: "b1", by: "3s" }),
  "a narrow link": faulty({ bandwidth: "b1", peers: "b3", bytesPerSecond: 20 }),
  "a lossy link": faulty({ loss: "b1", peers: "b3", rate: "90%" }),
  "a stalled disk": faulty({ "disk-hang": "b3" }),
  "a pause": faulty({ pause: "b3" }),
  "a partition": faulty({ partition: "b1", peers: "b3" }),
  "a throttle": throttled(6_000),
  "a tight throttle": throttled(500),
};

describe.each(["3.9", ...soakOnly("4.4")])(
  "on Kafka %s, a leader that another topic saturates",
  (kafka) => {
    it.each(Object.keys(CAUSES).filter((name) => (CAUSES[name].kafka ?? kafka) === kafka))(
      "is not blamed for %s",
      (name) => {
        const [busy, unlimited] = [{ b1: { out: 200_000 } }, undefined].map((capacity) => {
          const { outcome, narrative } = runFields({
            kafka,
            capacity,
            timeouts: "fast",
            duration: "11s",
            topics: [
              { name: "orders", replicas: [[1, 3]] },
              { name: "bulk", replicas: [[1]] },
            ],
            producers: [
              { topics: ["orders"], rate: 5, padding: 2_000 },
              { topics: ["bulk"], rate: 4, padding: 55_000 },
            ],
            consumers: [{ topics: ["bulk"], config: { "max.partition.fetch.bytes": 50_000 } }],
            ...CAUSES[name],
          });
          const outages = outcome.outages.filter(({ partition }) => partition === "orders-0");
          const shrinks = narrative.filter(({ description }) =>
            /orders-0 shrinks/.test(description),
          );
          return { outages, text: JSON.stringify([outages, shrinks]) };
        });
        expect([busy.outages.length > 0, unlimited.outages.length > 0]).toEqual([true, true]);
        expect(busy.text).not.toContain("saturated");
        if (name.includes("throttle")) expect(busy.text).toContain("paused by its throttle");
      },
    );
  },
);

const BOTTLENECKS = {
  "the follower's network": { capacity: { b3: { in: 15_000 } } },
  "the leader's network": { capacity: { b1: { out: 115_000 } } },
  "the round trip": {
    zones: { names: ["a", "b", "c"], latency: "400ms", nodes: { b2: "a", p1: "a" } },
  },
};

describe.each(Object.keys(BOTTLENECKS))("a move that %s holds back", (name) => {
  const move = (throttle) =>
    runFields({
      timeouts: "medium",
      duration: "20s",
      converge: "6s",
      cluster: { config: { "replica.fetch.max.bytes": 12_000 } },
      topics: [{ name: "orders", replicas: [[1]] }],
      producers: [{ rate: 20, padding: 10_000, config: { acks: 1 } }],
      admin: [{ at: "12s", reassign: "orders-0", to: [1, 3], throttle }],
      ...BOTTLENECKS[name],
    });

  it("is blamed on a throttle only if that is the lower limit", () => {
    const isBlamed = (rate) => move(rate).outside.some(({ waiver }) => waiver === "throttled");
    expect([2_000, 160_000, 1_000_000].map(isBlamed)).toEqual([true, false, false]);
  });
});

it.each([
  [{ in: 50_000 }, "in", [], /no effect/],
  [{ in: 50_000 }, "both", [], /only in part/],
  [{ out: 50_000 }, "in", [], /^$/],
  [{}, "in", [{ capacity: "b1", bytesPerSecond: 9_000, at: "0s", for: "1500ms" }], /^$/],
])(
  "with the rates %j, a higher one for %s and %j gets the warning %s",
  (b1, direction, others, warning) => {
    const { notes = [] } = runFields({
      duration: "3s",
      capacity: { b1 },
      topics: [{ name: "orders" }],
      faults: [
        ...others,
        { capacity: "b1", direction, bytesPerSecond: 5_000_000, at: "1s", for: "1s" },
      ],
    });
    expect(notes.join()).toMatch(warning);
  },
);
