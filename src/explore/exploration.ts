/**
 * Runs the searches for a user's request until they end or must stop. The command and the test API
 * both use it.
 */

import { availableParallelism } from "node:os";
import type { Store } from "../campaign/files/store.ts";
import { type Aspect, bearingOn } from "../scenario/requirement.ts";
import type { Scenario } from "../scenario/scenario.ts";
import {
  rejectIgnoredInput,
  settingRemarks,
  untestedSettings,
} from "../scenario/settings/setting-requirements.ts";
import { conditionsFor } from "../trial/failure/requirements.ts";
import { aspectsOfQuestion } from "../trial/gate/question.ts";
import { notesOfTrial } from "../trial/judge/settings.ts";
import type { Variant } from "../trial/variant/variant.ts";
import { getOrCreate } from "../util/maps.ts";
import { UsageError } from "../util/usage-error.ts";
import { isOfCondition, isOutage } from "./engine/answer.ts";
import type { Stop } from "./engine/doubts.ts";
import {
  type Demand,
  type Inquiry,
  type Job,
  type JobProgress,
  MOST_FAULTS,
  UNAVAILABLE,
} from "./engine/inquiry.ts";
import type { UnsavedFailure } from "./engine/report.ts";
import { readFailOn, searchedConditions } from "./partition/fail-on.ts";
import { questionsOf } from "./partition/question.ts";
import { scenarioDoubts } from "./partition/reach.ts";
import { type PremiseRequest, readPremise, rejectFaultFlags } from "./partition/read-premise.ts";
import type { Backend } from "./partition/real/real-path.ts";
import { RealPaths } from "./partition/real/real-paths.ts";
import type { Sampler } from "./partition/sample-job.ts";
import {
  type AnyAnswer,
  type ExplorationPlan,
  loadCode,
  type ScenarioRequest,
  scenarioOf,
  workOf,
} from "./plan.ts";
import { needsPartition } from "./quorum/quorum-question.ts";
import { Deadline } from "./running/deadline.ts";
import { newWatch, RunawayDecisions, sharedIntegers } from "./running/decision-watch.ts";
import { errorOf, interleave, type JobMessage } from "./running/interleave.ts";
import { JobTracker } from "./running/job-tracker.ts";
import { MemoryLimit } from "./running/memory-limit.ts";
import { POLL_MS, Threads } from "./running/threads.ts";
import { SampleParts } from "./sample/sample-parts.ts";
import { unsearchedStorage } from "./storage.ts";

export interface ExplorationRequest
  extends ScenarioRequest,
    PremiseRequest,
    Pick<Demand, "faults" | "failOn" | "allowKnownBugs"> {
  readonly variant: Variant | string | null;
  readonly property?: ExplorationPlan["property"] | undefined;
  /** The default is one. */
  readonly down?: number | undefined;
  readonly budgetMs: number | null;
  /** True if what the search leaves of the budget is for paths on real Kafka, and not for further faults. */
  readonly hasRealPaths?: boolean;
  /** False leaves out the ordinary trials of the scenario, for a caller that shows only the search. */
  readonly hasTrials?: boolean;
  readonly store: Store;
  readonly sampler: Sampler;
  /** With 0, the jobs run on the calling thread. By default, the cores and the memory decide. */
  readonly threads?: number | undefined;
}

/** The progress of all searches together. `done` never decreases. */
export type ExplorationProgress = Omit<JobProgress, "kind">;

/** A thread is worth starting if it can have this much. */
const BYTES_PER_THREAD = 300 * 2 ** 20;

/**
 * A synchronous caller is not notified of a thread's death, so it gives up after this long without a
 * message.
 */
const LONGEST_SILENCE_MS = 120_000;

/** A search of this many faults takes long enough for its ordinary trials to get a thread. */
const DEEP_FAULTS = 3;

/** Worst first. */
export const VERDICT_ORDER: readonly AnyAnswer["verdict"][] = ["violated", "unknown", "held"];

function aspectsOf({ sought }: Inquiry<AnyAnswer>, scenario: Scenario): readonly Aspect[] {
  const aspects = aspectsOfQuestion({ failOn: conditionsFor(scenario) });
  return sought.some(isOutage) ? [...aspects, "outage"] : aspects;
}

export class Exploration {
  readonly #request: ExplorationRequest;
  readonly #plan: ExplorationPlan;
  readonly #deadline: Deadline;
  readonly #watch = newWatch();
  readonly #inquiries: readonly { inquiry: Inquiry<AnyAnswer>; tracker: JobTracker }[];
  readonly #jobs: readonly Job[];
  /** For each of those, its inquiry's tracker and its index there. The jobs of the shared sample have null. */
  readonly #owners: readonly ({ tracker: JobTracker; index: number } | null)[];
  readonly #sample: SampleParts;
  readonly #canceled: Int32Array;
  /** No command could load a variant or a property that has no file, so those get no failure files. */
  readonly #savesFailures: boolean;
  /** By a failure file's label and text, its path. */
  readonly #saved = new Map<string, string | null>();
  #stop: Stop | null = null;
  #done = 0;

  /** Throws UsageError or ScenarioError. */
  constructor(request: ExplorationRequest) {
    const { variant, budgetMs, faults, property = null } = request;
    this.#request = request;
    const flags = readFailOn(request.failOn);
    if (request.down !== undefined && faults !== null && request.down > faults)
      throw new UsageError(
        `--faults ${faults} is too few for --down ${request.down}, because each crash is a fault`,
      );
    if (faults === 0) rejectFaultFlags(request);
    this.#deadline = new Deadline(budgetMs);
    const located = loadCode({ variant, property }, this.#deadline);
    this.#savesFailures = located?.file !== null && typeof property !== "function";
    const searched = scenarioOf(request, located);
    const failOn = [...new Set([...searchedConditions(searched.resolved.scenario), ...flags])];
    if (request.down !== undefined && variant === null && !failOn.includes(UNAVAILABLE))
      throw new UsageError("--down: needs --fail-on unavailable, or a variant");
    this.#plan = {
      ...searched,
      failOn,
      allowKnownBugs: request.allowKnownBugs,
      variant,
      faults,
      hasBudget: budgetMs !== null && !request.hasRealPaths,
      property,
      down: request.down ?? 1,
      hasTrials: request.hasTrials ?? true,
      ...readPremise(request),
    };
    rejectIgnoredInput([this.#plan.resolved]);
    const { inquiries, sample, jobs } = workOf(this.#plan, this.#watch, request.sampler);
    this.#inquiries = inquiries.map((inquiry) => ({
      inquiry,
      tracker: new JobTracker(inquiry.jobs, sample.length > 0, inquiry.isViolatedBy?.bind(inquiry)),
    }));
    this.#jobs = jobs;
    this.#owners = [
      ...sample.map(() => null),
      ...this.#inquiries.flatMap(({ inquiry, tracker }) =>
        inquiry.jobs.map((_, index) => ({ tracker, index })),
      ),
    ];
    this.#sample = new SampleParts(sample.length);
    this.#canceled = sharedIntegers(this.#jobs.length);
  }

  /** Yields several times a second, so that the caller can handle signals. Throws VariantError. */
  *run(): Generator<ExplorationProgress, void, void> {
    const memory = new MemoryLimit();
    const count = this.#request.threads ?? this.#threadCount(memory);
    if (count > 0) {
      const threads = new Threads(this.#plan, count, this.#canceled, memory.usable);
      try {
        if (yield* this.#follow(() => threads.receive(), threads.watches, memory)) return;
      } finally {
        threads.close();
      }
    }
    yield* this.#follow(this.#runHere(memory), [this.#watch], memory);
  }

  /**
   * Returns false if the user's code cannot run on a worker thread, which lacks some of Node's APIs and
   * the program's global variables.
   */
  *#follow(
    receive: () => JobMessage[],
    watches: readonly Int32Array[],
    memory: MemoryLimit,
  ): Generator<ExplorationProgress, boolean, void> {
    const runaway = new RunawayDecisions(watches);
    for (let silentMs = 0; this.#stop === null; ) {
      const messages = receive();
      if (messages.some(({ event }) => event.kind === "not-loaded")) return false;
      for (const message of messages) this.#note(message);
      if (!this.#canceled.includes(0)) return true;
      silentMs = messages.length > 0 ? 0 : silentMs + POLL_MS;
      if (this.#deadline.used >= 1) this.stop("budget");
      if (memory.isReached || runaway.fillsHeap()) this.stop("memory");
      if (silentMs > LONGEST_SILENCE_MS) this.stop("silence");
      yield this.#progress();
    }
    const stuckIn = runaway.stuck();
    if (stuckIn !== undefined) this.#stop = { ...this.#stop, stuckIn };
    return true;
  }

  stop(cause: Stop["cause"]): void {
    this.#stop ??= { cause };
  }

  get isInterrupted(): boolean {
    return this.#stop?.cause === "interrupt";
  }

  get isOutOfTime(): boolean {
    return this.#deadline.used >= 1;
  }

  /** Throws UsageError unless the scenario has a partition. */
  realPaths(backend: Backend, kafka: string): RealPaths {
    const { resolved, premise } = this.#plan;
    if (!needsPartition(resolved, null))
      throw new UsageError("--real: applies to a partition, and this search has only a quorum");
    const questions = questionsOf(resolved, null, premise);
    const save = ({ label, text }: UnsavedFailure): string | null =>
      this.#request.store.writeFailure("explore", label, null, text);
    return new RealPaths({ questions, backend, kafka, save });
  }

  /** Worst first. Call it after `run` has ended. Throws VariantError. */
  answers(): AnyAnswer[] {
    const { resolved, allowKnownBugs, also } = this.#plan;
    const cutsPower = also.some((damage) => damage !== "none");
    const notes = [
      ...(resolved.notes ?? []).filter(({ onlyAfter }) => cutsPower || onlyAfter !== "power-loss"),
      ...notesOfTrial(resolved, undefined),
      ...unsearchedStorage(this.#plan),
    ];
    const warnings = notes.flatMap(({ isOfCost, warning }) => (isOfCost ? (warning ?? []) : []));
    // The unknown values are among the scenario's doubts, and their notes say why.
    const unknowns = notes.flatMap(({ unknown, warning }) => (unknown ? (warning ?? []) : []));
    const settings = untestedSettings(notes.filter(({ unknown }) => !unknown));
    const stop = this.#stop && { ...this.#stop, ...this.#finished() };
    const samples = this.#sample.reports;
    const sampleOf = (index: number) => (samples === null ? null : samples[index]);
    const answers = this.#inquiries.map(({ inquiry, tracker }, index) =>
      inquiry.answer({
        reports: tracker.reports(),
        fileSample: inquiry.sought.length === 0 ? undefined : sampleOf(index),
        stop,
        doubts: scenarioDoubts(resolved),
        untested: bearingOn(aspectsOf(inquiry, resolved.scenario), settings).filter(
          (one) => one.state === "untested",
        ),
        notes: [...unknowns, ...settingRemarks(notes)],
        warnings,
        allowKnownBugs,
        save: (failure) => this.#save(failure),
      }),
    );
    return answers.sort(
      (a, b) => VERDICT_ORDER.indexOf(a.verdict) - VERDICT_ORDER.indexOf(b.verdict),
    );
  }

  /** The highest `--faults` that would have let everything finish, if that is a valid question. */
  #finished(): Pick<Stop, "finishedFaults"> {
    const unfinished = this.#inquiries
      .flatMap(({ tracker }) => tracker.reports())
      .filter(({ isSufficient }) => !isSufficient);
    // A report without rows is that of a variant's trials.
    if (this.#sample.reports === null || unfinished.some(({ rows }) => rows.length === 0))
      return {};
    const bounds = unfinished.flatMap(({ rows }) => rows.map(({ exhausted }) => exhausted));
    const finishedFaults = Math.min(MOST_FAULTS, ...bounds);
    return finishedFaults < Math.max(1, this.#plan.down) ? {} : { finishedFaults };
  }

  /** A user's file always gets a thread, because only then can a signal end its code if that loops. */
  #threadCount({ usable }: MemoryLimit): number {
    const given = [this.#plan.variant, this.#plan.property].filter((code) => code !== null);
    if (given.some((code) => typeof code !== "string")) return 0;
    const affordable = Math.min(availableParallelism(), Math.floor(usable / BYTES_PER_THREAD));
    if (given.length > 0) return Math.min(Math.max(1, affordable), this.#jobs.length);
    const sought = this.#inquiries.flatMap(({ inquiry }) => inquiry.sought);
    const parts = this.#owners.filter((owner) => owner === null).length;
    // The first part of the trials shares a thread with a short search.
    const isDeep = sought.some(({ limits }) => limits.faults >= DEEP_FAULTS);
    const beside = isDeep ? parts : Math.max(0, parts - 1);
    const count = Math.min(affordable, this.#inquiries.length + beside);
    return count > 1 ? count : 0;
  }

  /** Returns a function that runs the jobs on this thread, up to their next report or for `POLL_MS`. */
  #runHere(memory: MemoryLimit): () => JobMessage[] {
    const jobs = this.#jobs;
    const messages = interleave(jobs, [...jobs.keys()], (job) => this.#canceled[job] === 1);
    return () => {
      const slice = new Deadline(POLL_MS);
      const received: JobMessage[] = [];
      this.#deadline.enforce(() => {
        for (let next = messages.next(); !next.done; next = messages.next()) {
          received.push(next.value);
          if (next.value.event.kind !== "progress" || slice.used >= 1 || memory.isReached) return;
        }
      });
      return received;
    };
  }

  #note({ job, event }: JobMessage): void {
    const own = this.#owners[job];
    if (own === undefined || this.#canceled[job] === 1) return;
    if (own === null) this.#noteSample(job, event);
    else own.tracker.note(own.index, event);
    for (const { tracker } of this.#inquiries)
      if (tracker.failure !== null) throw errorOf(tracker.failure);
    if (event.kind === "out-of-memory") this.stop("memory");
    // A counterexample is saved at once, so that it survives if the process is killed.
    const found =
      event.kind === "report" ? event.report.rows.flatMap((row) => row.counterexamples) : [];
    for (const { failure } of found) if (failure !== null) this.#save(failure);
    for (const [other, owner] of this.#owners.entries()) {
      const isNeeded = owner?.tracker.isNeeded(owner.index) ?? this.#sample.isNeeded(other);
      if (!isNeeded) this.#canceled[other] = 1;
    }
  }

  #noteSample(job: number, event: JobMessage["event"]): void {
    if (event.kind === "failed") throw errorOf(event);
    if (event.kind !== "report" || event.report.samplePart === undefined) return;
    this.#sample.note(job, event.report.samplePart);
    const samples = this.#sample.reports;
    if (samples === null) return;
    for (const [index, { inquiry, tracker }] of this.#inquiries.entries()) {
      const refuting = (samples[index]?.findings ?? []).filter(
        (found) => !found.isTolerated && !isOfCondition(found),
      );
      const bound = Math.min(...inquiry.sought.map(({ limits }) => limits.requiredFaults));
      tracker.noteSample(refuting.filter(({ faults }) => faults <= bound));
    }
  }

  #save({ label, variant, text }: UnsavedFailure): string | null {
    if (!this.#savesFailures) return null;
    return getOrCreate(this.#saved, label + text, () =>
      this.#request.store.writeFailure("explore", label, variant, text),
    );
  }

  #progress(): ExplorationProgress {
    const all = this.#owners.flatMap((owner) => owner?.tracker.progressOf(owner.index) ?? []);
    const searching = this.#owners.flatMap((owner, job) =>
      owner === null || this.#canceled[job] === 1 ? [] : owner.tracker.progressOf(owner.index),
    );
    // The sample may outlast every search.
    const running = searching.length > 0 ? searching : all;
    const mean = running.reduce((sum, { done }) => sum + done, 0) / running.length;
    this.#done = Math.min(1, Math.max(this.#done, mean, this.#deadline.used));
    return {
      faults: Math.min(...running.map(({ faults }) => faults)),
      states: all.reduce((sum, { states }) => sum + states, 0),
      done: this.#done,
    };
  }
}
