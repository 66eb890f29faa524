/** Shrinking does little work, and fast-check's `seed` and `path` repeat its result. */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { parseDuration } from "../../sim/index.ts";
import { clusters, faultPlans, settings, trialProperty, workloads } from "./index.ts";

const cwd = mkdtempSync(join(tmpdir(), "shrinking-"));
afterAll(() => rmSync(cwd, { recursive: true }));
afterEach(() => vi.restoreAllMocks());

const cluster = clusters({ kafka: "4.4", brokers: 3, quorum: 1, partitions: 1 });
const leaderStays = {
  name: "leader-stays",
  attach: (observers, fail) => observers.on("PartitionLeaderElected", () => fail("it moved")),
};
const CLAIMS = {
  loss: [({ outcome }) => outcome.lost === 0, {}],
  invariant: [() => true, { invariants: [leaderStays] }],
  "no finding": [({ plan }) => plan.faults.length < 2, {}],
};
const PLANS = { dense: { dense: "partition" }, mixed: { mixed: true }, related: {} };

function propertyOf(claim, plan, parts = {}, [predicate, options] = CLAIMS[claim]) {
  const all = { cluster, settings: settings({ acks: 1 }), faults: faultPlans(PLANS[plan]) };
  return trialProperty({ ...all, ...parts }, predicate, { cwd, ...options });
}

const fingerprintOf = (details) => /Fingerprint +(\w+)/.exec(fc.defaultReportMessage(details))[1];

test.each(Object.keys(CLAIMS))("a path repeats a counterexample with %s", (claim) => {
  const repeats = (plan, seed, cutOff) => {
    const property = propertyOf(claim, plan);
    const found = fc.check(property, { seed });
    const path = found.counterexamplePath;
    for (const [again, endOnFailure] of [
      [propertyOf(claim, plan), true],
      [property, false],
    ]) {
      const repeated = fc.check(again, { seed, path, endOnFailure });
      expect(repeated.counterexample).toEqual(found.counterexample);
      expect(repeated.counterexamplePath).toBe(path);
      expect(fingerprintOf(repeated)).toBe(fingerprintOf(found));
    }
    // An interrupted search reports one of the steps.
    const steps = path.split(":");
    const early = steps.slice(0, 1 + (cutOff % steps.length)).join(":");
    const interrupted = fc.check(property, { seed, path: early, endOnFailure: true });
    expect(interrupted.counterexamplePath).toBe(early);
    // A user who has changed the claim must still get the same trial.
    const other = propertyOf(claim, plan, {}, [() => false, {}]);
    const changed = fc.check(other, { seed, path, endOnFailure: true });
    expect(changed.counterexample).toEqual(found.counterexample);
  };
  const plans = fc.constantFrom(...Object.keys(PLANS));
  fc.assert(fc.property(plans, fc.noBias(fc.nat()), fc.nat(), repeats), {
    numRuns: 3,
    endOnFailure: true,
  });
});

test("the load is cut first, and no trial runs twice", () => {
  const runs = new Map();
  const losesNothing = ({ outcome, fingerprint, violations }, trial) => {
    // Each call of the predicate gets a copy of the result, but the same list of violations.
    runs.set(violations, { fingerprint, trial, isLost: outcome.lost > 0 });
    return outcome.lost === 0;
  };
  fc.check(propertyOf("loss", "dense", {}, [losesNothing, {}]), { seed: 1 });
  const all = [...runs.values()];
  const attempts = all.slice(all.findIndex(({ isLost }) => isLost) + 1);
  const long = attempts.filter(({ trial }) => parseDuration(trial.workload.duration) > 8_000_000);
  expect(long.length).toBeLessThan(attempts.length / 4);
  const unique = new Set(
    attempts.map(({ trial, fingerprint }) => JSON.stringify([trial, fingerprint])),
  );
  expect(unique.size).toBe(attempts.length);
});

test("shrinking keeps to a chosen duration, and to a filter on the plan", () => {
  const parts = {
    faults: faultPlans({ kinds: ["kill"], triggers: false }).filter((plan) => plan.length >= 2),
    workload: workloads({ duration: "7s" }),
  };
  const [trial] = fc.check(propertyOf("invariant", "related", parts), { seed: 1 }).counterexample;
  expect(trial.faults).toHaveLength(2);
  expect(trial.workload.duration).toBe("7s");
});

test.each([
  [0, 0],
  [2_000, 1],
])("a search that takes %i ms for each attempt prints %i notices", (step, count) => {
  let now = 0;
  vi.spyOn(performance, "now").mockImplementation(() => (now += step));
  const files = [];
  vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    const file = /shrinking a counterexample.*\n.* in (\S+)/.exec(text)?.[1];
    if (file !== undefined) files.push(existsSync(join(cwd, file)));
    return true;
  });
  fc.check(propertyOf("invariant", "related"), { seed: 1 });
  expect(files).toEqual(Array(count).fill(true));
});
