/** A leader may reject a producer's first batches and accept the next. These trials aim at that moment. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { parseScenarioFile, resolveScenario, runTrial } from "../../entries/index.ts";
import { soakOnly } from "../../src/util/testing/samples.ts";
import { compareWithSearch, reproductionOf } from "./compare.ts";
import { harmsOf } from "./harms.ts";
import { SETTINGS } from "./settings.ts";
import { scenarioOf } from "./trials.ts";

/** Returns the time since the start of the load at which such an observation last came. */
function msUntilLast(kind, trial) {
  const { seed } = trial;
  let lastAt = 0;
  const { phases } = runTrial({
    scenario: resolveScenario(parseScenarioFile(scenarioOf(trial), "probe.yaml"), seed),
    seed,
    onWorld({ world }) {
      world.observers.on(kind, ({ topic }, _node, at) => {
        if (topic === "orders") lastAt = at;
      });
    },
  });
  return Math.round((lastAt - phases[0].to) / 1000);
}

/** Starts the producer at several times before an observation, until one of its trials reorders. */
function expectReorderingBefore(kind, trial, leadMs = 200) {
  const startingAt = (startMs) => ({ ...trial, startMs });
  const lastMs = msUntilLast(kind, startingAt(8000));
  const aimed = Array.from({ length: 20 }, (_, index) => startingAt(lastMs - leadMs - 30 * index));
  const harmful = aimed.find((one) => harmsOf(one).some(({ harm }) => harm === "reorder"));
  fc.pre(harmful !== undefined);
  for (const comparison of compareWithSearch(harmful))
    expect(comparison.agreement, reproductionOf(comparison)).toBe("found");
}

const IDEMPOTENT = { acks: "all", "enable.idempotence": true };
const ONCE = { numRuns: 1, maxSkipsPerRun: 10, endOnFailure: true };

test.each(["kill", ...soakOnly("stop")])(
  "the search has the reordering of a follower that returns from a %s",
  (kind) => {
    const clusters = SETTINGS.filter(({ replicas }) => replicas > 1);
    const property = fc.property(clusters, fc.nat(), (cluster, seed) => {
      const topic = { "min.insync.replicas": cluster.replicas };
      expectReorderingBefore("IsrCommitted", {
        settings: { ...cluster, timeouts: "fast", broker: {}, topic, producer: IDEMPOTENT },
        faults: [{ action: { [kind]: "b2" }, atMs: 0, forMs: 4000 }],
        rate: 50,
        distant: { node: "p1", latencyMs: 40 },
        seed: String(seed),
      });
    });
    fc.assert(property, ONCE);
  },
);

test.each(["kraft", ...soakOnly("zookeeper")])(
  "with only stops, the search has the reordering of a distant leader that hands over, with %s",
  (mode) => {
    const clusters = SETTINGS.filter((cluster) => cluster.mode === mode && cluster.replicas > 1);
    const property = fc.property(clusters, fc.nat(), (cluster, seed) => {
      const producer = { ...IDEMPOTENT, "metadata.max.age.ms": 100 };
      expectReorderingBefore("BecameLeader", {
        settings: { ...cluster, timeouts: "fast", broker: {}, topic: {}, producer },
        faults: [{ action: { stop: "b1" }, atMs: 2000, forMs: 4000 }],
        only: ["stop"],
        rate: 20,
        distant: { node: "b1", latencyMs: 100 },
        seed: String(seed),
      });
    });
    fc.assert(property, ONCE);
  },
);

test("the search has the reordering of a single replica that gets its session back", () => {
  const clusters = SETTINGS.filter(({ mode }) => mode === "kraft");
  const property = fc.property(clusters, fc.nat(), (cluster, seed) => {
    // The producer needs about a second to get its ID from that broker.
    expectReorderingBefore(
      "BecameLeader",
      {
        settings: {
          ...cluster,
          brokers: 1,
          replicas: 1,
          timeouts: "default",
          broker: {},
          topic: {},
          producer: IDEMPOTENT,
        },
        faults: [{ action: { partition: "b1", peers: "controllers" }, atMs: 1000, forMs: 11_500 }],
        rate: 20,
        distant: { node: "p1", latencyMs: 100 },
        seed: String(seed),
      },
      1000,
    );
  });
  fc.assert(property, ONCE);
});
