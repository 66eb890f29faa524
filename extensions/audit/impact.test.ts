/** Tests how an audit separates failovers from lasting outages, and decides that other settings did better. */
import { expect, test } from "vitest";
import { fakeTrial } from "../../src/campaign/testing/fake-trial.ts";
import { fakeOutcome } from "../../src/trial/outcome/testing/fake-outcome.ts";
import { isBetter } from "./audit.ts";
import { hidesOutage, impactOf, isHarmless, steadyImprovements } from "./impact.ts";
import { INCIDENTS } from "./incidents.ts";

function impacts(outcome, status = "expected") {
  const trial = { ...fakeTrial("a", { seed: "1" }), status, outcome: fakeOutcome(outcome) };
  return new Map([[INCIDENTS[0], impactOf([{ attack: { repairAfter: 90 }, trial }])]]);
}
const stalled = (seconds) => ({
  downtime: { writes: seconds * 1e6, reads: 0 },
  longestOutage: seconds * 1e6,
});

test("less loss outweighs a lasting outage, but not the other way around", () => {
  const [lossy, down] = [impacts({ lost: 10, ...stalled(5) }), impacts(stalled(95))];
  expect([isBetter(lossy, down), isBetter(down, lossy)]).toEqual([true, false]);
});

test("ending a lasting outage is a reason to change, and a faster failover is not", () => {
  expect(isBetter(impacts(stalled(89)), impacts(stalled(70)))).toBe(true);
  expect(isBetter(impacts(stalled(70)), impacts(stalled(9)))).toBe(false);
});

test("trials that prove nothing are never better", () => {
  expect(isBetter(impacts({ lost: 10 }), impacts({}, "inconclusive"))).toBe(false);
});

test("an outage until the repair is worse than a longer one that ends by itself", () => {
  const run = (outcome) => impacts(outcome).get(INCIDENTS[0]).worst;
  const lasting = run({ ...stalled(0), longestLeaderless: { from: 40e6, to: 200e6 } });
  const [passing, lossy] = [run({ ...stalled(61), duplicated: 2 }), run({ lost: 1 })];
  expect(impactOf([passing, lasting]).worst).toBe(lasting);
  expect(impactOf([lasting, lossy]).worst).toBe(lossy);
  expect([lasting, passing].map(hidesOutage)).toEqual([true, false]);
});

test("a difference counts if every seed shows it, or if it ends a loss", () => {
  const over = (...outcomes) =>
    impactOf(
      outcomes.map((one, i) => ({
        attack: {},
        trial: { ...fakeTrial("a", { seed: `${i}` }), outcome: fakeOutcome(one) },
      })),
    );
  const quick = over(stalled(9), stalled(10));
  expect(steadyImprovements(over(stalled(30), stalled(10)), quick)).toEqual([]);
  expect(steadyImprovements(over(stalled(30), stalled(20)), quick)).toEqual(["noWrites"]);
  expect(steadyImprovements(over({ lost: 3 }, {}), quick)).toEqual(["lost"]);
});

test("only a failover is harmless", () => {
  const outcomes = [stalled(12), stalled(40), { duplicated: 1 }];
  expect(outcomes.map((one) => isHarmless(impacts(one, "passed").get(INCIDENTS[0])))).toEqual([
    true,
    false,
    false,
  ]);
});
