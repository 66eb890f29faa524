/** Tests how an audit decides that other settings did better. */
import { expect, test } from "vitest";
import { fakeTrial } from "../campaign/testing/fake-trial.ts";
import type { Outcome } from "../trial/outcome/outcome.ts";
import { fakeOutcome } from "../trial/outcome/testing/fake-outcome.ts";
import type { Status } from "../trial/status.ts";
import { impactOf, isBetter } from "./impact.ts";

const impact = (outcome: Partial<Outcome>, status: Status = "expected") =>
  impactOf([{ ...fakeTrial("a", { seed: "1" }), status, outcome: fakeOutcome(outcome) }]);
const stalled = (seconds: number) => ({ downtime: { writes: seconds * 1e6, reads: 0 } });

test("less loss outweighs a longer outage, but not the other way around", () => {
  const [lossy, slow] = [impact({ lost: 10, ...stalled(5) }), impact(stalled(60))];
  expect([isBetter(lossy, slow), isBetter(slow, lossy)]).toEqual([true, false]);
});

test("a small difference does not count", () => {
  expect(isBetter(impact(stalled(30)), impact(stalled(25)))).toBe(false);
  expect(isBetter(impact(stalled(3)), impact(stalled(1)))).toBe(false);
});

test("trials that prove nothing are never better", () => {
  expect(isBetter(impact({ lost: 10 }), impact({}, "inconclusive"))).toBe(false);
});
