/** Turns generated scenarios and a predicate into a fast-check property. */

import fc from "fast-check";
import type { Extension } from "../../campaign/extension.ts";
import { prepareText } from "../../campaign/trial-request.ts";
import { VARIANT_FILES } from "../../campaign/variants/variant-files.ts";
import { ZOOKEEPER_ALONE } from "../../cluster/backend.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import {
  FailedCheck,
  failedInvariant,
  type PropertyFailure,
  RETURNED_FALSE,
  thrownByPredicate,
} from "../../trial/failure/property.ts";
import { predicateSignature } from "../../trial/failure/property-code.ts";
import { firedFaults } from "../../trial/judge/warnings.ts";
import { watchReach } from "../../trial/outcome/reach.ts";
import type { OwnCheck, OwnParts } from "../../trial/own-parts.ts";
import { OWN_WORKLOAD } from "../../trial/own-parts.ts";
import { recordedOptions } from "../../trial/replay/recorded-options.ts";
import type { TrialResult } from "../../trial/result.ts";
import { signatureOf } from "../../trial/shrink/signature.ts";
import { FIRST_TIMING, READABLE_PLAN } from "../../trial/shrink/timings.ts";
import { formatSummary } from "../../trial/summary/summary.ts";
import { Trial, type TrialOptions } from "../../trial/trial.ts";
import { applyTiming, type Timing } from "../../trial/twins/twin.ts";
import { variantName } from "../../trial/variant/names.ts";
import { BUG_IN_DOUBT, hasDiffered, NEVER_DIFFERED } from "../../trial/variant/report.ts";
import type { Variant } from "../../trial/variant/variant.ts";
import { firstLineOf } from "../../util/first-line.ts";
import { messageShape } from "../../util/message-shape.ts";
import { checkAnyVariant } from "../test-options.ts";
import { type FailedCode, folderFor, saveCounterexample, summaryOf } from "./counterexample.ts";
import { type Attempt, attemptsOf, disablesFault, Effectiveness } from "./effectiveness.ts";
import {
  asOwnScenario,
  type GeneratedTrial,
  SCENARIO_NAME,
  scenarioTextOf,
} from "./generated-scenario.ts";
import { realKafkaOverrides, withImpliedSettings } from "./implied-settings.ts";
import { ownChecksOf } from "./invariants.ts";
import { checkOptions, isPass } from "./options.ts";
import { originOf } from "./origins.ts";
import { ownPartsOf } from "./own-parts.ts";
import { harmReadBy } from "./predicate-reads.ts";
import { PropertyWarnings } from "./property-warnings.ts";
import { labelsOf, type TrialStatistics } from "./statistics.ts";
import { type StoredExample, storedExampleOf } from "./stored-examples.ts";
import { type TrialArbitraries, Trials } from "./trials.ts";
import { isReducedLoad } from "./workloads.ts";

export type { TrialArbitraries };

/** Fails by throwing or by returning false. It must be synchronous. */
// biome-ignore lint/suspicious/noConfusingVoidType: assertion functions such as `expect` return void.
export type TrialPredicate = (result: TrialResult, trial: GeneratedTrial) => boolean | void;

/** The options of `trialProperty`. */
export interface TrialPropertyOptions {
  /** Run on real Kafka instead of the model: true for each cluster's release, or a folder of jars. */
  readonly real?: boolean | string;
  /** With `real`: the release of the ZooKeeper servers, such as `"3.9.3"`. */
  readonly zookeeper?: string;
  /** Run the workload on a real client library, such as `"franz-go@1.22.4"`, or on the driver at a path. */
  readonly clients?: string;
  /** Your change to Kafka, as a value or the path of its file, or the name of a bug to plant in the model. */
  readonly variant?: Variant | string;
  /** Accept trials in which no fault fired. By default they fail, because they test nothing. */
  readonly allowNoFaults?: boolean;
  /** Accept written faults that never fire, and operator actions that Kafka rejects, without a warning. */
  readonly allowMisses?: boolean;
  /** Fail if an input, such as a setting or a fault, has no effect. By default, that prints a warning. */
  readonly failOnUnused?: boolean;
  /** Your own checks on the observations of each trial. They fail by calling `fail`, throwing or returning false. */
  readonly invariants?: readonly OwnCheck[];
  /** Receives what the passing runs exercised. */
  readonly statistics?: TrialStatistics;
  /** The folder in which `store/` is created for counterexamples. Defaults to the working directory. */
  readonly cwd?: string;
}

/** What the entry file passes in. */
export interface PropertyHost {
  readonly extensions: readonly Extension[];
  /** Returns the backend for a release or a folder of jars. */
  realKafkaFor(
    kafka: string | { readonly folder: string },
    zookeeper: string | undefined,
  ): Pick<TrialOptions, "cluster" | "startDate">;
}

const MODEL_ONLY: PropertyHost = {
  extensions: [VARIANT_FILES],
  realKafkaFor() {
    throw new RangeError('real: needs trialProperty from "kafka-trial/fast-check"');
  },
};

const MAX_DISCARDED_IN_A_ROW = 3;
/** A fault that waits for a rare message or disk operation misses much more often. */
const MAX_UNFIRED_IN_A_ROW = 50;
/** A property fails if a user's variant has not differed from Kafka in this many runs. */
const MAX_UNCHANGED = 100;
/** Once a counterexample also fails under these timings, every smaller one has to. */
const OTHER_TIMINGS = [FIRST_TIMING, FIRST_TIMING + 1];

/** Creates a property that runs one trial for each generated case. */
export function trialProperty(
  arbitraries: TrialArbitraries,
  predicate: TrialPredicate,
  options: TrialPropertyOptions = {},
  host: PropertyHost = MODEL_ONLY,
): fc.IPropertyWithHooks<[GeneratedTrial]> {
  checkPropertyOptions(options);
  if (typeof predicate !== "function")
    throw new TypeError("trialProperty: expected a predicate function");
  const trials = new Trials(arbitraries);
  const runner = new Runner(trials, predicate, options, host);
  return fc.property(trials, (trial) => {
    const stored = storedExampleOf(trial);
    if (stored !== undefined) return runner.testStored(trial, stored);
    return trials.isShrunk(trial) ? runner.testSmaller(trial) : runner.test(trial);
  });
}

function checkPropertyOptions(options: TrialPropertyOptions): void {
  const types = {
    real: ["boolean", "string"],
    zookeeper: ["string"],
    clients: ["string"],
    variant: ["string", "object"],
    allowNoFaults: ["boolean"],
    allowMisses: ["boolean"],
    failOnUnused: ["boolean"],
    invariants: ["object"],
    statistics: ["object"],
    cwd: ["string"],
  };
  checkOptions("trialProperty option", options, Object.keys(types));
  for (const [name, expected] of Object.entries(types)) {
    const value = options[name as keyof typeof types];
    if (value === undefined || (expected.includes(typeof value) && value !== "")) continue;
    throw new TypeError(
      `${name}: expected type ${expected.join(" or ")}, not ${JSON.stringify(value)}`,
    );
  }
  checkAnyVariant(options.variant);
  if (options.zookeeper !== undefined && !options.real)
    throw new RangeError("zookeeper: needs real");
  if (options.real && options.variant !== undefined) {
    throw new RangeError("variant: changes the model, so it cannot be combined with real");
  }
}

interface Run {
  readonly generated: GeneratedTrial;
  readonly text: string;
  readonly trial: Trial;
  readonly result: TrialResult;
  readonly attempts: readonly Attempt[];
  readonly reachOf: ReturnType<typeof watchReach>;
}

interface Failure {
  /** Shrinking only accepts failures with the same signature. */
  readonly signature: string;
  readonly error: unknown;
  /** What the failure file must record. Null if a replay shows the failure by itself. */
  readonly property: PropertyFailure | null;
  /** The user's function that failed, unless a built-in check shows the failure too. */
  readonly code?: FailedCode | undefined;
  /** Set if no fault fired or no write succeeded. */
  readonly isMiss?: true;
}

/** The search for the smallest form of one failure. */
interface Search {
  readonly first: GeneratedTrial;
  readonly signature: string;
  readonly folder: string;
  needsFaults?: boolean;
  /** The smallest failure so far. */
  smallest: Run;
  /** Whether that one also fails under other timings, if they were tried. */
  isReliable?: boolean;
}

const NO_FAULT = "No fault fired, so the trial tested nothing. To accept that, set allowNoFaults.";
const NO_WRITE = "No write was acknowledged, so the trial tested nothing.";

class Runner {
  readonly #trials: Trials;
  readonly #predicate: TrialPredicate;
  readonly #options: TrialPropertyOptions;
  readonly #host: PropertyHost;
  readonly #checks: readonly OwnCheck[];
  readonly #observed = new Set<string>();
  readonly #effectiveness: Effectiveness;
  readonly #warnings = new PropertyWarnings();
  #discardedInARow = 0;
  #unfiredInARow = 0;
  /** The runs so far, or null once a user's variant has differed from Kafka. */
  #unchanged: number | null = 0;
  #search: Search | null = null;
  /** True if the last trial was invalid. Shrinking would not make that error any clearer. */
  #isInvalid = false;

  constructor(
    trials: Trials,
    predicate: TrialPredicate,
    options: TrialPropertyOptions,
    host: PropertyHost,
  ) {
    this.#host = host;
    this.#trials = trials;
    this.#predicate = predicate;
    this.#options = options;
    this.#checks = ownChecksOf(options.invariants ?? [], this.#observed);
    this.#effectiveness = new Effectiveness(trials);
  }

  /** Throws if a newly generated trial fails. */
  test(generated: GeneratedTrial): void {
    this.#search = null;
    this.#isInvalid = true;
    const variant = variantName(this.#options.variant) ?? undefined;
    for (const unused of this.#effectiveness.unusedInputs(generated, variant)) {
      if (this.#options.failOnUnused) throw new RangeError(unused[1]);
      this.#warnings.print(unused);
    }
    const run = this.#run(generated);
    this.#warnings.review(generated, run.result.scenario);
    for (const text of run.result.warnings ?? [])
      if (text.startsWith(OWN_WORKLOAD)) this.#warnings.print([text, text]);
    const found = this.#failureOf(run);
    const failure = found ?? this.#unfiredPlan(run);
    this.#isInvalid = false;
    // By chance, a generated plan can miss, such as by targeting the leader when there is none, or block
    // every write. Such a run does not count, and fast-check generates another.
    const isIdle = run.result.verdict === "unknown" && run.trial.isIdle;
    const missed =
      (isIdle || failure?.isMiss === true) &&
      run.attempts.some(({ type, origin }) => type === "fault" && origin !== undefined);
    this.#discardedInARow = missed && found !== null ? this.#discardedInARow + 1 : 0;
    this.#unfiredInARow = missed ? this.#unfiredInARow + 1 : 0;
    const isFailing =
      this.#discardedInARow > MAX_DISCARDED_IN_A_ROW || this.#unfiredInARow > MAX_UNFIRED_IN_A_ROW;
    fc.pre(!missed || isFailing);
    if (failure === null) {
      this.#requireDifference(run.result);
      if (run.result.notes?.includes(BUG_IN_DOUBT))
        this.#warnings.print([BUG_IN_DOUBT, `In one run, ${BUG_IN_DOUBT}.`]);
      this.#options.statistics?.add(
        [...run.reachOf(run.result).keys(), ...labelsOf(run.result, run.attempts)],
        this.#trials.situationsTriedFor(generated),
      );
      return;
    }
    const folder = folderFor(SCENARIO_NAME, `${run.result.seed} ${run.text}`, this.#options.cwd);
    this.#search = {
      first: generated,
      signature: failure.signature,
      folder,
      smallest: run,
    };
    this.#fail(run, failure, folder);
  }

  /** fast-check does not say which run is the last, so no run counts until the variant has differed. */
  #requireDifference({ variantReport }: TrialResult): void {
    if (variantReport === undefined || hasDiffered(variantReport)) this.#unchanged = null;
    if (variantReport === undefined || this.#unchanged === null) return;
    fc.pre(++this.#unchanged >= MAX_UNCHANGED);
    this.#isInvalid = true;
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
    const result = this.#trialOf(recordedOptions(file), String(file.scenario.kafka)).run();
    const failure =
      this.#checkFailure(result) ??
      this.#predicateFailure({ result, generated }) ??
      this.#idleness(result);
    if (failure !== null) {
      describeAs(generated, `${path}\n\n${formatSummary(summaryOf(result, failure.property))}`);
      throw failure.error;
    }
    if (result.fingerprint === file.fingerprint) return;
    this.#warnings.print([
      path,
      `${path} passed with another fingerprint, so its failure may only have moved.`,
    ]);
  }

  /** Throws if a shrinking attempt fails in the same way as the original did. */
  testSmaller(generated: GeneratedTrial): void {
    const search = this.#search;
    // When fast-check replays a `path`, it starts in the middle of a search.
    if (search === null) {
      if (!this.#isInvalid) this.test(generated);
      return;
    }
    const repeated = this.#repeat(generated, search);
    if (repeated === null || disablesFault(search.smallest.attempts, repeated.run.attempts)) return;
    // A tiny load can fail a predicate all by itself, as with one that expects 30 acknowledged records.
    if (
      isReducedLoad(generated.workload) &&
      generated.faults.length + (generated.ownFaults?.length ?? 0) > 0
    ) {
      const isFaultless = (trial: GeneratedTrial) =>
        this.#repeat({ ...trial, faults: [], ownFaults: [] }, search) !== null;
      search.needsFaults ??= !isFaultless(search.first);
      if (search.needsFaults && isFaultless(generated)) return;
    }
    const isReliable = this.#failsReliably(repeated.run, search);
    if (!isReliable && (search.isReliable ??= this.#failsReliably(search.smallest, search))) return;
    search.smallest = repeated.run;
    search.isReliable = isReliable;
    this.#fail(repeated.run, repeated.failure, search.folder);
  }

  /** Spends no runs on a long plan, which has to shrink in any case, or on real programs. */
  #failsReliably({ generated, result }: Run, search: Search): boolean {
    const { real, clients } = this.#options;
    if (real || clients !== undefined || generated.faults.length > READABLE_PLAN) return false;
    const from = result.phases[0]?.to ?? 0;
    return OTHER_TIMINGS.every(
      (number) => this.#repeat(generated, search, { from, number }) !== null,
    );
  }

  /** Returns null unless the trial has the failure that is being shrunk. */
  #repeat(
    generated: GeneratedTrial,
    { signature }: Search,
    timing?: Timing,
  ): { run: Run; failure: Failure } | null {
    try {
      const run = this.#run(generated, timing);
      const failure = this.#failureOf(run);
      return failure?.signature === signature ? { run, failure } : null;
    } catch (error) {
      // A smaller cluster or workload may lack a node that a fault names.
      if (error instanceof ScenarioError) return null;
      throw error;
    }
  }

  #run(generated: GeneratedTrial, timing?: Timing): Run {
    const { real, clients, variant = null } = this.#options;
    // Dense faults are short, and rely on slow reconnects to end sessions.
    const isDense = generated.faults.some((fault) => originOf(fault)?.dense);
    const text = scenarioTextOf(withImpliedSettings(generated), {
      clients,
      scaleTcp: true,
      scaleReconnects: !real && !isDense,
    });
    const { extensions } = this.#host;
    const overrides = real ? realKafkaOverrides(generated.settings) : [];
    const { trialFor } = prepareText(text, "generated scenario", {
      overrides,
      variant: variantName(variant),
      extensions,
    });
    const trial = this.#trialOf(
      trialFor(String(generated.seed)),
      generated.cluster.kafka,
      ownPartsOf(generated),
    );
    applyTiming(trial.world, timing);
    const reachOf = watchReach(trial);
    const result = trial.run();
    const attempts = attemptsOf(generated, trial);
    return { generated, text: asOwnScenario(text), trial, result, reachOf, attempts };
  }

  #trialOf(options: TrialOptions, kafka: string, own: OwnParts = {}): Trial {
    const { real, zookeeper, variant = null } = this.#options;
    const release = options.scenario.scenario.cluster.brokers === 0 ? ZOOKEEPER_ALONE : kafka;
    return new Trial({
      ...options,
      variant,
      allowUnchanged: true,
      extensions: this.#host.extensions,
      ...(real
        ? this.#host.realKafkaFor(real === true ? release : { folder: real }, zookeeper)
        : {}),
      own: { ...own, checks: this.#checks },
    });
  }

  #failureOf(run: Run): Failure | null {
    return this.#checkFailure(run.result) ?? this.#predicateFailure(run) ?? this.#accident(run);
  }

  #checkFailure(result: TrialResult): Failure | null {
    const [violation] = result.violations;
    if (violation !== undefined) {
      const own = this.#options.invariants?.find(({ name }) => name === violation.check);
      const property = own === undefined ? null : failedInvariant(violation);
      const message = property?.message ?? `The built-in check ${violation.check} failed.`;
      // Shrinking must not trade the harm of a variant for one that Kafka has too.
      const cause = result.variantReport?.attributions[0]?.cause ?? "";
      return {
        signature: signatureOf(violation, null) + cause,
        error: new Error(message),
        property,
        code: own?.attach,
      };
    }
    if (result.verdict === "unknown") {
      return { ...failureWith(`The trial is inconclusive: ${result.why}`), property: null };
    }
    return null;
  }

  #predicateFailure({ result, generated }: Pick<Run, "result" | "generated">): Failure | null {
    let verdict: unknown;
    try {
      verdict = this.#predicate(this.#warnings.watch(result), generated);
    } catch (error) {
      if (fc.PreconditionFailure.isFailure(error)) throw error;
      const message = firstLineOf(error);
      if (error instanceof FailedCheck) {
        const { check } = error.failure;
        return { signature: check, error, property: { ...thrownByPredicate(message), check } };
      }
      const property = thrownByPredicate(message);
      return { signature: predicateSignature(property), error, property, code: this.#predicate };
    }
    if (verdict instanceof Promise) {
      verdict.catch(() => {});
      throw new TypeError(
        "trialProperty: the predicate must be synchronous, but it returned a promise",
      );
    }
    const warn = (message: string): void => this.#warnings.print(["returned value", message]);
    return isPass(
      verdict,
      "trialProperty: the predicate",
      this.#options.failOnUnused ? undefined : warn,
    )
      ? null
      : { ...failureWith(RETURNED_FALSE), code: this.#predicate };
  }

  /** Returns a failure if the trial did not test what the user wrote. */
  #accident({ generated, trial, result, attempts }: Run): Failure | null {
    const { allowNoFaults = false, allowMisses = false } = this.#options;
    const ignored =
      this.#effectiveness.ignoredSetting(generated, trial) ??
      this.#effectiveness.impossibleObservation(generated, this.#observed);
    if (ignored !== null) {
      if (this.#options.failOnUnused) return failureWith(ignored);
      this.#warnings.print([messageShape(ignored), ignored]);
    }
    const idleness = this.#idleness(result);
    if (idleness !== null) return idleness;
    const required = attempts.filter(({ type }) => !allowNoFaults || type !== "fault");
    const miss = allowMisses ? null : this.#effectiveness.miss(required);
    if (miss === null) return null;
    const message = `${miss} To accept that, set allowMisses.`;
    // A generated fault that was armed may miss by chance.
    const isTested =
      allowNoFaults ||
      Boolean(result.ownFaults?.length) ||
      attempts.some(
        ({ type, origin, problem, isApplied }) =>
          type === "fault" && (origin === undefined ? problem === null : isApplied),
      );
    if (this.#options.failOnUnused || !isTested) return failureWith(message);
    this.#warnings.print([messageShape(miss), message]);
    return null;
  }

  /** Returns a failure if the generated faults were armed, but none found anything to act on. */
  #unfiredPlan({ attempts, result }: Run): Failure | null {
    const faults = attempts.filter(({ type }) => type === "fault");
    const isUnfired =
      faults.length > 0 &&
      faults.every(({ origin, hasFired }) => origin !== undefined && !hasFired);
    return isUnfired && !this.#options.allowNoFaults && !result.ownFaults?.length
      ? { ...failureWith(NO_FAULT), isMiss: true }
      : null;
  }

  #idleness(result: TrialResult): Failure | null {
    const { producers, transfers } = result.scenario;
    if ((producers.length > 0 || transfers !== undefined) && result.counts.acknowledged === 0)
      return { ...failureWith(NO_WRITE), isMiss: true };
    if (
      !this.#options.allowNoFaults &&
      firedFaults(result).length === 0 &&
      !result.ownFaults?.length
    )
      return { ...failureWith(NO_FAULT), isMiss: true };
    return null;
  }

  #fail(run: Run, { property, error, code }: Failure, folder: string): never {
    const harm =
      code === this.#predicate &&
      harmReadBy((result) => this.#predicate(result, run.generated), run.result);
    const recorded = property && { ...property, ...(harm && { harm }) };
    const report = saveCounterexample(folder, { ...run, code }, recorded, this.#options);
    describeAs(run.generated, `${run.text}\n${report}`);
    throw error;
  }
}

/** fast-check prints the counterexample with this method, so its message has everything. */
function describeAs(generated: GeneratedTrial, text: string): void {
  Object.defineProperty(generated, fc.toStringMethod, {
    value: () => `\n\n${text}\n`,
    configurable: true,
  });
}

function failureWith(message: string): Failure {
  return { signature: messageShape(message), error: new Error(message), property: { message } };
}
