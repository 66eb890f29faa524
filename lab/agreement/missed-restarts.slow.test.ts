/** One fault hides a restart only if it ends within milliseconds of the session. These trials aim there. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { parseScenarioFile, resolveScenario, runTrial } from "../../entries/index.ts";
import { soakOnly } from "../../src/util/testing/samples.ts";
import { compareWithSearch, reproductionOf } from "./compare.ts";
import { harmsOf } from "./harms.ts";
import { isSafe, SETTINGS } from "./settings.ts";
import { scenarioOf } from "./trials.ts";

/** Returns null unless the fault hits the leader. */
function msUntilSessionEnds(trial) {
  const { seed } = trial;
  const ends = new Map();
  let crashedAt = null;
  runTrial({
    scenario: resolveScenario(parseScenarioFile(scenarioOf(trial), "probe.yaml"), seed),
    seed,
    onWorld({ world, view }) {
      view.onRegistration((broker, isLive, at) => isLive || ends.set(broker, at));
      world.observers.onAny((_fact, _node, at) => {
        if (view.liveBrokers.has(1) && !world.nodeNamed("b1").running) crashedAt ??= at;
      });
    },
  });
  return ends.has(1) ? Math.round((ends.get(1) - crashedAt) / 1000) : null;
}

test.each(["power-off", ...soakOnly("wipe-disk")])(
  "the search has the loss of a %s that ends together with the controller's session",
  (kind) => {
    const clusters = SETTINGS.filter(
      (settings) => isSafe(settings) && settings.mode === "zookeeper",
    );
    const property = fc.property(clusters, fc.nat(), (settings, seed) => {
      const lasting = (forMs) => ({
        settings: { ...settings, timeouts: "fast" },
        faults: [{ action: { [kind]: "controller" }, atMs: 1000, forMs }],
        rate: 10,
        startMs: 0,
        seed: String(seed),
      });
      const endMs = msUntilSessionEnds(lasting(3000));
      fc.pre(endMs !== null);
      const aimed = Array.from({ length: 20 }, (_, index) => lasting(endMs - 2 * index));
      const harmful = aimed.find((trial) => harmsOf(trial).some(({ harm }) => harm === "loss"));
      fc.pre(harmful !== undefined);
      for (const comparison of compareWithSearch(harmful))
        expect(comparison.agreement, reproductionOf(comparison)).toBe("found");
    });
    fc.assert(property, { numRuns: 2, endOnFailure: true });
  },
);
