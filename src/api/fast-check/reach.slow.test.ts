/** A pass is worth only as much as its runs have reached, so each rate has a floor. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { sized, soakOnly, soakSeed } from "../../util/testing/samples.ts";
import { clusters, faultPlans, settings, TrialStatistics, trialProperty } from "./index.ts";

const RUNS = sized(15, 30);

function search(mode, faults) {
  const statistics = new TrialStatistics();
  const results = [];
  const parts = {
    cluster: clusters({ mode, partitions: 1 }),
    settings: settings({ acks: "all", "min.insync.replicas": 2 }),
    faults,
  };
  const note = ({ counts, coverage }) => void results.push({ ...counts, ...coverage.exposure });
  fc.assert(trialProperty(parts, note, { statistics }), { seed: 1, numRuns: RUNS });
  const mean = (read) => results.reduce((sum, result) => sum + read(result), 0) / results.length;
  return { shareOf: (label) => statistics.counts.get(label) / RUNS, mean };
}

test("default clusters have a quorum of three or five, and half of them have ZooKeeper", () => {
  const sample = fc.sample(clusters(), 1_000);
  expect(new Set(sample.map(({ quorum }) => quorum))).toEqual(new Set([3, 5]));
  expect(sample.filter(({ mode }) => mode === "zookeeper").length / 1_000).toBeCloseTo(0.5, 1);
});

test.each(["zookeeper", "kraft"])(
  "dense faults reach every layer on %s, while writes go on",
  (mode) => {
    const { shareOf, mean } = search(mode, faultPlans({ dense: true }));
    const floors = {
      "quorum election": 0.3,
      "expired session": 0.3,
      "controller election": 0.3,
      "leader election": 0.3,
      "log truncation": 0.05,
      retransmission: 0.5,
    };
    for (const [label, floor] of Object.entries(floors))
      expect(shareOf(label), label).toBeGreaterThanOrEqual(floor);
    expect(mean(({ acknowledged }) => acknowledged)).toBeGreaterThan(50);
    expect(mean(({ loss }) => loss.exempt / loss.total)).toBeLessThan(0.2);
  },
);

test.each(["zookeeper", "kraft"])(
  "four faults reach the quorum on %s, and drop packets",
  (mode) => {
    const { shareOf } = search(mode, faultPlans({ kinds: ["kill", "partition", "loss"] }));
    expect(shareOf("quorum election")).toBeGreaterThanOrEqual(0.15);
    expect(shareOf("retransmission")).toBeGreaterThanOrEqual(0.3);
  },
);

test.each(["kill", ...soakOnly("power-off", "pause")])(
  "a session that a long %s expires is counted",
  (kind) => {
    const statistics = new TrialStatistics();
    const faults = [{ [kind]: "b2", at: "1s", for: "5s" }];
    const property = trialProperty({ faults }, () => true, { statistics });
    fc.assert(property, { seed: 1, numRuns: 6 });
    expect(statistics.counts.get("expired session")).toBe(6);
  },
);

test("mixed faults raise no false alarm on a compacted topic", () => {
  const compacted = settings({
    acks: "all",
    "min.insync.replicas": 2,
    "cleanup.policy": "compact",
  });
  const property = trialProperty(
    { settings: compacted, faults: faultPlans({ mixed: true }) },
    () => true,
  );
  fc.assert(property, { seed: soakSeed ?? 2, numRuns: sized(8, 200), endOnFailure: true });
});

test("shortened sessions survive the death of one ZooKeeper server, as Kafka's own do", () => {
  const statistics = new TrialStatistics();
  const parts = {
    cluster: clusters({ mode: "zookeeper", partitions: 1 }),
    workload: { duration: "6s", producers: [{ rate: 1 }], consumers: [] },
    faults: faultPlans({ kinds: ["kill"], targets: ["zk-leader", "any(zookeeper)"], maxFaults: 1 }),
  };
  fc.assert(
    trialProperty(parts, () => true, { statistics }),
    { seed: 1, numRuns: sized(30, 100) },
  );
  expect(statistics.counts.get("expired session") ?? 0).toBe(0);
});
