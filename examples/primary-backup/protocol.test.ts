import * as fc from "fast-check";
import { faultPlans } from "kafka-trial/fast-check";
import { expect, test } from "vitest";
import { primaryBackup } from "./protocol.ts";

const faults = faultPlans({
  kinds: ["kill", "power-off", "partition", "slow-disk"],
  targets: ["primary", "backup"],
  triggers: false,
  within: "2s",
  maxDuration: "2s",
});
const seeds = fc.noShrink(fc.nat(9999));

function run(seed, plan, fixed) {
  const { simulation, acknowledged } = primaryBackup(seed, fixed);
  simulation.inject(plan);
  return { violation: simulation.run("6s"), acknowledged, fingerprint: simulation.fingerprint };
}

test("a property finds the bug, shrinks it to two faults and replays it", async () => {
  // The last run that fails is the smallest.
  let plan = [];
  let seed = 0;
  const property = fc.property(faults, seeds, (triedPlan, triedSeed) => {
    const holds = run(triedSeed, triedPlan, false).violation === null;
    if (!holds) [plan, seed] = [triedPlan, triedSeed];
    return holds;
  });
  await expect(async () => fc.assert(property, { seed: 1, numRuns: 500 })).rejects.toThrow();

  // A slow disk opens the window, and the power loss falls into it.
  expect(plan).toHaveLength(2);
  expect(plan).toContainEqual(expect.objectContaining({ "slow-disk": "primary" }));
  expect(plan).toContainEqual(expect.objectContaining({ "power-off": "primary" }));

  const replay = run(seed, plan, false);
  expect(replay.violation.message).toMatch(/was acknowledged, but the backup does not have it/);
  expect(run(seed, plan, false).fingerprint).toBe(replay.fingerprint);
  expect(run(seed, plan, true).violation).toBeNull();
});

test("syncing before forwarding fixes it", async () => {
  const property = fc.property(
    faults,
    seeds,
    (plan, seed) => run(seed, plan, true).violation === null,
  );
  await fc.assert(property, { seed: 1, numRuns: 200 });
  expect(run(1, [], true).acknowledged.size).toBeGreaterThan(50);
});
