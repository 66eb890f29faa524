import fc from "fast-check";
import { expect, it } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../../trial/trial.ts";
import { JobTracker } from "../running/job-tracker.ts";
import { searchJob, USUAL_TRIALS } from "./explorer.ts";
import { Search } from "./search.ts";

/** The failure file of a counterexample needs the result of some trial. */
const RESULT = runTrial({
  scenario: resolveScenario(
    parseScenarioFile("duration: 1s\ntopics: [{ name: t }]", "t.yaml"),
    "1",
  ),
  seed: "1",
});

/** A state counts its steps and its faults. The faults come first, and each allows 16 times as many steps. */
function subjectWith(length, isHarm, largeBound) {
  const system = {
    moves: [
      { step: "step", isFault: false, take: (state) => ++state[0] <= length * 16 ** state[1] },
      { step: "fault", isFault: true, take: (state) => state[0] === 0 && ++state[1] > 0 },
    ],
    harmOf: ([steps, faults]) => (isHarm(steps, faults) ? "loss" : null),
    isSettled: () => false,
  };
  const nothing = () => [];
  return {
    isSearchable: true,
    harms: ["loss"],
    largeBound,
    search: (_, faults, mostStates) =>
      new Search(system, { initial: Uint32Array.of(0, 0), faults, allows: () => true, mostStates }),
    *explain() {
      yield* [];
      return { key: "", isKafkas: false };
    },
    confirm: ({ path }) => ({
      harm: "loss",
      faults: path.filter(({ isFault }) => isFault).length,
      steps: path,
      cause: null,
      isBug: false,
      result: RESULT,
      failOn: [],
      label: "loss",
    }),
    endingAfter: () => "at-once",
    compareRandomPath: () => null,
    repeatEarlyCalls() {},
    decisions: nothing,
    doubts: nothing,
    notes: nothing,
  };
}

function jobOf(faults, ...subject) {
  const plan = {
    rows: [{ damage: "none", decides: true }],
    limits: { faults, requiredFaults: faults, usualFaults: faults },
    trials: USUAL_TRIALS,
    hasVariant: false,
    endsOthers: false,
    endsLargeOthers: true,
    suffix: "",
  };
  return searchJob(plan, () => subjectWith(...subject));
}

const lastReport = (job) => [...job.run()].findLast(({ kind }) => kind === "report").report;

it.each([
  [3, 2],
  [4, 20],
])("finds harm after %i faults and %i steps before it exhausts a large bound", (faults, steps) => {
  const isHarm = (taken, spent) => spent === faults && taken === steps;
  const { rows, states } = lastReport(jobOf(faults, 20, isHarm, 100));
  expect(rows[0].counterexamples).toMatchObject([{ faults, mayNotBeShortest: true }]);
  expect(rows[0].exhausted).toBeLessThan(2);
  expect(states).toBeLessThan(20 * 16 ** 2);
});

it("leaves the shortest counterexample of a small bound as it is", () => {
  const isHarm = (steps, faults) => faults === 2 || (faults === 1 && steps === 10);
  const [found] = lastReport(jobOf(2, 20, isHarm, 100)).rows[0].counterexamples;
  expect([found.faults, found.mayNotBeShortest]).toEqual([1, undefined]);
});

it("adds less than five percent to the states of a pass", () => {
  const [plain, scouted] = [undefined, 100].map((large) =>
    lastReport(jobOf(2, 30, () => false, large)),
  );
  expect(scouted.rows).toEqual(plain.rows);
  expect(scouted.states).toBeGreaterThan(plain.states);
  expect(scouted.states).toBeLessThan(1.05 * plain.states);
});

it("ends another large search at the same point, whichever is faster", () => {
  const harms = [(steps, faults) => faults === 2 && steps === 50, () => false];
  const jobs = harms.map((isHarm) => jobOf(2, 30, isHarm, 100));
  const events = jobs.map((job) => [...job.run(), { kind: "finished" }]);
  const reportsWith = (first, lead) => {
    const tracker = new JobTracker(jobs);
    const left = events.map((own) => own.values());
    for (let turn = 0; tracker.isNeeded(0) || tracker.isNeeded(1); turn++) {
      const job = turn < lead ? first : turn % 2;
      if (tracker.isNeeded(job)) tracker.note(job, left[job].next().value);
    }
    return tracker.reports();
  };
  const expected = reportsWith(0, 0);
  expect(expected[1]).toMatchObject({ isSufficient: true, rows: [{ exhausted: 0 }] });
  const repeats = fc.property(fc.nat(1), fc.nat(20_000), (first, lead) => {
    expect(reportsWith(first, lead)).toEqual(expected);
  });
  fc.assert(repeats, { numRuns: 20 });
});
