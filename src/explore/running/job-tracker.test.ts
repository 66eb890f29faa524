import fc from "fast-check";
import { expect, it } from "vitest";
import { emptyReport } from "../engine/report.ts";
import { JobTracker } from "./job-tracker.ts";

const BOUNDS = [0, 1, 2, 3];

/** The events of a job that refutes the variant or fails at a bound, which may lie beyond the last. */
function eventsOf({ at, fails }, job) {
  const events = BOUNDS.flatMap((faults) => {
    const report = { ...emptyReport([]), states: faults, refutedAt: faults >= at ? at : null };
    const failure = { kind: "failed", error: new Error(`job ${job}`), inVariant: null };
    return [
      { kind: "progress", faults, states: 0, done: 0 },
      fails && faults === at ? failure : { kind: "report", report },
    ];
  });
  return [...events, { kind: "finished" }];
}

function resultOf(jobs, turns) {
  const tracker = new JobTracker(jobs.map(() => ({ initial: emptyReport([]) })));
  const events = jobs.map(eventsOf);
  for (let turn = 0; ; turn++) {
    const needed = [...jobs.keys()].filter((job) => tracker.isNeeded(job));
    if (needed.length === 0) return tracker.failure?.error ?? tracker.reports();
    const job = needed[(turns[turn] ?? 0) % needed.length];
    tracker.note(job, events[job].shift());
  }
}

it("gives the same reports however fast each job is, and the first of the shortest refutations", () => {
  const jobs = fc.array(fc.record({ at: fc.nat(5), fails: fc.boolean() }), {
    minLength: 1,
    maxLength: 4,
  });
  const property = fc.property(jobs, fc.array(fc.nat(11), { minLength: 40 }), (all, turns) => {
    const result = resultOf(all, turns);
    expect(result).toEqual(resultOf(all, []));
    const fewest = Math.min(BOUNDS.at(-1), ...all.map(({ at }) => at));
    const first = all.findIndex(({ at }) => at === fewest);
    if (all[first]?.fails) expect(result.message).toBe(`job ${first}`);
    else
      expect(result.map(({ refutedAt }) => refutedAt)).toEqual(
        all.map((_, job) => (job === first ? fewest : null)),
      );
  });
  fc.assert(property, { seed: 1, numRuns: 300 });
});

it("drops a costly bound once a cheap one has a violation, however far it has come", () => {
  const reportOf = (states) => ({ kind: "report", report: { ...emptyReport([]), states } });
  const progressOf = (faults, turn) => ({ kind: "progress", faults, turn, states: 0, done: 0 });
  const jobs = [{ initial: emptyReport([]) }, { initial: emptyReport([]), cheapFaults: 2 }];
  const tracker = new JobTracker(jobs, false, (job) => job === 0);
  for (const event of [progressOf(2, 2), reportOf(20), progressOf(3, 4), reportOf(30)])
    tracker.note(1, event);
  expect(tracker.isNeeded(1)).toBe(true);
  for (const event of [progressOf(3, 3), reportOf(3)]) tracker.note(0, event);
  expect([tracker.isNeeded(1), tracker.reports()[1].states]).toEqual([false, 20]);
});
