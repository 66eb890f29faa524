/** Whether a campaign met what files expect and `--fail-on` forbids: clauses must show in some trial. */
import type { ScenarioSource } from "../campaign/library.ts";
import { compareSeeds } from "../campaign/summary.ts";
import type { TrialSummary } from "../campaign/task.ts";
import type { Override } from "../scenario/overrides.ts";
import type { Expected } from "../scenario/scenario.ts";
import { brokenBy, type FailOn, unexpected } from "../trial/outcome/demands.ts";
import type { Verdict } from "../trial/result.ts";
import { runCommand } from "../ui/report/terminal/commands.ts";
import type { Case } from "./pipeline.ts";

interface DemandingScenario {
  readonly name: string;
  readonly source: ScenarioSource;
  readonly expected: Expected;
  readonly overrides?: readonly Override[];
}

/** Of one kind, so many trials are named. */
const NAMED = 3;

export class CampaignDemands {
  readonly #cases: { readonly scenario: number; readonly seed: string; readonly case: Case }[] = [];
  readonly #variant: string | null;
  readonly #failOn: readonly FailOn[];
  readonly #scenarios: readonly DemandingScenario[];
  /** By scenario: the clauses that showed. */
  readonly #clauses = new Map<string, Set<string>>();
  readonly #asExpected = new Map<Verdict, number>();

  constructor(
    failOn: readonly FailOn[],
    scenarios: readonly DemandingScenario[],
    variant: string | null,
  ) {
    this.#failOn = failOn;
    this.#scenarios = scenarios;
    this.#variant = variant;
  }

  /** By scenario and seed, whichever worker was done first. */
  get cases(): Case[] {
    const sorted = [...this.#cases].sort(
      (a, b) => a.scenario - b.scenario || compareSeeds(a.seed, b.seed),
    );
    return sorted.map((one) => one.case);
  }

  add(trial: TrialSummary): void {
    const { scenario, seed, outcome, verdict, wallMs } = trial;
    const position = this.#scenarios.findIndex(({ name }) => name === scenario);
    const demanding = this.#scenarios[position];
    if (demanding === undefined) return;
    const { expected, source, overrides = [] } = demanding;
    const clauses = this.#clauses.get(scenario) ?? new Set();
    this.#clauses.set(scenario, clauses);
    for (const { clause } of trial.outside) clauses.add(clause);
    if (expected.verdict === verdict) {
      this.#asExpected.set(verdict, (this.#asExpected.get(verdict) ?? 0) + 1);
    }
    const each = { ...expected, ...(expected.outside?.length === 0 ? {} : { outside: undefined }) };
    const broken = outcome === null ? [] : this.#failOn.map((failOn) => brokenBy(failOn, outcome));
    const failures = [
      ...broken.filter((words) => words !== null),
      ...unexpected(each as Expected, trial),
    ];
    const isExpected = expected.verdict === verdict;
    const named = { scenario: source.argument, seed, variant: this.#variant, overrides };
    this.#cases.push({
      scenario: position,
      seed,
      case: {
        name: `${scenario} seed ${seed}`,
        file: source.file,
        wallMs,
        failures,
        verdict: isExpected ? { verdict: "held", why: null, violations: [] } : trial,
        command: runCommand(named),
      },
    });
  }

  /** Trials that ended as their file expects. */
  expected(verdict: Verdict): number {
    return this.#asExpected.get(verdict) ?? 0;
  }

  /** In words; of many trials the first. */
  broken(): string[] {
    const failed = this.cases.filter(({ failures }) => failures.length > 0);
    const named = failed.slice(0, NAMED).map(({ name, failures }) => `${name}: ${failures[0]}`);
    const more = failed.length - named.length;
    const missing = this.#scenarios.flatMap(({ name, expected }) => {
      const seen = this.#clauses.get(name);
      const clauses = (expected.outside ?? []).filter((clause) => seen?.has(clause) === false);
      return clauses.length === 0
        ? []
        : [`${name}: expected ${clauses.join(", ")} in some trial, and none showed it`];
    });
    return [...named, ...(more > 0 ? [`and ${more} more trials`] : []), ...missing];
  }
}
