/** Runs trials as tests. A failed expectation throws, so this works with any test runner. */

import { failureFile, formatFailureFile } from "../../analysis/replay/failure-file.ts";
import { withDecision } from "../../analysis/summary/decided-summary.ts";
import { formatSummary, type SummaryRow, summarize } from "../../analysis/summary/summary.ts";
import type { Extension } from "../../campaign/extension.ts";
import { Store } from "../../campaign/files/store.ts";
import type { ScenarioSource } from "../../campaign/library.ts";
import { readSettingsFiles } from "../../campaign/settings-files.ts";
import { shellWord } from "../../campaign/shell-word.ts";
import { type PreparedRequest, prepare } from "../../campaign/trial-request.ts";
import { TOOL } from "../../campaign/version.ts";
import { isUnder, WAIVERS, waiversOf } from "../../checks/waivers/table.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { ScenarioFile } from "../../scenario/scenario-file.ts";
import { rejectIgnoredInput } from "../../scenario/settings/setting-requirements.ts";
import { parseDuration } from "../../sim/index.ts";
import { expectedAnywhere } from "../../trial/failure/requirements.ts";
import { UntestedAcrossTrials } from "../../trial/gate/across-trials.ts";
import { type Decision, decide } from "../../trial/gate/decide.ts";
import { demandsOn, type Question, requirementsOf } from "../../trial/gate/question.ts";
import { firedFaults } from "../../trial/judge/warnings.ts";
import type { OwnParts } from "../../trial/own-parts.ts";
import type { TrialResult } from "../../trial/result.ts";
import { runTrial } from "../../trial/trial.ts";
import { variantName } from "../../trial/variant/names.ts";
import { hasDiffered, NEVER_DIFFERED } from "../../trial/variant/report.ts";
import type { Variant } from "../../trial/variant/variant.ts";
import { suggestion } from "../../util/nearest.ts";
import { plural } from "../../util/numbers.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { checkName } from "../assert-checks.ts";
import { noteBlocking } from "../blocked-worker.ts";
import { checkAnyVariant, inlineVariantLines, type TestPlan, withPlan } from "../test-options.ts";

/** The options of `expectTrial`. */
export interface ExpectedTrialOptions extends OwnParts {
  /** A list of seeds, or a count n for the seeds 1 to n. Defaults to 1. */
  readonly seeds?: number | readonly (string | number)[];
  /** Settings files, or folders to search for them, like `--config`. */
  readonly config?: string | readonly string[];
  /** A Kafka release such as `"4.4"`, like `--kafka`. */
  readonly kafka?: string;
  /** A real client library such as `"franz-go@1.22.4"`, or the path of a driver, like `--clients`. */
  readonly clients?: string;
  /** Scenario fields and Kafka settings to override, like `--set`. */
  readonly set?: { readonly [key: string]: string | number | boolean };
  /** Your change to Kafka, as a value or the path of its file, or the name of a bug to plant in the model. */
  readonly variant?: Variant | string;
  /** Faults that replace the scenario's faults and nemesis. The test fails if none of them fires. */
  readonly plan?: TestPlan;
  /**
   * A check on all records at the end, which throws or returns false if something is wrong. It is the path
   * of a module, or a self-contained function like `Main`.
   */
  readonly judge?: string | ((topics: JudgedTopics) => unknown);
  /** Excuses the harm of Kafka's known bugs, like `--allow-known-bugs`. */
  readonly allowKnownBugs?: boolean;
}

const OPTIONS = [
  "seeds",
  "config",
  "kafka",
  "clients",
  "set",
  "variant",
  "plan",
  "judge",
  "allowKnownBugs",
  "workloads",
  "checks",
  "faults",
];

/**
 * An application written as a function. It is loaded from its source text inside the simulation, so it
 * cannot use variables from the surrounding scope. It gets its libraries with `require` or `import()`.
 * The trial fails if it returns false.
 */
export type Main = (machine: { readonly brokers: string[]; readonly name: string }) => unknown;

/** The records of each topic, in the order in which they were read. */
export interface JudgedTopics {
  readonly [topic: string]: readonly {
    readonly partition: number;
    readonly offset: number;
    readonly timestamp: number;
    readonly key: string | null;
    readonly value: string | null;
  }[];
}

/** Thrown by a failed expectation. The message explains the trial and how to reproduce it. */
export class TrialExpectationError extends Error {
  /** The seed of the trial that the message describes. */
  readonly seed: string;
  /** The result of that trial. */
  declare readonly result: TrialResult;

  constructor(message: string, result: TrialResult) {
    super(message);
    this.name = "TrialExpectationError";
    this.seed = result.seed;
    // Test runners print enumerable properties, and a result is far too long for that.
    Object.defineProperty(this, "result", { value: result });
  }
}

/** Each method runs the trials, and throws a TrialExpectationError if it fails or is left untested. */
export interface TrialExpectation {
  /** No seed is violated or inconclusive, or loses records to a known bug. Returns all results. */
  toHold(): TrialResult[];
  /** Every seed has the status `passed`: nothing was lost, duplicated or waived. Returns all results. */
  toPass(): TrialResult[];
  /** Some seed violates the check. Returns that seed's result. */
  toViolate(check: string): TrialResult;
  /** Every seed holds, and some seed has a finding under this waiver (`unclean-election`) or clause (`C-8`). */
  toBeOutside(clause: string): TrialResult;
  /** No seed loses an acknowledged record, even where Kafka allows that. */
  toLoseNothing(): TrialResult[];
  /** No record is stored at two offsets. */
  toDuplicateNothing(): TrialResult[];
  /** Each producer's records are stored in the order in which it sent them. */
  toKeepOrder(): TrialResult[];
  /** No consumer skips a record. */
  toSkipNothing(): TrialResult[];
  /** No client is unable to write or read for longer than `exceptFor`, which defaults to one second. */
  toStayAvailable(exceptFor?: string): TrialResult[];
}

/** The scenario under test. */
export interface TestSubject {
  readonly source: ScenarioSource;
  readonly file: ScenarioFile;
  readonly extensions: readonly Extension[];
  /** True if a command can find it by the source's `argument`. */
  readonly isNamed: boolean;
  /** True for a module that exists only in this process. */
  readonly isInline: (module: string) => boolean;
}

/** `subjectOf` is called once the options are known to be valid. */
export function expectSubject(
  subjectOf: () => TestSubject,
  options: ExpectedTrialOptions = {},
): TrialExpectation {
  const trials = new TestTrials(subjectOf, options);
  const avoids = (condition: string, expected: string) =>
    trials.every(expected, { failOn: [condition] });
  return withCallerStack({
    toHold: () => trials.every("every seed to hold", {}),
    toPass: () => trials.every("every seed to pass", { expected: { status: "passed" } }),
    toLoseNothing: () => avoids("loss", "no loss"),
    toDuplicateNothing: () => avoids("duplicate", "no duplicates"),
    toKeepOrder: () => avoids("reorder", "no reordering"),
    toSkipNothing: () => avoids("skip", "no skipped records"),
    toStayAvailable(exceptFor) {
      if (parseDuration(exceptFor ?? "0s") === null) {
        throw new RangeError(`toStayAvailable ${exceptFor}: expected a duration such as 30s`);
      }
      return avoids(
        `unavailable>${exceptFor ?? "0s"}`,
        exceptFor ? `no outage longer than ${exceptFor}` : "no outage",
      );
    },
    toViolate: (check) => findViolation(trials, check),
    toBeOutside: (clause) => findWaived(trials, clause),
  });
}

function findViolation(trials: TestTrials, check: string): TrialResult {
  const waivers = new Set<string>();
  let result: TrialResult | undefined;
  for (const seed of trials.seeds) {
    result = trials.run(seed);
    if (result.violations.some((finding) => finding.check === check)) return result;
    checkName(result, check);
    for (const one of result.outside)
      if (one.check === check) waivers.add(`${one.waiver} (${one.clause})`);
  }
  const found =
    waivers.size === 0 ? "none did" : `its findings were waived: ${[...waivers].join(", ")}`;
  const expected = `one of ${plural(trials.seeds.length, "seed")} to violate ${check}`;
  throw trials.failure(`expected ${expected}, but ${found}`, result as TrialResult);
}

function findWaived(trials: TestTrials, clause: string): TrialResult {
  if (waiversOf(clause).length === 0) {
    throw new RangeError(
      `unknown waiver or clause "${clause}".${suggestion(clause, Object.keys(WAIVERS))}`,
    );
  }
  const results = trials.every("every seed to hold", {}, clause);
  const found = results.find(({ outside }) => outside.some((one) => isUnder(one, clause)));
  if (found !== undefined) return found;
  const seen = [...new Set(results.flatMap(({ outside }) => outside.map((one) => one.clause)))];
  const expected = `one of ${plural(results.length, "seed")} to have a finding under ${clause}`;
  throw trials.failure(
    `expected ${expected}, but got ${seen.join(", ") || "none"}`,
    results.at(-1) as TrialResult,
  );
}

/** Runs the trials of one `expectTrial` call and describes their failures. */
class TestTrials {
  readonly seeds: readonly string[];
  /** The scenario's name or path, or null if the command line cannot express this test. */
  readonly #argument: string | null;
  readonly #prepared: PreparedRequest;
  readonly #planned: (PreparedRequest & ReturnType<typeof withPlan>) | null;
  readonly #config: readonly string[];
  readonly #overrides: readonly Override[];
  readonly #isInline: TestSubject["isInline"];
  readonly #own: OwnParts;
  readonly #question: Question;
  readonly #variant: Variant | string | null;

  constructor(subjectOf: () => TestSubject, options: ExpectedTrialOptions) {
    const unknown = Object.keys(options).find((name) => !OPTIONS.includes(name));
    if (unknown !== undefined) {
      throw new RangeError(
        `expectTrial: unknown option "${unknown}".${suggestion(unknown, OPTIONS)}`,
      );
    }
    const {
      seeds = 1,
      config = [],
      kafka,
      clients,
      set,
      variant,
      plan,
      judge,
      allowKnownBugs,
      ...own
    } = options;
    this.#question = { allowKnownBugs };
    checkAnyVariant(variant);
    this.#variant = variant ?? null;
    this.seeds =
      typeof seeds === "number"
        ? Array.from({ length: seeds }, (_, i) => String(i + 1))
        : seeds.map(String);
    if (this.seeds.length === 0) throw new RangeError("expectTrial: seeds: expected at least one");
    const { source, file, extensions, isNamed, isInline } = subjectOf();
    this.#isInline = isInline;
    this.#argument = isNamed && plan == null && judge === undefined ? source.argument : null;
    const flags = Object.entries({
      ...(kafka !== undefined && { kafka }),
      ...(clients !== undefined && { clients }),
      ...set,
    }).map(([key, value]) => ({ key, value: String(value) }));
    this.#config = [config].flat();
    const { overrides, notes } = readSettingsFiles(
      { config: this.#config, cwd: process.cwd(), flags, hasScenario: true },
      extensions,
    );
    this.#overrides = overrides;
    const request = {
      source,
      overrides,
      notes,
      variant: variantName(variant),
      extensions,
    };
    this.#prepared = prepare(request, file);
    const planned = plan == null ? null : withPlan(this.#prepared.file, plan);
    this.#planned = planned && { ...planned, ...prepare(request, planned.file) };
    this.#own = own;
  }

  run(seed: string): TrialResult {
    noteBlocking();
    const planned = this.#planned?.trialFor(seed);
    const plan = this.#planned?.recorded ?? null;
    // A recorded plan only repeats its trial if the scenario is unchanged.
    const trial = planned !== undefined && plan === null ? planned : this.#prepared.trialFor(seed);
    rejectIgnoredInput([trial.scenario]);
    const result = runTrial({
      ...trial,
      plan,
      own: this.#own,
      variant: this.#variant,
      allowUnchanged: true,
    });
    const hasFaults = (planned?.scenario.scenario.faults.length ?? 0) > 0;
    if (hasFaults && result.verdict === "held" && firedFaults(result).length === 0) {
      throw this.failure(`none of the faults in the plan fired with seed ${seed}`, result);
    }
    return result;
  }

  /** Runs every seed, and decides as a campaign does. `clause` is a waiver that the test expects. */
  every(expected: string, demands: Question, clause?: string): TrialResult[] {
    const across = new UntestedAcrossTrials();
    const { isShipped } = this.#prepared.file;
    const results = this.seeds.map((seed) => {
      const result = this.run(seed);
      const isShown = clause !== undefined && result.outside.some((one) => isUnder(one, clause));
      const ofFile = expectedAnywhere(this.#prepared.trialFor(seed).scenario.expected, isShipped);
      const question = {
        ...demands,
        expected: { ...ofFile, ...(isShown && { outside: [clause] }), ...demands.expected },
      };
      const requirements = requirementsOf({ ...question, ...this.#question, isShipped }, result);
      across.add(requirements, result.outcome);
      const decision = decide({
        status: result.status,
        requirements: requirements.filter(({ state }) => state === "failed"),
      });
      if (decision.exitCode === 0) return result;
      const problem = decision.failed[0]?.reason ?? `the trial is ${decision.status}`;
      throw this.failure(
        `expected ${expected}, but with seed ${seed}: ${problem}`,
        result,
        decision,
        demands,
      );
    });
    const first = results[0] as TrialResult;
    const decision = decide({ status: first.status, requirements: across.list() });
    if (decision.exitCode !== 0)
      throw this.failure(
        `expected ${expected}, but ${decision.untested[0]?.reason}`,
        first,
        decision,
        demands,
      );
    if (results.every(({ variantReport }) => variantReport && !hasDiffered(variantReport)))
      throw this.failure(`expected ${expected}, but ${NEVER_DIFFERED}`, first);
    return results;
  }

  failure(
    message: string,
    result: TrialResult,
    decision?: Decision,
    question: Question = {},
  ): TrialExpectationError {
    const summary = decision ? withDecision(summarize(result), decision) : summarize(result);
    const rows = [
      ...summary.rows,
      { label: "Fingerprint", lines: [result.fingerprint] },
      ...this.#commands(result, { ...this.#question, ...question }),
    ];
    const text = `${result.scenario.name}: ${message}\n\n${formatSummary({ ...summary, rows })}`;
    return new TrialExpectationError(text, result);
  }

  /** Only prints commands that repeat the trial exactly. */
  #commands(result: TrialResult, question: Question): SummaryRow[] {
    const { scenario, seed, variant } = result;
    const hasFunctions = Object.values(this.#own).some((parts) => parts?.length > 0);
    const hints = inlineVariantLines(result);
    if (
      hasFunctions ||
      hints.length > 0 ||
      [...scenario.apps.map(({ module }) => module), ...scenario.checks].some(this.#isInline)
    ) {
      return [
        {
          label: "Reproduce",
          lines: [`rerun this test with seeds: [${JSON.stringify(seed)}]`, ...hints],
        },
      ];
    }
    const text = formatFailureFile(
      failureFile(result, TOOL, this.#overrides, process.cwd(), demandsOn(question, result).failOn),
    );
    const file = new Store(process.cwd()).writeFailure(scenario.name, seed, variant, text);
    const replay =
      file === null
        ? []
        : [{ label: "Replay", lines: [`${TRIAL_COMMAND} replay ${shellWord(file)}`] }];
    if (this.#argument === null) return replay;
    const run = [`${TRIAL_COMMAND} run`, shellWord(this.#argument), "--seed", shellWord(seed)];
    for (const path of this.#config) run.push("--config", shellWord(path));
    for (const { key, value, from } of this.#overrides)
      if (from === undefined) run.push("--set", shellWord(`${key}=${value}`));
    if (variant !== null) run.push("--variant", shellWord(variant));
    for (const condition of question.failOn ?? []) run.push("--fail-on", shellWord(condition));
    if (question.allowKnownBugs) run.push("--allow-known-bugs");
    run.push("--fingerprint", result.fingerprint);
    return [{ label: "Reproduce", lines: [run.join(" ")] }, ...replay];
  }
}

/** Removes this module's frames from the stack, so that test runners point at the line in the test. */
function withCallerStack(expectation: TrialExpectation): TrialExpectation {
  const methods = Object.entries(expectation).map(([name, method]) => {
    const wrapped = (...args: unknown[]) => {
      try {
        return (method as (...args: unknown[]) => unknown)(...args);
      } catch (error) {
        if (error instanceof TrialExpectationError) Error.captureStackTrace(error, wrapped);
        throw error;
      }
    };
    return [name, wrapped] as const;
  });
  return Object.fromEntries(methods) as unknown as TrialExpectation;
}
