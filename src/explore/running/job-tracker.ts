/**
 * Follows the jobs of one inquiry, so that its answer does not depend on which of them was faster.
 *
 * Their work has one order: by the turn of a bound, and then by job. The first refutation or error in that
 * order decides. Its job goes on alone, and whatever the others have found after that point is dropped.
 *
 * If an ordinary trial refutes the answer, the jobs finish its number of faults. They go on only if they
 * have a counterexample of their own by then.
 *
 * Once a cheap bound has a violation, the costly bounds are dropped.
 */
import { isKnownBug, type SampledHarm } from "../engine/answer.ts";
import { type Job, type JobProgress, turnOf } from "../engine/inquiry.ts";
import type { Report } from "../engine/report.ts";
import { errorOf, type JobFailure, type JobMessage } from "./interleave.ts";
import { ScoutedEnds } from "./scouted-ends.ts";

interface Tracked {
  readonly cheapFaults: number;
  /** By turn, the last report from that bound. */
  readonly reports: Map<number, Report>;
  progress: JobProgress;
  isRunning: boolean;
  failure: JobFailure | null;
  /** The bound at which it refuted the variant or failed. */
  decidedAt: number;
}

const NEVER = Number.POSITIVE_INFINITY;

export class JobTracker {
  readonly #jobs: readonly Tracked[];
  /** The harms with which ordinary trials refute the answer, or null while those are running. */
  #sampled: readonly Pick<SampledHarm, "harm" | "faults">[] | null;
  readonly #scouted = new ScoutedEnds();
  readonly #isViolatedBy: (job: number, report: Report) => boolean;
  #hasCheapViolation = false;

  constructor(
    jobs: readonly Job[],
    awaitsSample: boolean = false,
    isViolatedBy: (job: number, report: Report) => boolean = () => false,
  ) {
    this.#isViolatedBy = isViolatedBy;
    this.#sampled = awaitsSample ? null : [];
    this.#jobs = jobs.map(({ initial, cheapFaults = NEVER }) => ({
      cheapFaults,
      reports: new Map([[-1, initial]]),
      progress: { kind: "progress", faults: 0, states: 0, done: 0 },
      isRunning: true,
      failure: null,
      decidedAt: NEVER,
    }));
  }

  note(index: number, event: JobMessage["event"]): void {
    const job = this.#jobs[index] as Tracked;
    const turn = turnOf(job.progress);
    if (event.kind === "progress") job.progress = event;
    else if (event.kind === "report") {
      job.reports.set(turn, event.report);
      this.#scouted.note(index, turn, event.report);
      this.#hasCheapViolation ||=
        turn <= job.cheapFaults && this.#isViolatedBy(index, event.report);
      job.decidedAt = event.report.refutedAt ?? NEVER;
    } else if (event.kind === "failed") {
      job.failure = event;
      job.decidedAt = Math.min(job.decidedAt, turn);
    }
    if (event.kind === "finished" || event.kind === "failed") job.isRunning = false;
  }

  noteSample(refuting: readonly Pick<SampledHarm, "harm" | "faults">[]): void {
    this.#sampled = refuting;
  }

  progressOf(index: number): JobProgress {
    return (this.#jobs[index] as Tracked).progress;
  }

  /** False once the job can no longer change the answer. */
  isNeeded(index: number): boolean {
    const { isRunning, progress } = this.#jobs[index] as Tracked;
    const lastBound = this.#lastBoundOf(index);
    return isRunning && turnOf(progress) <= lastBound && !this.#scouted.reportOf(index, lastBound);
  }

  /** The error that decides, once no other job can come before it. */
  get failure(): JobFailure | null {
    if (this.#jobs.length === 0 || this.#jobs.some((_, index) => this.isNeeded(index))) return null;
    return this.#sampled === null && this.#deciding.decidedAt > 0 ? null : this.#error;
  }

  /** At most one of them is a refutation. Throws the error that decides. */
  reports(): Report[] {
    if (this.#jobs.length === 0) return [];
    if (this.#error !== null) throw errorOf(this.#error);
    return this.#jobs.map((job, index) => {
      const lastBound = this.#lastBoundOf(index);
      const ended = this.#scouted.reportOf(index, lastBound);
      if (ended !== null) return { ...ended, isSufficient: true };
      const [, report] = [...job.reports].findLast(([faults]) => faults <= lastBound) as [
        number,
        Report,
      ];
      if (this.isNeeded(index))
        return { ...report, states: Math.max(report.states, job.progress.states) };
      return lastBound === NEVER ? report : { ...report, refutedAt: null, isSufficient: true };
    });
  }

  get #deciding(): Tracked {
    return this.#jobs.reduce((first, job) => (job.decidedAt < first.decidedAt ? job : first));
  }

  get #error(): JobFailure | null {
    return this.#sampledBound === NEVER ? this.#deciding.failure : null;
  }

  /** The bound after which the sample ends the jobs, once they have all finished it. */
  get #sampledBound(): number {
    const sampled = this.#sampled ?? [];
    const bound = Math.min(...sampled.map(({ faults }) => faults));
    if (bound === NEVER || this.#deciding.decidedAt <= bound) return NEVER;
    if (this.#jobs.some(({ isRunning, progress }) => isRunning && turnOf(progress) <= bound))
      return NEVER;
    const hasOwn = this.#jobs
      .flatMap(({ reports }) => [...reports].filter(([faults]) => faults <= bound))
      .flatMap(([, { rows }]) => rows.filter(({ decides }) => decides))
      .flatMap(({ counterexamples }) => counterexamples)
      .some((found) => !isKnownBug(found) || sampled.some(({ harm }) => harm === found.harm));
    return hasOwn ? NEVER : bound;
  }

  #lastBoundOf(index: number): number {
    const sampled = this.#sampledBound;
    if (sampled !== NEVER) return sampled;
    const { cheapFaults } = this.#jobs[index] as Tracked;
    return Math.min(
      this.#lastBoundBeforeDecision(index),
      this.#hasCheapViolation ? cheapFaults : NEVER,
    );
  }

  #lastBoundBeforeDecision(index: number): number {
    const deciding = this.#deciding;
    const position = this.#jobs.indexOf(deciding);
    if (index === position) return NEVER;
    return index < position ? deciding.decidedAt : deciding.decidedAt - 1;
  }
}
