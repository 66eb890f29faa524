/**
 * Collects what a campaign's question requires, and decides it. Conditions must hold in every trial, whereas a
 * written fault or an expected waiver must occur in at least one.
 */

import type { ScenarioSource } from "../../campaign/library.ts";
import { type CampaignSummary, compareSeeds } from "../../campaign/results/summary.ts";
import { isFailure, type TrialSummary } from "../../campaign/workers/task.ts";
import { causeName } from "../../checks/waivers/outside.ts";
import { isUnder } from "../../checks/waivers/table.ts";
import type { Override } from "../../scenario/overrides.ts";
import {
  bearingOn,
  type FailedRequirement,
  failed,
  type Requirement,
  type UntestedRequirement,
} from "../../scenario/requirement.ts";
import type { Expected } from "../../scenario/scenario.ts";
import {
  conditionsIn,
  expectationName,
  expectedOfEach,
  unmetDemands,
} from "../../trial/failure/requirements.ts";
import { UntestedAcrossTrials } from "../../trial/gate/across-trials.ts";
import {
  type ConditionFigure,
  type Decision,
  decide,
  testedFigures,
} from "../../trial/gate/decide.ts";
import { conditionFigures, worseFigure } from "../../trial/gate/figures.ts";
import { aspectsOfQuestion, type Question, withUnmet } from "../../trial/gate/question.ts";
import { noStatuses, type StatusCounts, worstStatus } from "../../trial/status.ts";
import { isVariantPath } from "../../trial/variant/names.ts";
import { formatAmount } from "../../trial/volume.ts";
import { formatTrials } from "../../ui/report/campaign-outcome.ts";
import { type Commands, replayCommand, runCommand } from "../../ui/report/terminal/commands.ts";
import { getOrCreate } from "../../util/maps.ts";
import { grouped, plural } from "../../util/numbers.ts";
import { type Case, resultOfCase } from "./ci-output.ts";

interface ScenarioRequirements {
  readonly name: string;
  readonly source: ScenarioSource;
  readonly expected: Expected;
  readonly overrides?: readonly Override[];
}

/** What the trials of one scenario have shown so far. */
class ScenarioEvidence {
  /** The expected waivers and clauses that occurred. */
  readonly clauses = new Set<string>();
  readonly untested = new UntestedAcrossTrials();
  /** The trials that did not end with the verdict that the scenario expects. */
  readonly unexpected: StatusCounts = noStatuses();
  readonly failed: FailedRequirement[] = [];
  /** The conditions of its trials. */
  readonly conditions = new Set<string>();
}

/** Maximum number of trials to name. */
const NAMED = 3;
/** Maximum number of files per scenario for trials that only failed a demand, since every trial may. */
const STORED = 10;

/** A campaign keeps too little of each trial for a full headline. */
function describeBriefly(trial: TrialSummary): string {
  const losses = trial.losses.map((loss) => `${formatAmount(loss)} lost (${loss.cause})`);
  const causes = trial.outside.map(causeName);
  const waived = causes.length === 0 ? [] : [`waived: ${[...new Set(causes)].join(", ")}`];
  const remarks = (trial.remarks ?? []).map(({ text }) => text);
  return [...losses, ...waived, ...remarks, ...trial.warnings].join("; ");
}

export class CampaignRequirements {
  readonly #cases: { readonly scenario: number; readonly seed: string; readonly case: Case }[] = [];
  readonly #variant: string | null;
  readonly question: Pick<Question, "failOn" | "allowKnownBugs">;
  readonly #scenarios: readonly ScenarioRequirements[];
  readonly #evidence = new Map<string, ScenarioEvidence>();
  /** The failure files of trials that only failed a demand. */
  readonly #files: { readonly scenario: string; readonly seed: string; readonly file: string }[] =
    [];
  /** By requirement, the trials that failed it, and what was observed in each. */
  readonly #missed = new Map<string, Map<Case, FailedRequirement>>();
  readonly #decisions = new Map<Decision["status"], number>();
  /** The worst figure of each condition. */
  readonly #figures = new Map<string, ConditionFigure>();
  #unmet = 0;
  /** The stored failures that ran in addition to the seeds. */
  #stored = 0;

  constructor(
    { failOn, allowKnownBugs }: Question,
    scenarios: readonly ScenarioRequirements[],
    variant: string | null,
  ) {
    this.question = { failOn, allowKnownBugs };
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
    const [first] = this.#failedCases();
    const { allowKnownBugs } = this.question;
    const replays = this.offeredFiles().map(
      (file) => ["Replay", replayCommand(file, { allowKnownBugs })] as const,
    );
    return first === undefined ? [] : [["Reproduce", first.command], ...replays];
  }

  /** For each scenario, the file of the lowest seed that only failed a demand. */
  offeredFiles(): string[] {
    const files = [...this.#files].sort((a, b) => compareSeeds(a.seed, b.seed));
    return this.#scenarios.flatMap(
      ({ name }) => files.find(({ scenario }) => scenario === name)?.file ?? [],
    );
  }

  failedBy(trial: TrialSummary): FailedRequirement[] {
    const scenario = this.#scenarios.find(({ name }) => name === trial.scenario);
    const failOn = this.#conditionsOf(trial).filter(
      (condition) => !trial.excused?.includes(condition),
    );
    const demands = { failOn, expected: expectedOfEach(scenario?.expected) };
    return withUnmet(unmetDemands(demands, trial), trial.requirements).filter(
      (requirement) => requirement.state === "failed",
    );
  }

  /** `file` is the path of the trial's failure file. Returns the decision on that trial alone. */
  add(trial: TrialSummary, file: string | null = null): Decision {
    const { scenario, seed, verdict, status, wallMs } = trial;
    const position = this.#scenarios.findIndex(({ name }) => name === scenario);
    const required = this.#scenarios[position] as ScenarioRequirements;
    const evidence = this.#evidenceOf(scenario);
    for (const code of required.expected.outside ?? []) {
      if (trial.outside.some((finding) => isUnder(finding, code))) evidence.clauses.add(code);
    }
    const isExpected = required.expected.verdict === verdict;
    if (!isExpected) evidence.unexpected[status]++;
    const failures = this.failedBy(trial);
    if (evidence.failed.length === 0) evidence.failed.push(...failures);
    if (failures.length > 0 && !isFailure(trial)) {
      this.#unmet++;
      if (file !== null) this.#files.push({ scenario, seed, file });
    }
    for (const condition of this.#conditionsOf(trial)) evidence.conditions.add(condition);
    this.#addFigures(trial);
    const stored = trial.rerun?.isExtra ? trial.rerun.file : null;
    // A stored failure is another trial than the scenario describes, so it tests none of its requirements.
    const requirements = bearingOn(
      aspectsOfQuestion({ failOn: this.#conditionsOf(trial) }),
      trial.requirements,
    );
    if (stored === null) evidence.untested.add(requirements, trial.outcome);
    else this.#stored++;
    const ofEach = requirements.filter(
      (requirement) =>
        requirement.state === "untested" && !requirement.isOnceEnough && stored === null,
    );
    const decision = decide({ status, isExpected, requirements: [...failures, ...ofEach] });
    this.#decisions.set(decision.status, (this.#decisions.get(decision.status) ?? 0) + 1);
    const own: Case = {
      name: stored ?? `${scenario} seed ${seed}`,
      file: required.source.file,
      wallMs,
      ...resultOfCase(decision, trial, describeBriefly(trial)),
      command:
        stored === null
          ? this.#commandOf(trial, required)
          : replayCommand(file ?? stored, this.question),
    };
    this.#cases.push({ scenario: position, seed, case: own });
    for (const failure of failures)
      getOrCreate(this.#missed, failure.name, () => new Map()).set(own, failure);
    return decision;
  }

  #conditionsOf({ failOn = [] }: TrialSummary): string[] {
    return conditionsIn([...failOn, ...(this.question.failOn ?? [])]);
  }

  #addFigures(trial: TrialSummary): void {
    const figures = conditionFigures(this.#conditionsOf(trial), trial);
    for (const figure of testedFigures(figures, trial.requirements)) {
      const { condition } = figure;
      this.#figures.set(condition, worseFigure(this.#figures.get(condition) ?? figure, figure));
    }
  }

  #commandOf(trial: TrialSummary, { source, overrides = [] }: ScenarioRequirements): string {
    // A trial that `--verdict-only` cut short has another fingerprint than a full run.
    const fingerprint = trial.outcome === null ? undefined : trial.fingerprint;
    const named = { scenario: source.argument, seed: trial.seed, variant: this.#variant };
    return runCommand({ ...named, overrides, fingerprint, ...this.question });
  }

  #evidenceOf(scenario: string): ScenarioEvidence {
    return getOrCreate(this.#evidence, scenario, () => new ScenarioEvidence());
  }

  #failedCases(): Case[] {
    const missed = [...this.#missed.values()];
    return this.cases.filter((one) => missed.some((trials) => trials.has(one)));
  }

  /**
   * Decides the campaign and each of its scenarios, and tells the summary. `whole` is what the campaign itself
   * left untested, such as a shard.
   */
  decide(summary: CampaignSummary, whole: readonly UntestedRequirement[]): Decision {
    const untested = this.#scenarios.flatMap(({ name }) => {
      const { unexpected, failed: failures, untested: across } = this.#evidenceOf(name);
      const counts = summary.scenarios.get(name);
      const own = across.list();
      const requirements = [...failures, ...this.#missing(name), ...own];
      if (counts !== undefined)
        counts.decided = decideOn(worstStatus(counts.statuses), [unexpected], requirements).status;
      return this.#scenarios.length === 1
        ? own
        : own.map((requirement) => ({ ...requirement, reason: `${name}: ${requirement.reason}` }));
    });
    const unexpected = [...this.#evidence.values()].map((evidence) => evidence.unexpected);
    // No scenario can expect a campaign that cannot be trusted.
    if (summary.isUntrusted || summary.trials === 0)
      unexpected.push({ ...noStatuses(), inconclusive: 1 });
    summary.decisions = this.#decisions;
    const conditions = this.#scenarios.flatMap(({ name }) => [
      ...this.#evidenceOf(name).conditions,
    ]);
    const figures = conditionsIn(conditions).flatMap((text) => this.#figures.get(text) ?? []);
    const requirements = [...this.#summed(), ...whole, ...untested];
    summary.decision = decideOn(summary.status, unexpected, requirements, figures);
    return summary.decision;
  }

  /** Describes the failed requirements, naming the first few trials. */
  broken(): string[] {
    const cases = this.#failedCases();
    const named = cases.slice(0, NAMED).map(({ name, failures }) => `${name}: ${failures[0]}`);
    const more = cases.length - named.length;
    return [
      ...named,
      ...(more > 0 ? [`and ${plural(more, "more trial")}`] : []),
      ...this.#scenarios.flatMap(({ name }) => this.#missing(name)).map(({ reason }) => reason),
    ];
  }

  /** Lists each failed requirement once, with its number of trials and the first of them. */
  #summed(): FailedRequirement[] {
    const { cases } = this;
    const missed = [...this.#missed].sort(([a], [b]) => (a < b ? -1 : 1));
    const sums = missed.map(([name, trials]) => {
      const first = cases.find((one) => trials.has(one)) as Case;
      const failure = trials.get(first) as FailedRequirement;
      const example = `${first.name}: ${failure.reason}`;
      const cause = failure.kind === "condition" ? ` because of ${name}` : "";
      const count = `${grouped(trials.size)} of ${formatTrials(cases.length, this.#stored)} failed${cause}`;
      return { ...failure, reason: trials.size === 1 ? example : `${count}, such as ${example}` };
    });
    return [...sums, ...this.#scenarios.flatMap(({ name }) => this.#missing(name))];
  }

  #missing(scenario: string): FailedRequirement[] {
    const { expected } = this.#scenarios.find(
      ({ name }) => name === scenario,
    ) as ScenarioRequirements;
    // A user's variant may prevent the harm that a scenario expects of Kafka.
    if (
      isVariantPath(this.#variant) ||
      !this.#cases.some((one) => this.#scenarios[one.scenario]?.name === scenario)
    )
      return [];
    const { clauses } = this.#evidenceOf(scenario);
    const absent = (expected.outside ?? []).filter((clause) => !clauses.has(clause));
    const reason = `${scenario}: expected ${absent.join(", ")} in some trial, but it never occurred`;
    return absent.length === 0
      ? []
      : [failed({ kind: "condition", name: expectationName("outside") }, reason)];
  }
}

/** The trials that ended as their scenario expects may have a worse status than those that decide. */
function decideOn(
  worst: CampaignSummary["status"],
  unexpected: readonly StatusCounts[],
  requirements: readonly Requirement[],
  figures: readonly ConditionFigure[] = [],
): Decision {
  const status = (["violated", "inconclusive"] as const).find((bad) =>
    unexpected.some((counts) => counts[bad] > 0),
  );
  const isExpected = status === undefined;
  return decide({ status: status ?? worst, isExpected, requirements, figures });
}
