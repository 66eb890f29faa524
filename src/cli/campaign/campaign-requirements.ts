/**
 * Checks a campaign against the scenarios' `expect:` and against `--fail-on`. An expected clause
 * must occur in at least one trial.
 */

import type { ScenarioSource } from "../../campaign/library.ts";
import { compareSeeds } from "../../campaign/results/summary.ts";
import { isFailure, type TrialSummary } from "../../campaign/workers/task.ts";
import { causeName } from "../../checks/waivers/outside.ts";
import { isUnder } from "../../checks/waivers/table.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { Expected } from "../../scenario/scenario.ts";
import {
  expectedOfEach,
  lighterLoadWarnings,
  notEnforced,
  type Unmet,
  unenforcedWarnings,
  unmetDemands,
} from "../../trial/failure/requirements.ts";
import { unsentByUser } from "../../trial/outcome/health/load.ts";
import type { Verdict } from "../../trial/result.ts";
import { isVariantPath } from "../../trial/variant/names.ts";
import { formatTrials } from "../../ui/report/campaign-outcome.ts";
import { type Commands, replayCommand, runCommand } from "../../ui/report/terminal/commands.ts";
import { getOrCreate } from "../../util/maps.ts";
import { grouped, plural } from "../../util/numbers.ts";
import type { Case } from "./ci-output.ts";

interface ScenarioRequirements {
  readonly name: string;
  readonly source: ScenarioSource;
  readonly expected: Expected;
  readonly unenforced?: Expected | undefined;
  readonly overrides?: readonly Override[];
}

/** Maximum number of trials to name. */
const NAMED = 3;
/** Maximum number of files per scenario for trials that only failed a demand, since every trial may. */
const STORED = 10;

/** A campaign keeps too little of each trial for a full headline. */
function describeBriefly(trial: TrialSummary): string {
  const losses = trial.losses.map(
    ({ records, cause }) => `${plural(records, "record")} lost (${cause})`,
  );
  const causes = trial.outside.map(causeName);
  const waived = causes.length === 0 ? [] : [`waived: ${[...new Set(causes)].join(", ")}`];
  return [...losses, ...waived, ...trial.warnings].join("; ");
}

export class CampaignRequirements {
  readonly #cases: { readonly scenario: number; readonly seed: string; readonly case: Case }[] = [];
  readonly #variant: string | null;
  readonly failOn: readonly string[];
  readonly #scenarios: readonly ScenarioRequirements[];
  /** The expected waivers and clauses that occurred, by scenario. */
  readonly #clauses = new Map<string, Set<string>>();
  /** By scenario, the lowest seed that did not meet an expectation which is not enforced. */
  readonly #warned = new Map<string, { readonly seed: string; readonly warning: string }>();
  readonly #asExpected = new Map<Verdict, number>();
  /** The failure files of trials that only failed a demand. */
  readonly #files: { readonly scenario: string; readonly seed: string; readonly file: string }[] =
    [];
  /** By requirement, the trials that did not meet it, and what was observed in each. */
  readonly #missed = new Map<string, Map<Case, string>>();
  #unmet = 0;
  /** The stored failures that ran in addition to the seeds. */
  #stored = 0;
  /** The records that the user's `maxOpen` skipped. */
  #unsent = 0;

  constructor(
    failOn: readonly string[],
    scenarios: readonly ScenarioRequirements[],
    variant: string | null,
  ) {
    this.failOn = failOn;
    this.#scenarios = scenarios;
    this.#variant = variant;
  }

  /** Sorted by scenario and seed, regardless of completion order. */
  get cases(): Case[] {
    const sorted = [...this.#cases].sort(
      (a, b) => a.scenario - b.scenario || compareSeeds(a.seed, b.seed),
    );
    return sorted.map((one) => one.case);
  }

  /** Number of trials that only failed a demand. */
  get unmet(): number {
    return this.#unmet;
  }

  /** Whether to store another trial of this scenario that only failed a demand. */
  wantsFile(name: string): boolean {
    return this.#files.filter(({ scenario }) => scenario === name).length < STORED;
  }

  /** The commands that repeat the first trials that failed a demand, from their files if they have any. */
  commands(): Commands {
    const first = this.cases.find(({ failures }) => failures.length > 0);
    const replays = this.offeredFiles().map((file) => ["Replay", replayCommand(file)] as const);
    return first === undefined ? [] : [["Reproduce", first.command], ...replays];
  }

  /** For each scenario, the file of the lowest seed that only failed a demand. */
  offeredFiles(): string[] {
    const files = [...this.#files].sort((a, b) => compareSeeds(a.seed, b.seed));
    return this.#scenarios.flatMap(
      ({ name }) => files.find(({ scenario }) => scenario === name)?.file ?? [],
    );
  }

  unmetBy(trial: TrialSummary): Unmet[] {
    const scenario = this.#scenarios.find(({ name }) => name === trial.scenario);
    const demands = { failOn: this.failOn, expected: expectedOfEach(scenario?.expected) };
    return unmetDemands(demands, trial);
  }

  /** `file` is the path of the trial's failure file. */
  add(trial: TrialSummary, file: string | null = null): void {
    const { scenario, seed, verdict, wallMs } = trial;
    const position = this.#scenarios.findIndex(({ name }) => name === scenario);
    const required = this.#scenarios[position];
    if (required === undefined) return;
    this.#unsent += unsentByUser(trial.outcome ?? {});
    const { expected, unenforced, source, overrides = [] } = required;
    const clauses = this.#clauses.get(scenario) ?? new Set();
    this.#clauses.set(scenario, clauses);
    for (const code of expected.outside ?? unenforced?.outside ?? []) {
      if (trial.outside.some((finding) => isUnder(finding, code))) clauses.add(code);
    }
    const [warning] = unenforcedWarnings({ unenforced: expectedOfEach(unenforced) }, trial);
    const first = this.#warned.get(scenario);
    if (warning !== undefined && (first === undefined || compareSeeds(seed, first.seed) < 0))
      this.#warned.set(scenario, { seed, warning });
    if (expected.verdict === verdict) {
      this.#asExpected.set(verdict, (this.#asExpected.get(verdict) ?? 0) + 1);
    }
    const unmet = this.unmetBy(trial);
    const failures = unmet.map(({ observed }) => observed);
    if (failures.length > 0 && !isFailure(trial)) {
      this.#unmet++;
      if (file !== null) this.#files.push({ scenario, seed, file });
    }
    const isExpected = expected.verdict === verdict;
    // A trial that `--verdict-only` cut short has another fingerprint than a full run.
    const fingerprint = trial.outcome === null ? undefined : trial.fingerprint;
    const named = {
      scenario: source.argument,
      seed,
      variant: this.#variant,
      overrides,
      fingerprint,
      failOn: failures.length > 0 ? this.failOn : [],
    };
    const stored = trial.rerun?.isExtra ? trial.rerun.file : null;
    if (stored !== null) this.#stored++;
    const own: Case = {
      name: stored ?? `${scenario} seed ${seed}`,
      file: source.file,
      wallMs,
      failures,
      result: {
        status: trial.status,
        why: trial.why,
        violations: trial.violations,
        // Only known bugs are reported, and a campaign keeps a case for every trial.
        outside: trial.outside.filter(({ bug }) => bug !== undefined),
      },
      summary: describeBriefly(trial),
      isExpected,
      command: stored === null ? runCommand(named) : replayCommand(file ?? stored),
    };
    this.#cases.push({ scenario: position, seed, case: own });
    for (const { check, observed } of unmet)
      getOrCreate(this.#missed, check, () => new Map()).set(own, observed);
  }

  /** Number of trials that had this verdict and were expected to. */
  expected(verdict: Verdict): number {
    return this.#asExpected.get(verdict) ?? 0;
  }

  /** Describes the unmet requirements, naming the first few trials. */
  broken(): string[] {
    const failed = this.cases.filter(({ failures }) => failures.length > 0);
    const named = failed.slice(0, NAMED).map(({ name, failures }) => `${name}: ${failures[0]}`);
    const more = failed.length - named.length;
    return [
      ...named,
      ...(more > 0 ? [`and ${plural(more, "more trial")}`] : []),
      ...this.#missing("expected"),
    ];
  }

  /** Describes each unmet requirement once, with its number of trials and the first of them. */
  summed(): string[] {
    const { cases } = this;
    const missed = [...this.#missed].sort(([a], [b]) => (a < b ? -1 : 1));
    const sums = missed.map(([check, trials]) => {
      const first = cases.find((one) => trials.has(one)) as Case;
      const example = `${first.name}: ${trials.get(first)}`;
      if (trials.size === 1) return example;
      return `${grouped(trials.size)} of ${formatTrials(cases.length, this.#stored)} failed because of ${check}, such as ${example}`;
    });
    return [...sums, ...this.#missing("expected")];
  }

  /** Describes the unmet expectations that do not fail the campaign, and the conditions that lacked load. */
  warnings(): string[] {
    const waived = this.#scenarios.flatMap(({ name }) => {
      const first = this.#warned.get(name);
      return first === undefined ? [] : `${name} seed ${first.seed}: ${first.warning}`;
    });
    return [
      ...waived,
      ...this.#missing("unenforced").map(notEnforced),
      ...lighterLoadWarnings(this.failOn, this.#unsent),
    ];
  }

  #missing(kind: "expected" | "unenforced"): string[] {
    // A user's variant may prevent the harm that a scenario expects of Kafka.
    const expecting = isVariantPath(this.#variant) ? [] : this.#scenarios;
    return expecting.flatMap(({ name, [kind]: expected }) => {
      const seen = this.#clauses.get(name);
      const clauses = (expected?.outside ?? []).filter((clause) => seen?.has(clause) === false);
      return clauses.length === 0
        ? []
        : [`${name}: expected ${clauses.join(", ")} in some trial, but it never occurred`];
    });
  }
}
