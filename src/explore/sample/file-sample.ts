/**
 * Runs one list of ordinary trials of the user's whole scenario. All answers share the trials, and each gets
 * the harm that it asks about.
 */

import type { Scenario } from "../../scenario/scenario.ts";
import type { WrittenInput } from "../../scenario/written-input.ts";
import { UntestedAcrossTrials } from "../../trial/gate/across-trials.ts";
import type { TrialResult } from "../../trial/result.ts";
import { distinctBy } from "../../util/group-by.ts";
import { isKnownBug } from "../engine/answer.ts";
import type { Doubt } from "../engine/doubts.ts";
import { unsavedFailure } from "../engine/report.ts";
import type { SamplePart, UnsavedHarm } from "../engine/sought.ts";
import { isTolerated } from "../partition/fail-on.ts";
import { allowedFaults, type FaultQuestion } from "./allowed-faults.ts";
import { FileConditions } from "./file-conditions.ts";
import { FileRunner, type Running, type TrialInput, withFaults } from "./file-runner.ts";
import { injectedFaults } from "./injected-faults.ts";
import { withWriters } from "./sampled-scenario.ts";
import { Suspect } from "./suspect.ts";
import { harmsIn } from "./trial-harms.ts";
import type { FileSampleRequest, ListedTrial, TrialList } from "./trial-list.ts";
import { givenUp, unfinishedProcedures } from "./unfinished-procedures.ts";

/** The scenario's own faults get no further trial after this many events, or this many seeds. */
const OWN_BUDGET = 37_500;
const OWN_SEEDS = 6;
/** With one seed, each node has the same roles in all listed trials, so that every role fails in one. */
const SEED = "1";

/** The result depends only on the arguments. */
export function sampleFile(request: FileSampleRequest, list: TrialList): Running<SamplePart> {
  return new FileSample(request, list).run();
}

class FileSample {
  readonly #request: FileSampleRequest;
  readonly #list: TrialList;
  readonly #runner: FileRunner;
  readonly #questions: readonly (readonly FaultQuestion[])[];
  readonly #findings = new Map<FaultQuestion, UnsavedHarm[]>();
  /** They look for a known bug's loss in the trials of other questions, and get no trials of their own. */
  readonly #ofBugs = new Set<FaultQuestion>();
  readonly #undecided = new Map<FaultQuestion, Doubt>();
  readonly #conditions: FileConditions;
  readonly #ownInput = new UntestedAcrossTrials();
  /** The listed trials that have run, each with the reason for which it shows nothing, or null. */
  readonly #ran: (ListedTrial & { readonly why: string | null })[] = [];
  #hasWrites = false;
  /** Why the first trial that did not run to its end was cut short. */
  #why: string | null = null;
  /** The trials that ran to their end, without those that shrank a harm. */
  #trials = 0;

  constructor(request: FileSampleRequest, list: TrialList) {
    this.#request = request;
    this.#list = list;
    this.#runner = new FileRunner(request);
    this.#conditions = new FileConditions(request);
    const asksLoss = request.sought
      .flat()
      .some(({ harm, inputs }) => harm === "loss" && inputs !== null);
    this.#questions = list.questions.map((questions) => {
      const [first] = questions;
      if (asksLoss || request.allowKnownBugs || !first?.inputs) return questions;
      const ofBugs = { ...first, harm: "loss" };
      this.#ofBugs.add(ofBugs);
      return [...questions, ofBugs];
    });
  }

  *run(): Running<SamplePart> {
    const { own, trials, reductions } = this.#list;
    if (own !== null) yield* this.#runOwnFaults(own.scenario);
    for (const trial of trials)
      if (this.#open.some((question) => trial.questions.includes(question)))
        yield* this.#runListed(trial);
    const reports = this.#questions.map((questions) => ({
      trials: this.#trials,
      tried: distinctBy(
        this.#ranFor(questions).flatMap(({ why, tried }) => (why === null ? tried : [])),
        ({ target, effect }) => `${target} ${effect}`,
      ),
      reductions,
      findings: questions.flatMap((question) => this.#findings.get(question) ?? []),
      doubts: [
        ...this.#list.doubts.flatMap(({ question, doubt }) =>
          questions.includes(question) ? doubt : [],
        ),
        ...this.#doubtsAbout(questions),
      ],
    }));
    return { reports, refutesAll: this.#open.length === 0, conditions: this.#conditions.sampled };
  }

  *#runListed(trial: ListedTrial): Running<void> {
    const result = yield* this.#attack({ scenario: trial.scenario, seed: trial.bug?.seed ?? SEED });
    if (result === null) return;
    if (trial.bug === undefined) this.#conditions.add(result);
    // A reproducer may aim at a role that nobody has on this cluster.
    const isMissed =
      trial.bug === undefined && injectedFaults(result).length < trial.scenario.faults.length;
    const unfinished =
      trial.bug === undefined ? unfinishedProcedures(result)[0]?.reason : undefined;
    const why = result.why ?? (isMissed ? "the fault hit no node" : (unfinished ?? null));
    this.#ran.push({ ...trial, why });
  }

  #ranFor(questions: readonly FaultQuestion[]): (ListedTrial & { readonly why: string | null })[] {
    return this.#ran.filter((trial) => questions.some((one) => trial.questions.includes(one)));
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
    if (needsWrites && !this.#hasWrites) return [{ kind: "idle-trials" }];
    return this.#ranFor(questions).flatMap(({ why, bug, tried: [fault = null] }) =>
      why === null ? [] : { kind: "unfinished-cover", fault, why, ...(bug && { bug: bug.name }) },
    );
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

  /** A reduced scenario may miss a fault through no mistake of the user's. The load has a fixed length. */
  #writtenOf({ faults, admin }: Scenario): WrittenInput | undefined {
    const { written } = this.#request;
    const hasAll =
      faults.length === written?.faults.length && admin.length === written.admin.length;
    if (!hasAll || !this.#list.own?.isWhole) return undefined;
    return { ...written, duration: written.duration ?? "" };
  }

  /** The first trial is the one that `trial run --seed 1` has. Later ones have only the allowed faults. */
  *#runOwnFaults(own: Scenario): Running<void> {
    const hasClients = (own.producers[0] ?? own.transfers ?? own.zookeeperClients) !== undefined;
    const scenario = hasClients ? own : withWriters(own);
    const written = this.#writtenOf(scenario);
    for (let seed = 1; seed <= OWN_SEEDS && this.#open.length > 0; seed++) {
      if (this.#runner.cost >= OWN_BUDGET) return;
      const result = yield* this.#attack({ scenario, seed: String(seed), written });
      if (result !== null) this.#conditions.add(result);
      this.#ownInput.add([
        ...(result?.requirements.filter(({ kind }) => kind === "fault" || kind === "action") ?? []),
        ...(result === null ? [] : givenUp(result)),
      ]);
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

  *#attack(input: TrialInput): Running<TrialResult | null> {
    const first = yield* this.#runner.run(input);
    if (first === null) return null;
    // A variant's trial may be inconclusive only because it has not been compared with Kafka.
    const result = first.why === null ? first : yield* this.#runner.inFull(first);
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
      const finding = {
        harm: harm as UnsavedHarm["harm"],
        description,
        faults,
        cause,
        isTolerated: isTolerated({ harm, cause }, this.#request),
        failure: unsavedFailure(shown.result, failOn, `trial-${harm}`),
      };
      this.#findings.set(question, [...known, finding]);
    }
  }
}
