/** Examines one harm of an ordinary trial: shrinks it, and decides whether it counts for a question. */
import type { Fault } from "../../faults/plan.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatDuration, type Micros, parseDuration, SECOND } from "../../sim/index.ts";
import type { TrialResult } from "../../trial/result.ts";
import { hasDiffered } from "../../trial/variant/report.ts";
import { isOutage } from "../engine/answer.ts";
import type { Doubt } from "../engine/doubts.ts";
import { quorumClause } from "../partition/failure-domains.ts";
import {
  allowedFaults,
  type FaultQuestion,
  faultsWithin,
  quorumHolderIn,
} from "./allowed-faults.ts";
import { type FileRunner, type Running, type TrialInput, withFaults } from "./file-runner.ts";
import { injectedFaults, narrowerForms } from "./injected-faults.ts";
import { patienceOf, prolonged, recoveryTime } from "./lasting-outage.ts";
import { timeoutsOf } from "./timeouts.ts";
import { harmsIn, type TrialHarm } from "./trial-harms.ts";
import { durationOf, endOf, thinned } from "./trial-size.ts";

export interface Shown extends TrialHarm {
  readonly result: TrialResult;
  /** As the question counts them. */
  readonly faults: number;
}

/** Shrinking one harm may take this many events for its faults, and as many for its load. */
const ALLOWANCE = 15_000;
/** The events of the load in the attempts to shrink it, smallest first. */
const SMALLER_LOADS: readonly number[] = [300, 2_000];
/** A variant shifts the timing, so it can meet by chance what Kafka meets under another one. */
const KAFKA_TIMINGS: readonly number[] = [0, 1, 2, 3];
/** An outage counts only after it has outlasted every timer, which takes a large cluster this many events. */
const MAX_EVENTS_OF_OUTAGE = 10_000_000;
const LONGEST_PATIENCE: Micros = 3_600 * SECOND;

export class Suspect {
  /** Set if it was an outage that no trial could wait out. */
  undecided: Doubt | null = null;
  readonly #runner: FileRunner;
  readonly #question: FaultQuestion;
  #best: TrialResult;
  #harm: TrialHarm;

  constructor(runner: FileRunner, question: FaultQuestion, result: TrialResult, harm: TrialHarm) {
    this.#runner = runner;
    this.#question = question;
    this.#best = result;
    this.#harm = harm;
  }

  /** Returns null unless the harm is within the question. */
  *examine(): Running<Shown | null> {
    const { scenario } = withFaults(this.#best, this.#faults);
    if (!(yield* this.#isOwnHarm())) return null;
    if (this.#harm.openFor !== undefined) {
      const longer = prolonged(scenario, recoveryTime(scenario), this.#question.keepsLoad);
      if (durationOf(longer) > durationOf(scenario) && !(yield* this.#attempt(longer))) return null;
    } else if (isOutage(this.#question) && !(yield* this.#staysStuck())) return null;
    yield* this.#removeFaults();
    if (faultsWithin(this.#question, this.#faults) === null) return null;
    const { time, timer } = this.#patience;
    if (this.#mayEnd && time > LONGEST_PATIENCE) return yield* this.#giveUp(timer);
    if (this.#harm.openFor === undefined) yield* this.#removeLoad();
    else if (!(yield* this.#lasts())) return null;
    const faults = faultsWithin(this.#question, this.#faults);
    if (faults === null || !(yield* this.#isOwnHarm(KAFKA_TIMINGS))) return null;
    const holder = quorumHolderIn(this.#question, this.#faults);
    const cause = holder === null ? "" : `; ${quorumClause(this.#question.scenario, [holder])}`;
    const description = this.#harm.description + cause;
    return { ...this.#harm, description, faults, result: yield* this.#runner.inFull(this.#best) };
  }

  get #faults(): Fault[] {
    return injectedFaults(this.#best);
  }

  get #patience(): ReturnType<typeof patienceOf> {
    const { harm } = this.#question;
    return patienceOf(this.#best.scenario, { harm, client: this.#harm.client });
  }

  /** True for an outage that a timer might have ended after the trial. */
  get #mayEnd(): boolean {
    if (this.#harm.openFor !== undefined) return true;
    const { scenario, outcome } = this.#best;
    return (
      isOutage(this.#question) &&
      (outcome.stuck?.some(({ obstacle }) => obstacle === "cluster-down") ?? false) &&
      (parseDuration(scenario.converge) as Micros) < this.#patience.time
    );
  }

  *#giveUp(timer: string | null): Running<null> {
    if (yield* this.#isOwnHarm(KAFKA_TIMINGS))
      this.undecided = { kind: "undecided-outage", outage: this.#harm.description, timer };
    return null;
  }

  /** Harm counts against a variant if no waiver covers it, and Kafka does not have it in the same trial. */
  *#isOwnHarm(timings: readonly number[] = []): Running<boolean> {
    const { variantReport } = this.#best;
    if (variantReport === undefined || this.#question.harm === "property") return true;
    const isWaived = (this.#harm.cause?.status ?? "violated") !== "violated";
    if (isWaived || !hasDiffered(variantReport)) return false;
    for (const timing of this.#harm.openFor === undefined ? timings : timings.slice(0, 1)) {
      const onKafka = yield* this.#runner.runOnKafka(this.#best, timing);
      if (onKafka === null || harmsIn(onKafka, this.#question).length > 0) return false;
    }
    return true;
  }

  /** A client may count as stuck only because the scenario's `converge` is shorter than a timer. */
  *#staysStuck(): Running<boolean> {
    if (!this.#mayEnd) return true;
    const { scenario, seed } = withFaults(this.#best, this.#faults);
    const patience = Math.ceil(this.#patience.time / SECOND) * SECOND;
    // It is left undecided only once its faults are known to be within the question.
    if (patience > LONGEST_PATIENCE) return true;
    const patient = { ...scenario, converge: formatDuration(patience) };
    return this.#keeps(yield* this.#runner.run({ scenario: patient, seed }));
  }

  /** Most outages also last under a light load, which costs far less. */
  *#lasts(): Running<boolean> {
    const trial = withFaults(this.#best, this.#faults);
    if (yield* this.#lastsIn(trial, false)) return true;
    return this.#question.keepsLoad === true && (yield* this.#lastsIn(trial, true));
  }

  *#lastsIn({ scenario, seed }: TrialInput, keepsLoad: boolean): Running<boolean> {
    const patience = this.#patience.time;
    // A client may first spend its timeouts on one request, and only then get stuck on another.
    const { delivery } = timeoutsOf(scenario, scenario.transfers?.config ?? {});
    const longest = prolonged(
      scenario,
      recoveryTime(scenario) + 2 * delivery + patience,
      keepsLoad,
    );
    const result = yield* this.#runner.run({ scenario: longest, seed }, MAX_EVENTS_OF_OUTAGE);
    if (result !== null && result.why !== null) yield* this.#giveUp(null);
    return this.#keeps(result) && (this.#harm.openFor ?? patience) >= patience;
  }

  /** It starts from the end, because the faults after the harm are the easiest to remove. */
  *#removeFaults(): Running<void> {
    const start = this.#runner.cost;
    const attempt = (faults: readonly Fault[]): Running<boolean> => {
      // Until the faults are within the question, the answer depends on removing some.
      const count = faultsWithin(this.#question, this.#faults);
      // A part of a rack or a zone counts as more faults than all of it.
      const isMore = (faultsWithin(this.#question, faults) ?? Infinity) > (count ?? Infinity);
      const limit = isMore ? 0 : start + (count === null ? 4 : 1) * ALLOWANCE;
      return this.#attempt(withFaults(this.#best, faults).scenario, limit);
    };
    const allowed = allowedFaults(this.#question, this.#faults);
    if (allowed.length < this.#faults.length && !(yield* attempt(allowed))) return;
    for (let size = Math.ceil(this.#faults.length / 2); size > 0; size = Math.floor(size / 2)) {
      for (let end = this.#faults.length; end > 0; end -= size)
        yield* attempt(this.#faults.filter((_, index) => index < end - size || index >= end));
    }
    for (let index = 0; index < this.#faults.length; index++) {
      for (const form of narrowerForms(this.#faults[index] as Fault))
        if (yield* attempt(this.#faults.with(index, form))) break;
    }
  }

  /** Unlike `trial shrink`, this keeps the cluster and the settings, because they are the question. */
  *#removeLoad(): Running<void> {
    const limit = this.#runner.cost + ALLOWANCE;
    const current = (): Scenario => withFaults(this.#best, this.#faults).scenario;
    const end = Math.ceil(endOf(this.#faults) / SECOND + 1) * SECOND;
    if (end < durationOf(current()))
      yield* this.#attempt({ ...current(), duration: formatDuration(end) }, limit);
    for (const events of SMALLER_LOADS) {
      const scenario = current();
      const lighter = thinned(scenario, events);
      if (lighter === scenario || (yield* this.#attempt(lighter, limit))) break;
    }
    if (current().admin.length > 0) yield* this.#attempt({ ...current(), admin: [] }, limit);
    const { transfers, streams, ...plain } = current();
    if (plain.producers.length > 0 && (transfers ?? streams ?? plain.consumers[0]) !== undefined)
      yield* this.#attempt({ ...plain, consumers: [] } as Scenario, limit);
  }

  *#attempt(scenario: Scenario, limit: number = Infinity): Running<boolean> {
    if (this.#runner.cost >= limit) return false;
    return this.#keeps(yield* this.#runner.run({ scenario, seed: this.#best.seed }));
  }

  /** Takes the trial as the best one, and returns true, if it has the harm for the same cause. */
  #keeps(result: TrialResult | null): boolean {
    const same = (result ? harmsIn(result, this.#question) : []).find(
      ({ cause, openFor }) =>
        cause?.name === this.#harm.cause?.name &&
        (openFor === undefined || this.#harm.openFor !== undefined),
    );
    if (result === null || same === undefined) return false;
    this.#best = result;
    this.#harm = same;
    return true;
  }
}
