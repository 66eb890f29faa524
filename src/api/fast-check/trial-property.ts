/** Turns generated scenarios and a predicate into a fast-check property. */
import { createHash } from "node:crypto";
import { dirname, join } from "node:path";
import fc from "fast-check";
import { refuseTooLarge } from "../../campaign/memory.ts";
import { shellWord } from "../../campaign/shell-word.ts";
import { Store } from "../../campaign/store.ts";
import { TOOL } from "../../campaign/version.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { failureFile, formatFailureFile } from "../../trial/failure-file.ts";
import type { TrialResult } from "../../trial/result.ts";
import { formatSummary, summarize } from "../../trial/summary/summary.ts";
import { runTrial } from "../../trial/trial.ts";
import { firedFaults } from "../../trial/warnings.ts";
import { checkVariant } from "../test-options.ts";
import { checkNames, isArbitrary } from "./choices.ts";
import { faultPlans, isGeneratedPlan } from "./fault-plans.ts";
import { type GeneratedTrial, SCENARIO_NAME, scenarioTextOf } from "./generated-scenario.ts";
import { clusters, settings, workloads } from "./generators.ts";
import { REAL_KAFKA_OVERRIDES, realKafkaFor } from "./real-kafka.ts";

/** An arbitrary or a fixed value for each part of a trial. A missing part gets its default generator. */
export type TrialArbitraries = {
  readonly [Part in keyof GeneratedTrial]?:
    | fc.Arbitrary<GeneratedTrial[Part]>
    | GeneratedTrial[Part];
};

/** Fails by throwing or by returning false. It must be synchronous. */
// biome-ignore lint/suspicious/noConfusingVoidType: assertion functions such as `expect` return void.
export type TrialPredicate = (result: TrialResult, trial: GeneratedTrial) => boolean | void;

export interface TrialPropertyOptions {
  /** Run on real Kafka instead of the model: true for each cluster's release, or a folder of jars. */
  readonly real?: boolean | string;
  /** Plant a known bug in the model, to verify that the property catches it. */
  readonly variant?: string;
  /** Accept trials in which no fault fired. By default they fail, because they test nothing. */
  readonly allowNoFaults?: boolean;
  /** The folder in which `store/` is created for counterexamples. Defaults to the working directory. */
  readonly cwd?: string;
}

const MAX_DISCARDED_IN_A_ROW = 3;

/**
 * Creates a property that runs one trial for each generated case.
 *
 * The property fails if a built-in check is violated, the trial is inconclusive, the predicate fails, or no
 * fault fired. (If a plan from `faultPlans` misses by chance, the run is replaced, up to three times in a
 * row.) Shrinking keeps the kind of failure. The report has the minimal scenario as YAML, an
 * explanation, and commands that replay it from `store/`.
 *
 * @param arbitraries The parts of the trial: `cluster`, `settings`, `workload`, `faults`, `actions`, `seed`.
 * @param predicate Your claim about the result. It also sees losses that are expected or due to a known bug.
 * @returns A synchronous property for `fc.assert`.
 * @example
 * fc.assert(
 *   trialProperty(
 *     { settings: settings({ acks: "all" }), faults: faultPlans({ kinds: ["kill", "partition"] }) },
 *     (result) => result.outcome.lost === 0,
 *   ),
 * );
 */
export function trialProperty(
  arbitraries: TrialArbitraries,
  predicate: TrialPredicate,
  options: TrialPropertyOptions = {},
): fc.IPropertyWithHooks<[GeneratedTrial]> {
  checkNames("trialProperty option", Object.keys(options), [
    "real",
    "variant",
    "allowNoFaults",
    "cwd",
  ]);
  if (typeof predicate !== "function")
    throw new TypeError("trialProperty: expected a predicate function");
  checkVariant(options.variant);
  if (options.real && options.variant !== undefined) {
    throw new RangeError("variant: changes the model, so it cannot be combined with real");
  }
  const trials = new Trials(partsOf(arbitraries));
  let discardedInARow = 0;
  return fc.property(trials, (trial) => {
    const text = scenarioTextOf(trial);
    const result = run(text, trial, options);
    const failure = failureOf(result, trial, predicate, options);
    // A generated fault can miss by chance, such as by targeting the leader when there is none. Such a run
    // does not count, and fast-check generates another.
    const missed = failure?.kind === "no fault" && isGeneratedPlan(trial.faults);
    discardedInARow = missed ? discardedInARow + 1 : 0;
    fc.pre(!missed || discardedInARow > MAX_DISCARDED_IN_A_ROW);
    if (failure === null || !trials.accepts(trial, failure.kind)) return;
    const report = save(trials.folderFor(text, result.seed), text, result, options);
    // fast-check prints the counterexample with this method, so its message has everything.
    const explanation = `\n\n${text}\n${failure.description}\n\n${report}\n`;
    Object.defineProperty(trial, fc.toStringMethod, {
      value: () => explanation,
      configurable: true,
    });
    throw failure.error;
  });
}

function partsOf(arbitraries: TrialArbitraries): fc.Arbitrary<GeneratedTrial> {
  const parts = {
    // fast-check shrinks in this order. Removing faults first makes all later attempts cheaper.
    faults: faultPlans(),
    actions: [],
    cluster: clusters(),
    settings: settings(),
    workload: workloads(),
    seed: fc.noShrink(fc.noBias(fc.nat(99_999))),
  };
  checkNames("part of a trial", Object.keys(arbitraries), Object.keys(parts));
  const entries = Object.entries({ ...parts, ...arbitraries }).map(([name, part]) => [
    name,
    isArbitrary(part) ? part : fc.constant(part),
  ]);
  return fc.record(
    Object.fromEntries(entries),
  ) as fc.Arbitrary<unknown> as fc.Arbitrary<GeneratedTrial>;
}

function run(
  text: string,
  trial: GeneratedTrial,
  { real, variant }: TrialPropertyOptions,
): TrialResult {
  const seed = String(trial.seed);
  const file = parseScenarioFile(text, "generated scenario");
  const scenario = resolveScenario(
    file,
    seed,
    real ? REAL_KAFKA_OVERRIDES : [],
    [],
    variant ?? null,
  );
  refuseTooLarge(scenario.scenario, file.file);
  const backend = real ? realKafkaFor(real === true ? trial.cluster.kafka : { folder: real }) : {};
  return runTrial({ scenario, seed, variant: variant ?? null, ...backend });
}

interface Failure {
  readonly kind: "violated" | "inconclusive" | "predicate" | "no fault";
  readonly description: string;
  readonly error: unknown;
}

function failureOf(
  result: TrialResult,
  trial: GeneratedTrial,
  predicate: TrialPredicate,
  { allowNoFaults = false }: TrialPropertyOptions,
): Failure | null {
  const failure = (kind: Failure["kind"], description: string) => ({
    kind,
    description,
    error: new Error(description),
  });
  const [violation] = result.violations;
  if (violation !== undefined)
    return failure("violated", `The built-in check ${violation.check} failed.`);
  if (result.verdict === "unknown")
    return failure("inconclusive", `The trial is inconclusive: ${result.why}`);
  let verdict: unknown;
  try {
    verdict = predicate(result, trial);
  } catch (error) {
    if (fc.PreconditionFailure.isFailure(error)) throw error;
    const [message] = (error instanceof Error ? error.message : String(error)).split("\n");
    return { kind: "predicate", description: `The predicate failed: ${message}`, error };
  }
  if (verdict instanceof Promise) {
    verdict.catch(() => {});
    throw new TypeError(
      "trialProperty: the predicate must be synchronous, but it returned a promise",
    );
  }
  if (verdict === false) return failure("predicate", "The predicate returned false.");
  if (allowNoFaults || firedFaults(result).length > 0) return null;
  return failure(
    "no fault",
    "No fault fired, so the trial tested nothing. To accept that, set allowNoFaults.",
  );
}

/** Stores a counterexample, and returns its summary with the commands that repeat it. */
function save(
  folder: string,
  text: string,
  result: TrialResult,
  options: TrialPropertyOptions,
): string {
  const { cwd = process.cwd(), variant, real } = options;
  const store = new Store(cwd);
  const file = store.writeCounterexample(
    SCENARIO_NAME,
    folder,
    text,
    formatFailureFile(failureFile(result, TOOL)),
  );
  const summary = summarize(result);
  if (file === null)
    return `${formatSummary(summary)}\nThe counterexample could not be saved: ${store.problem}`;
  const run = [
    `npx trial run ${shellWord(join(dirname(file), "scenario.yaml"))} --seed ${shellWord(result.seed)}`,
    variant === undefined ? [] : `--variant ${variant}`,
    real === true ? `--real --kafka ${result.scenario.kafka}` : [],
    typeof real === "string" ? `--real ${shellWord(real)} --kafka ${result.scenario.kafka}` : [],
    result.jvmStart === "cold" ? "--cold" : [],
    real && result.scenario.cluster.controllers === undefined ? "--mode zookeeper" : [],
  ];
  const commands = [
    { label: "Fingerprint", lines: [result.fingerprint] },
    { label: "Reproduce", lines: [run.flat().join(" ")] },
    { label: "Replay", lines: [`npx trial replay ${shellWord(file)}`] },
    { label: "View", lines: [`npx trial view ${shellWord(file)}`] },
  ];
  return formatSummary({ ...summary, rows: [...summary.rows, ...commands] });
}

/**
 * Wraps the arbitrary to track one search for a minimal counterexample. Without that, any failure would
 * shrink to a plan whose faults never fire, which is a different failure.
 */
class Trials extends fc.Arbitrary<GeneratedTrial> {
  readonly #trials: fc.Arbitrary<GeneratedTrial>;
  readonly #shrunk = new WeakSet<GeneratedTrial>();
  #kind: Failure["kind"] | null = null;
  #folder: string | null = null;

  constructor(trials: fc.Arbitrary<GeneratedTrial>) {
    super();
    this.#trials = trials;
  }

  /** Returns false for a shrink candidate that fails in another way than the original did. */
  accepts(trial: GeneratedTrial, kind: Failure["kind"]): boolean {
    if (this.#shrunk.has(trial) && this.#kind !== null) return kind === this.#kind;
    this.#kind = kind;
    this.#folder = null;
    return true;
  }

  /** All steps of one search share a folder, so that only the smallest counterexample remains. */
  folderFor(text: string, seed: string): string {
    this.#folder ??= createHash("sha256").update(`${seed} ${text}`).digest("hex").slice(0, 8);
    return this.#folder;
  }

  generate(random: fc.Random, bias: number | undefined): fc.Value<GeneratedTrial> {
    this.#kind = null;
    return this.#trials.generate(random, bias);
  }

  canShrinkWithoutContext(trial: unknown): trial is GeneratedTrial {
    return this.#trials.canShrinkWithoutContext(trial);
  }

  shrink(trial: GeneratedTrial, context: unknown): fc.Stream<fc.Value<GeneratedTrial>> {
    return this.#trials.shrink(trial, context).map((candidate) => {
      this.#shrunk.add(candidate.value);
      return candidate;
    });
  }
}
