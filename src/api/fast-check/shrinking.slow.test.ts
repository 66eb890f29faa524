/** Shrinking does little work, and fast-check's `seed` and `path` repeat its result. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { parseDuration } from "../../sim/index.ts";
import { Trial } from "../../trial/trial.ts";
import { sized, soakOnly, subset } from "../../util/testing/samples.ts";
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

const fingerprintOf = (details) => /fingerprint +(\w+)/i.exec(fc.defaultReportMessage(details))[1];

test.each(subset(Object.keys(CLAIMS), (claim) => claim !== "loss"))(
  "a path repeats a counterexample with %s",
  (claim) => {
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
      numRuns: sized(1, 6),
      endOnFailure: true,
    });
  },
);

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

/** Returns the results of the trials that end from now on, without their twins. */
function watchTrials() {
  const { mock } = vi.spyOn(Trial.prototype, "run");
  return () => mock.results.map(({ value }) => value).filter((result) => "verdict" in result);
}

const isWhole = ({ phases }) => phases.at(-1).name === "final reads";
const commitsAtOnce = {
  name: "commit-at-once",
  highWatermark: ({ replicas }) => Math.max(...replicas.map((one) => one.logEndOffset)),
};

test.each([
  ["an invariant", { invariants: [leaderStays] }],
  ["a planted bug", { variant: "no-truncation" }],
])("attempts end at the violation of %s, but the counterexample is whole", (_, options) => {
  const results = watchTrials();
  const parts = { settings: settings() };
  const found = fc.check(propertyOf("", "dense", parts, [() => true, options]), { seed: 2 });
  const violated = results().filter(({ verdict }) => verdict === "violated");
  expect(violated.filter(isWhole).length).toBeLessThan(violated.length / 2);
  const reported = violated.find(({ fingerprint }) => fingerprint === fingerprintOf(found));
  expect(isWhole(reported)).toBe(true);
});

test("Kafka's twin checks the counterexample of a variant, but not each step", () => {
  const results = watchTrials();
  const parts = { settings: settings({ acks: "all" }) };
  const claim = [() => true, { variant: commitsAtOnce }];
  const found = fc.check(propertyOf("", "dense", parts, claim), { seed: 1 });
  const violated = results().filter(({ verdict }) => verdict === "violated");
  const compared = violated.filter(({ variantReport }) => variantReport.attributions.length > 0);
  expect(compared.length).toBeLessThan(violated.length / 2);
  const reported = compared.find(({ fingerprint }) => fingerprint === fingerprintOf(found));
  expect(reported.variantReport.attributions[0].cause).toBe("variant");
});

test("a search that is interrupted at a step reports and saves its whole trial", () => {
  const results = watchTrials();
  const property = propertyOf("invariant", "dense");
  const run = property.run.bind(property);
  let failures = 0;
  property.run = (values) => {
    if (failures === 2) return new fc.PreconditionFailure(true);
    const failure = run(values);
    if (failure !== null && !fc.PreconditionFailure.isFailure(failure)) failures++;
    return failure;
  };
  const found = fc.check(property, { seed: 1 });
  expect([found.interrupted, found.numShrinks]).toEqual([true, 1]);
  const [, file] = /trial replay (\S+)/.exec(fc.defaultReportMessage(found));
  const { fingerprint } = results().findLast(isWhole);
  expect(JSON.parse(readFileSync(join(cwd, file), "utf8")).fingerprint).toBe(fingerprint);
  const replay = { seed: 1, path: found.counterexamplePath, endOnFailure: true };
  expect(fingerprintOf(fc.check(propertyOf("invariant", "dense"), replay))).toBe(fingerprint);
});

test.each([
  ["moves the leader", CLAIMS.invariant],
  ["causes an outage", [({ outcome }) => outcome.longestOutage === 0, {}]],
])("a dense plan shrinks at once to a long fault that %s", (_, claim) => {
  const { failures } = fc.check(propertyOf("", "dense", {}, claim), { seed: 1, verbose: 1 });
  const [[first], [second]] = failures;
  expect(first.faults.length).toBeGreaterThan(10);
  expect(second.faults).toHaveLength(1);
  expect(parseDuration(second.workload.duration)).toBeLessThan(8_000_000);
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

test("shrinking never shortens what the user wrote, and warns of nothing that it changed", () => {
  const warnings = [vi.spyOn(console, "warn"), vi.spyOn(process.stderr, "write")];
  const keeps = (at, length, actionAt, isTriggered, parameters) => {
    const isOpen = length === 4;
    const when = isTriggered ? { when: "leader(orders-0) changes" } : { at: `${at}s` };
    const parts = {
      faults: [
        { kill: "leader(orders-0)", at: "500ms", for: "2s" },
        { pause: "b2", ...when, ...(!isOpen && { for: `${length}s` }) },
      ],
      actions: [{ elect: "preferred", at: `${actionAt}s` }],
    };
    const property = propertyOf("", "related", parts, [() => false, {}]);
    const found = fc.check(property, { seed: at, verbose: 1, ...parameters });
    const [first, last] = [found.failures[0], found.counterexample].map(([{ workload }]) =>
      parseDuration(workload.duration),
    );
    const end = isTriggered || isOpen ? first : Math.max(at + length, actionAt) * 1e6;
    expect(last).toBeGreaterThanOrEqual(end);
  };
  const seconds = (max) => fc.noBias(fc.integer({ min: 1, max }));
  const parameters = fc.constantFrom({}, { ignoreEqualValues: true }, { skipEqualValues: true });
  fc.assert(fc.property(seconds(3), seconds(4), seconds(7), fc.boolean(), parameters, keeps), {
    numRuns: sized(4, 30),
    endOnFailure: true,
  });
  expect(warnings.flatMap(({ mock }) => mock.calls).join()).not.toMatch(/never|Raise/);
});

test.each([
  ["has a failover", ({ outcome }) => outcome.failover.count > 0],
  ...soakOnly(["shrinks the ISR", ({ outcome }) => outcome.health.isrShrinks > 0]),
])("a loss stays in the counterexample to a claim that a trial also %s", (_, isBusy) => {
  let hasLost = false;
  const claim = (result) => {
    hasLost ||= result.outcome.lost > 0 && isBusy(result);
    fc.pre(hasLost);
    return result.outcome.lost === 0 && isBusy(result);
  };
  const faults = faultPlans({
    kinds: ["partition"],
    targets: ["leader(orders-0)"],
    triggers: false,
  });
  const found = fc.check(propertyOf("", "related", { faults }, [claim, {}]), {
    seed: 1,
    verbose: 1,
  });
  for (const [trial] of [found.failures[0], found.counterexample])
    expect(fc.stringify(trial)).toMatch(/[1-9]\d* acknowledged records? (was|were) lost|Lost/);
});

test.each(["skipEqualValues", ...soakOnly("ignoreEqualValues")])(
  "%s changes no counterexample",
  (name) => {
    const find = (parameters) => fc.check(propertyOf("loss", "mixed"), { seed: 1, ...parameters });
    expect(find({ [name]: true }).counterexample).toEqual(find({}).counterexample);
  },
);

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
