/**
 * Trials as tests of other people's code: an expectation over some seeds, that throws an error which
 * carries the seed, the plan and the commands. Made for vitest, and good for any runner that
 * takes a thrown error as a failure.
 */
import { resolve } from "node:path";
import { isModule, writeModule } from "../apps/node/source.ts";
import { isUnder } from "../checks/waivers/table.ts";
import type { FaultPlan } from "../faults/plan.ts";
import { formatFault } from "../faults/written.ts";
import { VARIANT_IDS, VARIANTS } from "../model/variants/registry.ts";
import type { Override } from "../scenario/overrides.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import type { ScenarioFile } from "../scenario/scenario-file.ts";
import { parseDuration } from "../sim/index.ts";
import type { OwnParts } from "../trial/extensions.ts";
import { headlineOf } from "../trial/summary/headline.ts";
import { OUTAGE_FROM } from "../trial/outcome/outcome.ts";
import { brokenBy, type FailOn } from "../trial/outcome/requirements.ts";
import type { TrialResult } from "../trial/result.ts";
import { briefly, groupedOutages, outageWords } from "../trial/summary/format-outcome.ts";
import { runTrial } from "../trial/trial.ts";
import { suggestion } from "../util/nearest.ts";
import { UsageError } from "../util/usage-error.ts";
import { findScenario, parseSource, scenarioOfModule } from "./library.ts";
import { refuseTooLarge } from "./memory.ts";
import { shellWord } from "./shell-word.ts";

export interface ExpectedTrialOptions extends OwnParts {
  /** Seeds to run: how many from 1 on, or a list. Default 1. */
  readonly seeds?: number | readonly (string | number)[];
  /** As `--kafka` on the command line: a release, such as "4.4". */
  readonly kafka?: string;
  /** As `--set key=value` on the command line. */
  readonly set?: { readonly [key: string]: string };
  readonly variant?: string;
  /** An explicit plan instead of the scenario's faults. */
  readonly plan?: FaultPlan;
  /**
   * Gets all records by topic at the end, and throws what is wrong: a module, or a function as `Main` is
   * one.
   */
  readonly judge?: string | ((topics: JudgedTopics) => unknown);
}

/**
 * An application as a function. It runs in a world of its own, made from its text: it sees nothing of what
 * is around it, and gets its libraries by `require` or `import()`.
 */
export type Main = (machine: { readonly brokers: string[]; readonly name: string }) => unknown;

/** Records of each topic, in the order in which they were read. */
export interface JudgedTopics {
  readonly [topic: string]: readonly {
    readonly partition: number;
    readonly offset: number;
    readonly timestamp: number;
    readonly key: string | null;
    readonly value: string | null;
  }[];
}

const OUTAGES_TOLD = 3;

export class TrialExpectationError extends Error {
  readonly seed: string;
  readonly result: TrialResult;

  constructor(message: string, result: TrialResult) {
    super(message);
    this.name = "TrialExpectationError";
    this.seed = result.seed;
    this.result = result;
  }
}

export interface TrialExpectation {
  /** Every seed is `held`. Returns the results, in the order of the seeds. */
  toHold(): TrialResult[];
  /** Some seed violates the check. Returns its result. */
  toViolate(check: string): TrialResult;
  /**
   * Every seed is `held`, and some seed has a finding outside of the guarantee under the clause: its
   * word, such as `unclean-election`, or its number, such as `C-8`.
   */
  toBeOutside(clause: string): TrialResult;
  /** No seed loses an acknowledged record, whatever Kafka promises. All of these return the results. */
  toLoseNothing(): TrialResult[];
  /** No record stands at two offsets. */
  toDuplicateNothing(): TrialResult[];
  /** Each producer's records stand in the order in which it sent them. */
  toKeepOrder(): TrialResult[];
  /** No consumer goes past a record without reading it. */
  toSkipNothing(): TrialResult[];
  /** No client could not write or read for longer, such as `"30s"`; without a duration for a second. */
  toStayAvailable(exceptFor?: string): TrialResult[];
}

/**
 * `scenario`: a shipped name, a path that ends in .yaml, or the text of a scenario; or an application, as a
 * module or a function, of which two instances are killed, paused and cut off. Throws ScenarioError or
 * UsageError when there is none.
 */
export function expectTrial(
  scenario: string | Main,
  options: ExpectedTrialOptions = {},
): TrialExpectation {
  const { judge } = options;
  const inline = typeof scenario !== "string" || scenario.includes("\n");
  const file = judgedBy(judge, fileOf(scenario));
  const set = { ...(options.kafka !== undefined && { kafka: options.kafka }), ...options.set };
  const overrides: Override[] = Object.entries(set).map(([key, value]) => ({
    key,
    value,
  }));
  const { seeds = 1, variant = null, plan = null, workloads, checks, faults } = options;
  const own: OwnParts = {
    ...(workloads === undefined ? {} : { workloads }),
    ...(checks === undefined ? {} : { checks }),
    ...(faults === undefined ? {} : { faults }),
  };
  if (variant !== null && !(variant in VARIANTS)) {
    throw new UsageError(`no variant "${variant}".${suggestion(variant, VARIANT_IDS)}`);
  }
  const list =
    typeof seeds === "number"
      ? Array.from({ length: seeds }, (_, i) => String(i + 1))
      : seeds.map(String);
  if (list.length === 0) throw new RangeError("expectTrial: seeds: expected at least one");

  const run = (seed: string): TrialResult => {
    const resolved = resolveScenario(file, seed, overrides, [], variant);
    refuseTooLarge(resolved.scenario, file.file);
    return runTrial({ scenario: resolved, seed, variant, plan, own });
  };
  const failure = (expected: string, result: TrialResult, found: string | null = null) => {
    const named = { scenario: inline ? null : (scenario as string), overrides, own };
    return new TrialExpectationError(describe({ expected, found }, result, named), result);
  };

  const never = (failOn: FailOn): TrialResult[] =>
    list.map((seed) => {
      const result = run(seed);
      if (result.outcome.acknowledged === 0) throw failure("something to be written", result);
      const broken = brokenBy(failOn, result);
      if (broken !== null) throw failure(allowed(failOn), result, broken);
      return result;
    });

  return fromTheCaller({
    toLoseNothing: () => never({ of: "loss" }),
    toDuplicateNothing: () => never({ of: "duplicate" }),
    toKeepOrder: () => never({ of: "reorder" }),
    toSkipNothing: () => never({ of: "skip" }),
    toStayAvailable(exceptFor = "0s") {
      const longerThan = parseDuration(exceptFor);
      if (longerThan === null) {
        throw new RangeError(`toStayAvailable ${exceptFor}: expected a duration such as 30s`);
      }
      return never({ of: "unavailable", longerThan });
    },
    toHold() {
      const results: TrialResult[] = [];
      for (const seed of list) {
        const result = run(seed);
        if (result.verdict !== "held") throw failure("every seed held", result);
        results.push(result);
      }
      return results;
    },
    toViolate(check) {
      let last: TrialResult | null = null;
      const excused = new Set<string>();
      for (const seed of list) {
        last = run(seed);
        if (last.violations.some((finding) => finding.check === check)) return last;
        for (const one of last.outside) if (one.check === check) excused.add(one.clause);
      }
      const words = [...excused].join(", ");
      const hint = words === "" ? "" : ` (found, but outside of the guarantee: ${words})`;
      throw failure(`one of ${list.length} seeds violates ${check}${hint}`, last as TrialResult);
    },
    toBeOutside(clause) {
      let found: TrialResult | null = null;
      let last: TrialResult | null = null;
      const clauses = new Set<string>();
      for (const seed of list) {
        last = run(seed);
        if (last.verdict !== "held") throw failure("every seed held", last);
        for (const finding of last.outside) clauses.add(finding.clause);
        if (found === null && last.outside.some((one) => isUnder(one, clause))) found = last;
      }
      if (found !== null) return found;
      const hint = clauses.size === 0 ? "" : ` (seen: ${[...clauses].join(", ")})`;
      throw failure(
        `one of ${list.length} seeds outside under ${clause}${hint}`,
        last as TrialResult,
      );
    },
  });
}

function fileOf(scenario: string | Main): ScenarioFile {
  if (typeof scenario === "string") {
    const inline = scenario.includes("\n");
    const text = { argument: "(scenario)", file: "(scenario)", text: scenario };
    return parseSource(inline ? text : findScenario(scenario, process.cwd()));
  }
  const module = moduleOf(scenario, "app", true);
  return parseSource({ argument: module, file: module, text: scenarioOfModule(module) });
}

let modules = 0;

function moduleOf(main: (input: never) => unknown, kind: string, called: boolean): string {
  const name = main.name === "" ? kind : main.name.toLowerCase();
  const path = resolve(`${name}-${++modules}.js`);
  writeModule(path, main, called);
  return path;
}

function judgedBy(judge: ExpectedTrialOptions["judge"], file: ScenarioFile): ScenarioFile {
  if (judge === undefined) return file;
  const module = typeof judge === "string" ? judge : moduleOf(judge, "judge", false);
  if (!isModule(module)) throw new UsageError(`judge: no file ${module}`);
  const { checks = [] } = file.value;
  return { ...file, value: { ...file.value, checks: [...(checks as string[]), module] } };
}

/** What `--fail-on` would have let pass, in words. */
function allowed(failOn: FailOn): string {
  if (failOn.of !== "unavailable") return "none";
  return failOn.longerThan < OUTAGE_FROM ? "no outage" : `at most ${briefly(failOn.longerThan)}`;
}

/** Test runners show the line that an error comes from: that of the test, not one in here. */
function fromTheCaller(expectation: TrialExpectation): TrialExpectation {
  const methods = Object.entries(expectation).map(([name, method]) => {
    const guarded = (...words: unknown[]) => {
      try {
        return (method as (...words: unknown[]) => unknown)(...words);
      } catch (error) {
        if (error instanceof TrialExpectationError) Error.captureStackTrace(error, guarded);
        throw error;
      }
    };
    return [name, guarded] as const;
  });
  return Object.fromEntries(methods) as unknown as TrialExpectation;
}

/** What was expected, what was seen, the plan, and the commands: all that one needs to go on. */
function describe(
  { expected, found }: { readonly expected: string; readonly found: string | null },
  result: TrialResult,
  named: {
    readonly scenario: string | null;
    readonly overrides: readonly Override[];
    readonly own: OwnParts;
  },
): string {
  const { verdict, violations, why, seed, scenario, variant, plan, fingerprint } = result;

  const lines = [
    found === null
      ? `${scenario.name}: expected ${expected}; seed ${seed} is ${verdict}${why === null ? "" : `: ${why}`}`
      : `${scenario.name}: ${found} under seed ${seed}, expected ${expected}`,
    `  outcome      ${headlineOf(result)}`,
    ...groupedOutages(result.outcome)
      .slice(0, OUTAGES_TOLD)
      .map((outage) => `  down         ${outageWords(outage)}`),
  ];
  for (const { check, description, observed, at } of violations) {
    lines.push(
      `  ${check} at ${(at / 1e6).toFixed(3)}s`,
      `    must hold  ${description}`,
      `    observed   ${observed}`,
    );
  }
  lines.push(`  seed         ${seed}, fingerprint ${fingerprint}`);
  lines.push(`  plan         ${plan.faults.length === 0 ? "no faults" : ""}`.trimEnd());
  for (const fault of plan.faults) lines.push(`    ${formatFault(fault)}`);
  const file = named.scenario === null ? "<scenario.yaml>" : shellWord(named.scenario);
  const words = ["npx trial run", file, "--seed", shellWord(seed)];
  for (const { key, value } of named.overrides) words.push("--set", shellWord(`${key}=${value}`));
  if (variant !== null) words.push("--variant", variant);
  lines.push(`  reproduce    ${words.join(" ")} --log short`);
  const { workloads, checks, faults } = named.own;
  if ([workloads, checks, faults].some((parts) => (parts?.length ?? 0) > 0)) {
    lines.push("  note         with own workloads, checks or faults only this test reproduces it");
  }
  return lines.join("\n");
}
