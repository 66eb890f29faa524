/** Decides which runs of a property count, and which one it fails on. */

import * as fc from "fast-check";
import { formatSummary } from "../../analysis/summary/summary.ts";
import { brokerSessionMsOf } from "../../cluster/backend.ts";
import { MILLISECOND } from "../../sim/index.ts";
import { UntestedAcrossTrials } from "../../trial/gate/across-trials.ts";
import { decide } from "../../trial/gate/decide.ts";
import type { TrialResult } from "../../trial/result.ts";
import { variantName } from "../../trial/variant/names.ts";
import { BUG_IN_DOUBT, hasDiffered, NEVER_DIFFERED } from "../../trial/variant/report.ts";
import { firstLineOf } from "../../util/first-line.ts";
import { folderFor, saveCounterexample, summaryOf } from "./counterexample.ts";
import { Effectiveness } from "./effectiveness.ts";
import { type Failure, FailureFinder, refuted, unproven } from "./failure-finder.ts";
import { type GeneratedTrial, SCENARIO_NAME } from "./generated-scenario.ts";
import { blameBugs } from "./known-bugs.ts";
import { PassSummary } from "./pass-summary.ts";
import type { PropertyHost, TrialPredicate, TrialPropertyOptions } from "./property-options.ts";
import { describeUnmet } from "./property-requirements.ts";
import { type Progress, shrinkNotice } from "./shrink-notice.ts";
import { type FailedRun, type PropertyContext, Shrinking } from "./shrinking.ts";
import { labelsOf } from "./statistics.ts";
import type { StoredExample } from "./stored-examples.ts";
import { type Run, TrialRunner } from "./trial-runner.ts";
import { type Derivation, describeAs, type Trials } from "./trials.ts";
import { ACQUITTALS, type Evidence, VariantBlame, WEAK } from "./variant-blame.ts";

const MAX_DISCARDED_IN_A_ROW = 3;
/** A fault that waits for a rare message or disk operation misses much more often. */
const MAX_UNFIRED_IN_A_ROW = 50;
/** A property is inconclusive if a written fault or action has not happened in this many runs. */
const MAX_UNTESTED = 30;
/** A property fails if a user's variant has not differed from Kafka in this many runs. */
const MAX_UNCHANGED = 100;
/** A property fails if this many runs in a row fail without its variant being the cause. */
const MAX_ACQUITTED_IN_A_ROW = 30;
/** A property is inconclusive if this many runs in a row exceed `maxDown`. */
const MAX_BEYOND_LIMIT_IN_A_ROW = 30;
/** After a failure without damage, this many other runs may show some. Real programs get fewer. */
const FURTHER_RUNS = { onModel: 30, onRealPrograms: 3 };

interface ShrinkingState {
  readonly search: Shrinking;
  readonly folder: string;
  readonly notify: ReturnType<typeof shrinkNotice>;
}

interface Saved extends Progress {
  readonly report: string;
}

interface Reported {
  readonly trial: GeneratedTrial;
  readonly knownBugs: Failure["knownBugs"];
  readonly save: () => Progress;
}

export class PropertySearch {
  /** What the runs have done since it was last replaced. */
  summary = new PassSummary();
  readonly #trials: Trials;
  readonly #context: PropertyContext;
  readonly #options: TrialPropertyOptions;
  readonly #effectiveness: Effectiveness;
  #untested = new UntestedAcrossTrials();
  /** The runs that did not count because a requirement was still untested. */
  #waiting = 0;
  /** True while a shrunk trial runs. It differs from what the user wrote, so it has no requirements. */
  #isShrunk = false;
  /** The signatures of the failures that have also occurred without the user's variant. */
  readonly #ofKafka = new Set<string>();
  #discardedInARow = 0;
  #unfiredInARow = 0;
  #acquittedInARow = 0;
  #beyondLimitInARow = 0;
  /** The runs so far, or null once a user's variant has differed from Kafka. */
  #unchanged: number | null = 0;
  /** The property fails on this run, unless one of the next has real damage. */
  #postponed: { readonly failed: FailedRun; runsLeft: number } | null = null;
  #isSupervised = false;
  #shrinking: ShrinkingState | null = null;
  /** The counterexample that fast-check holds. */
  #reported: Reported | null = null;
  /** The trial whose smaller form a `path` has named. */
  #replayedFrom: GeneratedTrial | null = null;
  /** True if shrinking would not make the last error any clearer, as for an invalid trial. */
  #isFinal = false;

  constructor(
    trials: Trials,
    predicate: TrialPredicate,
    options: TrialPropertyOptions,
    host: PropertyHost,
  ) {
    this.#trials = trials;
    this.#options = options;
    this.#effectiveness = new Effectiveness(trials);
    const runner = new TrialRunner(options, host, trials.own);
    const finder = new FailureFinder(predicate, options, runner, this.#effectiveness);
    this.#context = { options, runner, finder, blame: new VariantBlame(runner, finder) };
  }

  /**
   * Calls `assert`, which runs the property. fast-check can end after any discarded run without notice, so a
   * failure is postponed only inside this call, which then throws it.
   */
  supervise(assert: () => void): void {
    this.#isSupervised = true;
    try {
      assert();
    } catch (error) {
      // fast-check may give up because of the runs that were discarded after the failure.
      if (this.#postponed === null) throw this.#withKnownBugs(error);
    } finally {
      this.#isSupervised = false;
    }
    if (this.#postponed === null) {
      // A time limit can end the runs while they are still waiting for a requirement.
      const requirements = this.#untested.list();
      if (decide({ status: "passed", requirements }).exitCode === 0) return;
      throw new Error(`INCONCLUSIVE  ${describeUnmet(requirements)}`);
    }
    const { failed } = this.#postponed;
    this.#postponed = null;
    const { text, report, error } = this.#save(failed, this.#folderOf(failed.run));
    const headline = "Property failed, and fast-check ended before the trial could be shrunk";
    throw new Error(`${headline}: ${firstLineOf(error)}\n\n${text}\n${report}`, { cause: error });
  }

  /** Says in the first line of fast-check's error if known bugs are the reason. */
  #withKnownBugs(error: unknown): unknown {
    const bugs = this.#reported?.knownBugs;
    if (bugs === undefined || !(error instanceof Error)) return error;
    const first = firstLineOf(error.message);
    const [message, stack] = [error.message, error.stack ?? ""].map((text) =>
      text.replace(first, () => `${first} ${blameBugs(bugs)}`),
    );
    return Object.assign(error, { message, stack });
  }

  /** Throws if a newly generated trial fails. */
  test(generated: GeneratedTrial): void {
    try {
      this.#test(generated, this.#isSupervised);
    } catch (error) {
      if (!fc.PreconditionFailure.isFailure(error)) this.#postponed = null;
      throw error;
    }
  }

  #test(generated: GeneratedTrial, mayPostpone: boolean, evidence?: Evidence): void {
    this.#shrinking = null;
    this.#isFinal = true;
    const run = this.#run(generated);
    this.#discardIfBeyondLimit(run);
    const found = this.#context.finder.failureOf(run);
    const failure = found ?? this.#context.finder.unfiredPlan(run);
    this.#isFinal = false;
    this.#discardIfMissed(run, failure, found !== null);
    let failed = failure && { run, failure: this.#unlessAcquitted(run, failure, evidence) };
    if (failed === null || failed.failure.mayYield) failed = this.#strike(run, evidence) ?? failed;
    if (mayPostpone && (failed === null || failed.failure.mayYield))
      this.#lookForDamage(failed?.run ?? run, failed?.failure ?? null);
    if (failed === null) this.#count(run);
    else this.#shrink(generated, failed);
  }

  /**
   * Runs the trial again with a failure of the leader, where the user's variant was bolder than Kafka. Returns
   * null unless the claim then fails in a way that it does not on Kafka.
   */
  #strike({ generated, trial }: Run, evidence?: Evidence): FailedRun | null {
    const { runner, finder, blame } = this.#context;
    for (const strike of trial.strikes) {
      const session = brokerSessionMsOf(trial.scenario) * MILLISECOND;
      const struck = this.#trials.struck(generated, strike, session);
      const run = struck && runner.run(struck);
      if (run === null || run.exceedsLimit || run.result.verdict === "unknown") continue;
      const failure = finder.failureOf(run);
      if (failure === null || failure.mayYield || failure.property?.isInconclusive) continue;
      const acquittal = blame.acquittalOf(run, failure, evidence);
      if (acquittal === null) return { run, failure };
      if (acquittal !== "chance") this.#ofKafka.add(failure.signature);
      if (!this.#ofKafka.has(failure.signature)) return { run, failure: rareRace(failure) };
    }
    return null;
  }

  /** Fails, and makes fast-check shrink the failed run in place of its `current` one. */
  #shrink(current: GeneratedTrial, failed: FailedRun): never {
    this.#trials.shrinkInstead(current, failed.run.generated);
    const folder = this.#folderOf(failed.run);
    this.#shrinking = {
      search: new Shrinking(this.#context, failed),
      folder,
      notify: shrinkNotice(),
    };
    this.#fail(current, failed, folder);
  }

  /** Runs a trial. Throws RangeError instead if the property has input that no trial would use. */
  #run(generated: GeneratedTrial): Run {
    const { variant, failOnUnused } = this.#options;
    if (!this.#isShrunk) {
      const mistake =
        this.#effectiveness.ignoredInput(generated, variantName(variant) ?? undefined) ??
        (failOnUnused ? this.#effectiveness.unusedSetting(generated) : null);
      if (mistake !== null) throw new RangeError(mistake);
    }
    return this.#context.runner.run(generated);
  }

  /** A plan leaves time for each server to come back, but only the trial shows whether that was enough. */
  #discardIfBeyondLimit(run: Run): void {
    this.#beyondLimitInARow = run.exceedsLimit ? this.#beyondLimitInARow + 1 : 0;
    if (!run.exceedsLimit) return;
    const reason = "more was down at once than maxDown allows";
    if (this.#beyondLimitInARow < MAX_BEYOND_LIMIT_IN_A_ROW) this.#discard(reason);
    this.#beyondLimitInARow = 0;
    const message = `In ${MAX_BEYOND_LIMIT_IN_A_ROW} runs in a row, ${reason}. Raise it, or remove the faults that you add to the plan.`;
    this.#fail(run.generated, { run, failure: unproven(message) }, this.#folderOf(run));
  }

  /**
   * By chance, a generated plan can miss, such as by targeting the leader when there is none, or block every
   * write, or meet a known bug that harms no record. Such a run does not count, and fast-check generates
   * another.
   */
  #discardIfMissed(run: Run, failure: Failure | null, isIdleTrial: boolean): void {
    const isIdle = run.result.verdict === "unknown" && run.trial.isIdle;
    const bug = failure?.harmlessBug;
    const isByChance =
      (isIdle || failure?.isMiss === true || bug !== undefined) &&
      run.attempts.some(({ type, origin }) => type === "fault" && origin !== undefined);
    const missed = isByChance || (failure?.isWrittenMiss === true && !this.#isShrunk);
    this.#discardedInARow = isByChance && isIdleTrial ? this.#discardedInARow + 1 : 0;
    this.#unfiredInARow = missed ? this.#unfiredInARow + 1 : 0;
    const isFailing =
      this.#discardedInARow > MAX_DISCARDED_IN_A_ROW || this.#unfiredInARow > MAX_UNFIRED_IN_A_ROW;
    if (!missed || isFailing) return;
    if (bug === undefined)
      this.#discard("no fault had an effect, or nothing could be written or read");
    const reason = `a replica lacked records because of the known bug ${bug}, but none was lost`;
    this.#discard(reason);
  }

  /** Discards a failed run that says nothing about the user's variant, and otherwise returns its failure. */
  #unlessAcquitted(run: Run, failure: Failure, evidence?: Evidence): Failure {
    const acquittal = this.#context.blame.acquittalOf(run, failure, evidence);
    if (acquittal === null) return failure;
    const reason = ACQUITTALS[acquittal];
    const example = firstLineOf(failure.error);
    if (acquittal !== "chance") this.#ofKafka.add(failure.signature);
    if (!this.#ofKafka.has(failure.signature)) return rareRace(failure);
    if (++this.#acquittedInARow < MAX_ACQUITTED_IN_A_ROW) this.#discard(reason);
    this.#isFinal = true;
    this.#acquittedInARow = 0;
    const message = `${MAX_ACQUITTED_IN_A_ROW} runs in a row say nothing about your variant. In the last one, ${reason}: ${example}`;
    this.#fail(run.generated, { run, failure: unproven(message) }, this.#folderOf(run));
  }

  /**
   * After a run that fails the property without damage, discards runs until one has damage. If none
   * has, the property fails on such a run after all. fast-check does not say which run is the last.
   */
  #lookForDamage(run: Run, failure: Failure | null): void {
    if (failure !== null && this.#postponed === null) {
      const runs = this.#furtherRuns();
      this.#postponed = { failed: { run, failure }, runsLeft: runs };
      const message = firstLineOf(failure.error);
      // Some test reporters hide the console's output.
      process.stderr.write(
        `kafka-trial warning: ${message}. The property will fail, but first tries up to ${runs} runs for a clearer failure.\n`,
      );
    }
    if (this.#postponed === null) return;
    fc.pre(this.#postponed.runsLeft-- === 0);
    if (failure === null) this.#shrink(run.generated, this.#postponed.failed);
  }

  #furtherRuns(): number {
    const { real, clients } = this.#options;
    return FURTHER_RUNS[real || clients !== undefined ? "onRealPrograms" : "onModel"];
  }

  #count(run: Run): void {
    const { result, attempts, generated } = run;
    this.#acquittedInARow = 0;
    this.#requireDifference(result);
    if (result.notes?.includes(BUG_IN_DOUBT)) this.#discard(BUG_IN_DOUBT);
    if (!this.#isShrunk) this.#requireTested(run);
    const events = [...run.events].flatMap(([event, hasOccurred]) => (hasOccurred ? event : []));
    const labels = [...run.reachOf().keys(), ...events, ...labelsOf(result, attempts)];
    this.#options.statistics?.add(labels, this.#trials.situationsTriedFor(generated));
    this.summary.add(run, labels, this.#trials.own);
    this.#countKnownBugs(run);
  }

  /**
   * fast-check does not say which run is the last, so no run counts while a requirement is untested. The
   * next runs may test it or refute the claim. If they do neither, the property ends without shrinking.
   */
  #requireTested(run: Run): void {
    const own = this.#context.finder.requirementsOf(run);
    this.#untested.add(own, run.result.outcome);
    const requirements = [
      ...own.filter(({ state }) => state === "failed"),
      ...this.#untested.list(),
    ];
    const { exitCode, failed, untested } = decide({ status: "passed", requirements });
    if (exitCode === 0) return;
    const mayChange = untested.every(({ isOnceEnough }) => isOnceEnough);
    if (failed.length === 0 && ++this.#waiting < (mayChange ? MAX_UNTESTED : this.#furtherRuns()))
      this.#discard("something that you wrote had not been tested yet");
    this.#isFinal = true;
    this.#waiting = 0;
    this.#untested = new UntestedAcrossTrials();
    const message = describeUnmet(requirements);
    const failure = failed.length > 0 ? refuted(message) : unproven(message);
    this.#fail(run.generated, { run, failure }, this.#folderOf(run));
  }

  /** Saves the first run that each allowed bug would have failed. */
  #countKnownBugs(run: Run): void {
    const failure = this.#context.finder.allowedFailureOf(run);
    if (failure?.knownBugs === undefined) return;
    let saved: Saved | undefined;
    for (const bug of failure.knownBugs) {
      this.summary.addKnownBug(bug, () => {
        saved ??= this.#save({ run, failure }, this.#folderOf(run));
        return saved.file;
      });
    }
  }

  #discard(reason: string): void {
    this.summary.addDiscarded(reason);
    fc.pre(false);
  }

  /** fast-check does not say which run is the last, so no run counts until the variant has differed. */
  #requireDifference({ variantReport }: TrialResult): void {
    if (variantReport === undefined || hasDiffered(variantReport)) this.#unchanged = null;
    if (variantReport === undefined || this.#unchanged === null) return;
    if (++this.#unchanged < MAX_UNCHANGED)
      this.#discard("your variant had not differed from Kafka yet");
    this.#isFinal = true;
    const decisions = variantReport.decisions.map(({ decision }) => decision).join(", ");
    throw new Error(
      `In ${MAX_UNCHANGED} runs, ${NEVER_DIFFERED}, so they tested nothing. Generate trials that reach the change in ${decisions}.`,
    );
  }

  /** Throws if a stored counterexample still fails. */
  testStored(generated: GeneratedTrial, { path, file }: StoredExample): void {
    const { real } = this.#options;
    if (Boolean(real) !== (file.real !== undefined)) {
      const backend = real ? "the model" : "real Kafka";
      throw new RangeError(
        `${path}: was recorded on ${backend}, which this property does not run on`,
      );
    }
    const { runner, finder } = this.#context;
    const result = runner.runStored(file);
    const failure = finder.claimFailure({ result, generated }) ?? finder.idleness(result);
    if (failure !== null) {
      const { property, knownBugs } = failure;
      const summary = formatSummary(
        summaryOf(result, property, knownBugs, this.#options.allowKnownBugs),
      );
      describeAs(generated, () => `${path}\n\n${summary}`);
      throw failure.error;
    }
    const requirements = finder.questions.requirementsOf(result);
    if (decide({ status: "passed", requirements }).exitCode !== 0)
      throw new Error(`INCONCLUSIVE  ${path}: ${describeUnmet(requirements)}`);
    this.summary.addExample(result.fingerprint === file.fingerprint ? null : path);
  }

  /** Throws if a shrinking attempt fails in the same way as the original did. */
  testSmaller(generated: GeneratedTrial, derivation: Derivation): void {
    this.#isShrunk = true;
    try {
      this.#testSmaller(generated, derivation);
    } finally {
      this.#isShrunk = false;
    }
  }

  #testSmaller(generated: GeneratedTrial, derivation: Derivation): void {
    if (this.#shrinking === null || this.#reported?.trial !== derivation.parent) {
      if (!this.#isFinal) this.#replay(generated, derivation);
      return;
    }
    const { search, folder, notify } = this.#shrinking;
    notify(this.#reported.save);
    const failed = search.attempt(derivation.move, generated);
    if (failed === null) return;
    if (derivation.move.kind === "return") this.#fail(generated, search.whole(failed), folder);
    this.#failForNow(generated, failed, () => this.#save(search.whole(failed), folder));
  }

  /**
   * A `path` starts in the middle of a search. If its trial passes, fast-check goes on with the other moves
   * from the same parent, and few of those are worth a run.
   */
  #replay(generated: GeneratedTrial, { parent, move }: Derivation): void {
    const isNamedByPath = this.#replayedFrom !== parent;
    this.#replayedFrom = parent;
    if (isNamedByPath) this.#test(generated, false, WEAK);
    else if (move.kind === "simplify") this.#test(generated, false);
  }

  #folderOf({ result, text }: Run): string {
    return folderFor(SCENARIO_NAME, `${result.seed} ${text}`, this.#options.cwd);
  }

  /** fast-check reports `current` as the counterexample. */
  #fail(current: GeneratedTrial, failed: FailedRun, folder: string): never {
    const saved = this.#save(failed, folder);
    describeAs(current, () => `${saved.text}\n${saved.report}`);
    this.#reported = { trial: current, knownBugs: failed.failure.knownBugs, save: () => saved };
    throw saved.error;
  }

  /** Most steps are soon replaced, so one is saved only if the search is slow or is interrupted at it. */
  #failForNow(current: GeneratedTrial, { run, failure }: FailedRun, write: () => Saved): never {
    let saved: Saved | undefined;
    const save = (): Saved => (saved ??= write());
    const isHeld = (): boolean => this.#reported?.trial === current;
    describeAs(current, () => (isHeld() ? `${run.shown}\n${save().report}` : run.shown));
    this.#reported = { trial: current, knownBugs: failure.knownBugs, save };
    throw failure.error;
  }

  #save({ run, failure }: FailedRun, folder: string): Saved {
    const { property, error, code, knownBugs } = failure;
    const harm = this.#context.finder.harmOf(run, failure);
    const recorded = property && { ...property, ...harm };
    const { report, file } = saveCounterexample(
      folder,
      { ...run, code, knownBugs },
      recorded,
      this.#options,
    );
    return { error, file, report, text: run.shown };
  }
}

/** A failure that Kafka has never shown may be a rare race of the variant, so it is no pass either. */
function rareRace({ error }: Failure): Failure {
  const message = `Kafka did not fail in this way, but ${ACQUITTALS.chance}: ${firstLineOf(error)}`;
  return { ...unproven(message), mayYield: true };
}
