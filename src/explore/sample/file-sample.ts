/**
 * Attacks the answers of a search with ordinary trials of the user's whole scenario. All answers share the
 * trials, and each gets the harm that it asks about.
 */

import type { Fault } from "../../faults/plan.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { WrittenInput } from "../../scenario/written-input.ts";
import { MILLISECOND, SECOND } from "../../sim/index.ts";
import { UntestedAcrossTrials } from "../../trial/gate/across-trials.ts";
import type { TrialResult } from "../../trial/result.ts";
import { distinctBy } from "../../util/group-by.ts";
import { isKnownBug, isOutage } from "../engine/answer.ts";
import type { Doubt } from "../engine/doubts.ts";
import type { Demand } from "../engine/inquiry.ts";
import { unsavedFailure } from "../engine/report.ts";
import type { SampleReport, Sought, UnsavedHarm } from "../engine/sought.ts";
import type { Host } from "../engine/subject.ts";
import { isTolerated } from "../partition/fail-on.ts";
import type { Premise } from "../partition/rules/premise.ts";
import { allowedFaults, type FaultQuestion } from "./allowed-faults.ts";
import { FileRunner, type Running, type TrialInput, withFaults } from "./file-runner.ts";
import { generatedPlans } from "./generated-faults.ts";
import { injectedFaults } from "./injected-faults.ts";
import { prolonged, recoveryTime } from "./lasting-outage.ts";
import { runnableScenario, withWriters } from "./sampled-scenario.ts";
import { Suspect } from "./suspect.ts";
import { timeoutsOf } from "./timeouts.ts";
import { harmsIn } from "./trial-harms.ts";
import {
  durationOf,
  endOf,
  reduced,
  thinned,
  withDuration,
  withFewerBrokers,
} from "./trial-size.ts";

export interface FileSampleRequest
  extends Host,
    Pick<Demand, "down" | "failOn" | "allowKnownBugs"> {
  readonly scenario: Scenario;
  /** True if the user has given neither a scenario nor a number of brokers. */
  readonly isInvented: boolean;
  /** Where the user has written the scenario's faults and actions. */
  readonly written?: WrittenInput | undefined;
  readonly premise: Premise;
  /** The name of the property, if the user asks about one. */
  readonly property: string | null;
  /** For each inquiry, worst first. */
  readonly sought: readonly (readonly Sought[])[];
}

/** In events. The sample starts no further trial after these. */
const BUDGET = 75_000;
/** An invented scenario has little that the search lacks. */
const BUDGET_IF_INVENTED = 45_000;
/** The scenario's own faults get up to half of the budget, and this many seeds. */
const OWN_SEEDS = 6;
/** The size of a trial with the scenario's own load, and of the load in the other trials. */
const LARGEST_TRIAL = 70_000;
const LIGHT_LOAD = 3_000;

/** Returns a report for each inquiry. The result depends only on the request. */
export function sampleFile(request: FileSampleRequest): Running<SampleReport[]> {
  return new FileSample(request).run();
}

class FileSample {
  readonly #request: FileSampleRequest;
  readonly #runner: FileRunner;
  readonly #scenario: Scenario;
  readonly #questions: readonly (readonly FaultQuestion[])[];
  readonly #findings = new Map<FaultQuestion, UnsavedHarm[]>();
  readonly #reductions: string[];
  /** They look for a known bug's loss in the trials of other questions, and get no trials of their own. */
  readonly #ofBugs = new Set<FaultQuestion>();
  readonly #undecided = new Map<FaultQuestion, Doubt>();
  readonly #ownInput = new UntestedAcrossTrials();
  #hasWrites = false;
  /** Why the first trial that did not run to its end was cut short. */
  #why: string | null = null;
  /** The trials that ran to their end, without those that shrank a harm. */
  #trials = 0;

  constructor(request: FileSampleRequest) {
    const { premise, down, property, isInvented } = request;
    const runnable = runnableScenario(request.scenario, premise);
    const whole = isInvented ? withFewerBrokers(runnable.scenario, 3) : runnable.scenario;
    const fitted = reduced(whole, LARGEST_TRIAL);
    const scenario = { ...fitted.scenario, ...(property !== null && { stepCheck: property }) };
    this.#request = request;
    this.#runner = new FileRunner(request);
    this.#scenario = scenario;
    this.#reductions = [...runnable.reductions, ...(isInvented ? [] : fitted.reductions)];
    const asksLoss = request.sought
      .flat()
      .some(({ harm, inputs }) => harm === "loss" && inputs !== null);
    this.#questions = request.sought.map((own) => {
      const questions = own.map((sought) => ({ ...sought, scenario, premise, down }));
      const [first] = questions;
      if (asksLoss || request.allowKnownBugs || !first?.inputs) return questions;
      const ofBugs = { ...first, harm: "loss" };
      this.#ofBugs.add(ofBugs);
      return [...questions, ofBugs];
    });
  }

  *run(): Running<SampleReport[]> {
    const budget = this.#request.isInvented ? BUDGET_IF_INVENTED : BUDGET;
    yield* this.#runOwnFaults(budget / 2);
    let count = 0;
    for (const { question, faults } of this.#generated()) {
      if (this.#open.length === 0 || (count > 0 && this.#runner.cost >= budget)) break;
      yield* this.#attack(this.#withPlan(question, faults, ++count));
    }
    if (count === 0 && this.#trials === 0) yield* this.#attack(this.#withPlan(null, [], 1));
    return this.#questions.map((own) => ({
      trials: this.#trials,
      reductions: this.#reductions,
      findings: own.flatMap((question) => this.#findings.get(question) ?? []),
      doubts: this.#doubtsAbout(own),
    }));
  }

  #doubtsAbout(questions: readonly FaultQuestion[]): Doubt[] {
    const doubts = [
      ...[...this.#runner.mistakes].map(
        ([file, problem]): Doubt => ({ kind: "mistake", file, problem }),
      ),
      ...questions.flatMap((question) => this.#undecided.get(question) ?? []),
      ...this.#ownInput
        .list()
        .map(({ reason, remedy }): Doubt => ({ kind: "missed-input", reason, remedy })),
    ];
    if (doubts.length > 0) return doubts;
    if (this.#trials === 0) return [{ kind: "no-finished-trial", why: this.#why }];
    const needsWrites = questions.some(({ inputs }) => inputs !== null);
    return needsWrites && !this.#hasWrites ? [{ kind: "idle-trials" }] : [];
  }

  /** The open questions that choose the faults of the trials. */
  get #asked(): FaultQuestion[] {
    return this.#open.filter((question) => !this.#ofBugs.has(question));
  }

  /** The questions whose answers a further harm could make worse. */
  get #open(): FaultQuestion[] {
    const isRefuted = (question: FaultQuestion): boolean =>
      (this.#findings.get(question) ?? []).some(
        ({ isTolerated, faults }) => !isTolerated && faults <= question.limits.requiredFaults,
      );
    return this.#questions.flatMap((own) => {
      const refuted = own.findIndex(isRefuted);
      return refuted < 0 ? own : own.slice(0, refuted);
    });
  }

  /** A reduced scenario may miss a fault through no mistake of the user's. A sample's load has a fixed length. */
  get #written(): WrittenInput | undefined {
    const { written } = this.#request;
    const { faults, admin } = this.#scenario;
    const isWhole =
      faults.length === written?.faults.length && admin.length === written.admin.length;
    if (!isWhole || this.#reductions.length > 0) return undefined;
    return { ...written, duration: written.duration ?? "" };
  }

  /** The first trial is the one that `trial run --seed 1` has. Later ones have only the allowed faults. */
  *#runOwnFaults(budget: number): Running<void> {
    let scenario = this.#scenario;
    const { faults, nemesis, admin, producers, transfers, zookeeperClients } = scenario;
    if (faults.length + admin.length === 0 && nemesis === undefined) return;
    if ((producers[0] ?? transfers ?? zookeeperClients) === undefined)
      scenario = withWriters(scenario);
    for (let seed = 1; seed <= OWN_SEEDS && this.#open.length > 0; seed++) {
      if (this.#runner.cost >= budget) return;
      const result = yield* this.#attack({ scenario, seed: String(seed), written: this.#written });
      this.#ownInput.add(
        result?.requirements.filter(({ kind }) => kind === "fault" || kind === "action") ?? [],
      );
      const injected = result === null ? [] : injectedFaults(result);
      const lists = this.#asked.map((question) => allowedFaults(question, injected));
      const partial = distinctBy(lists, (list) => JSON.stringify(list)).filter(
        ({ length }) => length > 0 && length < injected.length,
      );
      // A fault outside the question can hide the harm of the others.
      for (const list of partial)
        yield* this.#attack(withFaults({ scenario, seed: String(seed) }, list));
      if (injected.length > 0 && lists.every(({ length }) => length === 0)) return;
    }
  }

  /** The questions take turns. Those about records need the same plans, whichever harm they ask about. */
  *#generated(): Generator<{ question: FaultQuestion; faults: Fault[] }, void> {
    const kinds = distinctBy(this.#asked, (question) =>
      JSON.stringify([isOutage(question), question.inputs]),
    );
    const sources = new Set(
      kinds.map((question) => ({ question, plans: generatedPlans(question) })),
    );
    while (sources.size > 0) {
      for (const source of sources) {
        const next = source.plans.next();
        if (next.done) sources.delete(source);
        else yield { question: source.question, faults: next.value };
      }
    }
  }

  /** The first plan meets the scenario's whole load, unless its own faults have. The others get a light one. */
  #withPlan(question: FaultQuestion | null, faults: readonly Fault[], number: number): TrialInput {
    const { session, scale } = timeoutsOf(this.#scenario, {});
    const isWhole = number === 1 && !this.#request.isInvented && this.#trials === 0;
    const needed = Math.ceil((endOf(faults) + session / 2) / SECOND) * SECOND;
    const duration = Math.max(needed, isWhole ? durationOf(this.#scenario) : 0);
    const calm = withFaults({ scenario: withWriters(this.#scenario), seed: "" }, []).scenario;
    const loaded = withDuration(calm, duration, scale * 100 * MILLISECOND);
    const scenario = {
      ...thinned(loaded, isWhole ? LARGEST_TRIAL / 2 : LIGHT_LOAD),
      faults: [...faults],
    };
    const waits = question !== null && isOutage(question);
    return {
      scenario: waits ? prolonged(scenario, recoveryTime(scenario)) : scenario,
      seed: String(number),
    };
  }

  *#attack(input: TrialInput): Running<TrialResult | null> {
    const result = yield* this.#runner.run(input);
    if (result === null) return null;
    if (result.why === null) this.#trials++;
    this.#why ??= result.why;
    this.#hasWrites ||= result.outcome.acknowledged > 0;
    for (const question of this.#questions.flat()) yield* this.#examine(result, question);
    return result;
  }

  *#examine(result: TrialResult, question: FaultQuestion): Running<void> {
    const { harm } = question;
    for (const seen of harmsIn(result, question)) {
      const known = this.#findings.get(question) ?? [];
      const cause = seen.cause?.status === "violated" ? null : (seen.cause?.name ?? null);
      if (!this.#open.includes(question) || known.some((one) => one.cause === cause)) continue;
      if (this.#ofBugs.has(question) && !isKnownBug({ cause })) continue;
      const suspect = new Suspect(this.#runner, question, result, seen);
      const shown = yield* suspect.examine();
      if (suspect.undecided !== null && !this.#undecided.has(question))
        this.#undecided.set(question, suspect.undecided);
      if (shown === null) continue;
      const { description, faults, failOn } = shown;
      const label = this.#labelOf(harm);
      const finding = {
        harm: harm as UnsavedHarm["harm"],
        description,
        faults,
        cause,
        isTolerated: isTolerated({ harm, cause }, this.#request),
        failure: unsavedFailure(shown.result, failOn, label),
      };
      this.#findings.set(question, [...known, finding]);
    }
  }

  /** Each finding has its own failure file. */
  #labelOf(harm: string): string {
    const others = [...this.#findings.values()].flat().filter((one) => one.harm === harm).length;
    return `trial-${harm}${others === 0 ? "" : `-${others + 1}`}`;
  }
}
