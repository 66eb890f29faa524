/**
 * Accumulates a campaign's results. Example trials are chosen by scenario and seed rather than by arrival,
 * so the summary does not depend on the order in which workers finish.
 */

import type { KnownBug } from "../../checks/bugs/catalog.ts";
import { GOALS } from "../../checks/goal-descriptions.ts";
import { causeName } from "../../checks/waivers/outside.ts";
import { isUnder, waiversOf } from "../../checks/waivers/table.ts";
import { addZnodeCounts, type ZnodeCounts } from "../../checks/znodes/counts.ts";
import { addFollowed, type Followed } from "../../trial/applications/followed.ts";
import { type ApplicationWork, sumWork } from "../../trial/applications/work.ts";
import type { Decision } from "../../trial/gate/decide.ts";
import type { Loss } from "../../trial/judge/losses.ts";
import { knownBugsOf } from "../../trial/judge/status-rules.ts";
import type { Outage } from "../../trial/outcome/outcome.ts";
import type { OutsideFinding } from "../../trial/result.ts";
import { noStatuses, type Status, type StatusCounts, worstStatus } from "../../trial/status.ts";
import { NEVER_DIFFERED } from "../../trial/variant/report.ts";
import { sumAmounts } from "../../trial/volume.ts";
import { distinctBy } from "../../util/group-by.ts";
import type { CampaignEnd } from "../campaign.ts";
import type { GridResults } from "../overlaps/grid-results.ts";
import type { SkippedFailure } from "../planning/plan-reruns.ts";
import type { Canary } from "../variants/canary.ts";
import { ComparisonSum } from "../variants/comparison.ts";
import {
  type HarmShare,
  isFailure,
  isNondeterministic,
  type Rerun,
  type TrialSummary,
} from "../workers/task.ts";
import { type Breakdown, breakdownsOf } from "./breakdowns.ts";
import { CoverageSum } from "./coverage-sum.ts";
import { OutcomeSum } from "./outcome-sum.ts";
import type { Remark } from "./remarks.ts";
import { type ChangeTally, type CrashTally, NO_CRASHES } from "./targets.ts";

export interface ScenarioCounts {
  readonly name: string;
  readonly expectedOutside: readonly string[];
  readonly statuses: StatusCounts;
  readonly outcomes: OutcomeSum;
  trials: number;
  held: number;
  violated: number;
  unknown: number;
  events: number;
  virtualMicros: number;
  wallMs: number;
  /** Number of trials with a waived finding, by clause. */
  readonly clauses: Map<string, number>;
  /** The status of the decision on this scenario alone, once there is one. */
  decided?: Decision["status"];
}

/** How many trials had something, and the first of them. */
export interface Occurrences {
  trials: number;
  scenario: string;
  seed: string;
}

export type LossTotal = Occurrences & Omit<Loss, "records"> & { records: number };

/** The waived findings of one scenario under one clause, or with one cause. */
export interface OutsideCount {
  readonly scenario: string;
  readonly clause: string;
  /** The waiver in the example trial, which `seed`, `observed` and `because` also describe. */
  waiver: string;
  /** The name of the bug in the example trial, or else of the waiver. */
  cause: string;
  readonly checks: Set<string>;
  trials: number;
  seed: string;
  observed: string;
  because: string;
}

export interface FailureEntry {
  readonly scenario: string;
  readonly seed: string;
  readonly kind: "violated" | "unknown" | "not deterministic" | "internal error";
  /** The first violated check, or null if there was no violation. */
  readonly check: string | null;
  readonly description: string | null;
  readonly observed: string;
  /** Relative path of the failure file, or null if none was written. */
  readonly file: string | null;
  readonly error: string | null;
  /** Whether clients were harmed, if only internal rules of the unmodified model failed. */
  readonly modelCheck?: string;
  /** An unexpected exception in the log of a real node. */
  readonly logged?: string;
  /** The newest release with the same control plane, if an older one violated a check. */
  readonly newerRelease?: string;
  /** The same for ZooKeeper. */
  readonly newerZooKeeper?: string;
  /** The fixed bugs of the real releases that violate the same check. Absent if there are none. */
  readonly possibleBugs?: readonly KnownBug[];
}

/** The fault kinds that a failure needs, and the command that runs its shrunk trial. */
export interface FailureNeeds {
  readonly faults: readonly string[];
  readonly command: string;
}

export interface FailureKind {
  /** At least one trial, sorted by seed. */
  readonly trials: readonly FailureEntry[];
  /** Null if none of the trials was shrunk. */
  readonly needs: FailureNeeds | null;
}

export class CampaignSummary {
  trials = 0;
  held = 0;
  violated = 0;
  unknown = 0;
  /** True if the changed classes of Kafka differed between trials. */
  wasRebuilt = false;
  errors = 0;
  nondeterministic = 0;
  /** Trials that were run twice and compared. */
  verified = 0;
  readonly reruns: (Rerun & { readonly fingerprint: string })[] = [];
  notRerun: readonly SkippedFailure[] = [];
  events = 0;
  virtualMicros = 0;
  readonly scenarios = new Map<string, ScenarioCounts>();
  readonly failures: FailureEntry[] = [];
  /** Trials by goal. */
  readonly goals = new Map<string, number>();
  readonly outside = new Map<string, OutsideCount>();
  readonly outcomes = new OutcomeSum();
  readonly statuses = noStatuses();
  readonly coverage = new CoverageSum();
  /** Null without a patch or a base. */
  change: ChangeTally | null = null;
  /** Null without a user's variant. */
  comparison: ComparisonSum | null = null;
  variantDigest: string | undefined;
  /** Null unless the campaign runs a grid. */
  grid: GridResults | null = null;
  /** Lost records by cause. They add up to the outcome's total. */
  readonly losses = new Map<string, LossTotal>();
  /** The other harm to records and sends, by kind, cause and reason. */
  readonly harms = new Map<string, HarmShare>();
  /** The trials with each kind of that harm, by the status of its cause. */
  readonly harmedTrials = new Map<string, Occurrences & Pick<HarmShare, "figure" | "status">>();
  /** By kind and cause. The reason is that of the example. */
  readonly breakdowns = new Map<string, Occurrences & Breakdown>();
  readonly trialsByBreakdown = new Map<Breakdown["kind"], number>();
  readonly #outsideByCause = new Map<string, OutsideCount>();
  readonly knownBugs = new Map<string, Occurrences & KnownBug>();
  readonly warnings = new Map<string, Occurrences & { readonly warning: string }>();
  readonly remarks = new Map<string, Occurrences & Remark>();
  /** The longest outage of any trial. Absent if none had one. */
  worstOutage: (Omit<Occurrences, "trials"> & { readonly outage: Outage }) | undefined;
  /** Absent if no trial followed an input to its effects. */
  followed: Followed | undefined;
  znodes: ZnodeCounts | undefined;
  applications: readonly ApplicationWork[] | undefined;
  crashes: CrashTally = NO_CRASHES;
  end: CampaignEnd | null = null;
  /** The answer to the user's question. `status` is only about the checks. */
  decision: Decision | null = null;
  /** The number of trials by the decision on each. It is set together with `decision`. */
  decisions: ReadonlyMap<Decision["status"], number> | null = null;
  /** Null if the canary did not run or did not finish. */
  canary: Canary | null = null;
  /** The results of shrinking, by failure file. */
  readonly needs = new Map<string, FailureNeeds>();
  /** True for a campaign over all shipped scenarios, some of which exist to show a loss or a bug. */
  isTour = false;
  /** After a merge: the shards for which no journal was given, such as `2/3`. */
  missingShards: readonly string[] = [];
  /** In a tour: the trials whose only known bugs are those that their scenario exists to show. */
  demonstrations = 0;
  /** The fingerprints of the trials that serve as examples, by scenario and seed. */
  readonly #fingerprints = new Map<string, string>();

  constructor(
    scenarios: readonly { readonly name: string; readonly expectedOutside: readonly string[] }[],
  ) {
    for (const { name, expectedOutside } of scenarios) {
      this.scenarios.set(name, {
        name,
        expectedOutside,
        outcomes: new OutcomeSum(),
        statuses: noStatuses(),
        trials: 0,
        held: 0,
        violated: 0,
        unknown: 0,
        events: 0,
        virtualMicros: 0,
        wallMs: 0,
        clauses: new Map(),
      });
    }
  }

  /** True if the campaign was to test a change to Kafka, and no trial executed any of it. */
  get hasMissedChange(): boolean {
    return this.change?.coverage().executed === "none";
  }

  /** Why the campaign says nothing about the user's variant, or null. */
  get variantDoubt(): string | null {
    if (this.comparison?.wasEdited)
      return "your variant was edited during the campaign, or a worker has another version";
    return this.comparison?.trialsThatDiffered === 0 ? NEVER_DIFFERED : null;
  }

  /** The number of trials that hit a known bug without being written to show it. */
  get unplannedBugs(): number {
    return this.statuses["known-bug"] - this.demonstrations;
  }

  /**
   * The worst status of any trial, where a demonstration counts as expected. A campaign that cannot be
   * trusted is at best inconclusive.
   */
  get status(): Status {
    const expected = this.statuses.expected + this.demonstrations;
    const status = worstStatus({ ...this.statuses, "known-bug": this.unplannedBugs, expected });
    return this.isUntrusted && status !== "violated" ? "inconclusive" : status;
  }

  get isUntrusted(): boolean {
    return (
      this.nondeterministic > 0 ||
      this.canary?.caught === false ||
      this.hasMissedChange ||
      this.variantDoubt !== null ||
      this.crashes.hasReachedTooFew ||
      this.grid?.hasReachedTooFew === true
    );
  }

  /** `file` is the path of the trial's failure file, if it has one. */
  add(trial: TrialSummary, file: string | null): void {
    const scenario = this.scenarios.get(trial.scenario);
    if (scenario === undefined) throw new Error(`no scenario ${trial.scenario} in this campaign`);
    for (const counts of [this, scenario]) {
      counts.trials++;
      counts[trial.verdict]++;
      counts.statuses[trial.status]++;
      counts.events += trial.events;
      counts.virtualMicros += trial.virtualMicros;
      if (trial.outcome !== null) counts.outcomes.add(trial.outcome);
    }
    scenario.wallMs += trial.wallMs;
    if (this.isTour && isDemonstration(trial, scenario)) this.demonstrations++;
    if (trial.error !== null) this.errors++;
    if (trial.secondFingerprint !== null) this.verified++;
    if (isNondeterministic(trial)) this.nondeterministic++;
    if (trial.rerun) this.reruns.push({ ...trial.rerun, fingerprint: trial.fingerprint });
    for (const goal of trial.goals) this.goals.set(goal, (this.goals.get(goal) ?? 0) + 1);
    this.#addOutside(trial, scenario);
    if (isFailure(trial)) this.#addFailure(trial, file);
    for (const outage of trial.outcome?.outages ?? []) this.#addOutage(trial, outage);
    this.coverage.add(trial.coverage);
    if (trial.compared) {
      this.comparison ??= new ComparisonSum(this.variantDigest);
      this.comparison.add(trial.compared, trial.verdict === "violated");
    }
    if (trial.applications)
      this.applications = sumWork([...(this.applications ?? []), ...trial.applications]);
    if (trial.znodes) this.znodes = addZnodeCounts(this.znodes, trial.znodes);
    if (trial.followed) this.followed = addFollowed(this.followed, trial.followed);
    for (const loss of trial.losses) {
      const { volume: _, ...cause } = loss;
      const total = this.#count(this.losses, loss.cause, { ...cause, records: 0 }, trial);
      Object.assign(total, sumAmounts([total, loss]));
    }
    for (const harm of trial.harms ?? []) {
      const key = `${harm.figure} ${harm.cause} ${harm.reason}`;
      this.harms.set(key, {
        ...harm,
        ...sumAmounts([harm, this.harms.get(key) ?? { records: 0 }]),
      });
    }
    for (const { figure, status } of distinctBy(
      trial.harms ?? [],
      (one) => one.figure + one.status,
    ))
      this.#count(this.harmedTrials, `${figure} ${status}`, { figure, status }, trial);
    this.#addBreakdowns(trial);
    for (const bug of knownBugsOf(trial)) {
      const entry = this.#count(this.knownBugs, bug.name, bug, trial);
      // The trials of a campaign may run on different releases.
      if (entry.onlyInModelOf !== bug.onlyInModelOf)
        Object.assign(entry, { onlyInModelOf: undefined });
      if (entry.isUnconfirmedForm !== bug.isUnconfirmedForm)
        Object.assign(entry, { isUnconfirmedForm: undefined });
    }
    for (const remark of trial.remarks ?? [])
      this.#count(this.remarks, `${remark.kind} ${remark.text}`, remark, trial);
    if (this.change?.add(trial.executed) === false) this.wasRebuilt = true;
    for (const warning of new Set(trial.warnings))
      this.#count(this.warnings, warning, { warning }, trial);
  }

  #addBreakdowns(trial: TrialSummary): void {
    const keyOf = ({ kind, cause }: Breakdown): string => `${kind} ${cause}`;
    const breakdowns = distinctBy(breakdownsOf(trial), keyOf);
    for (const breakdown of breakdowns) {
      const entry = this.#count(this.breakdowns, keyOf(breakdown), breakdown, trial);
      if (this.#compare(trial, entry) === 0) Object.assign(entry, breakdown);
    }
    for (const kind of new Set(breakdowns.map((one) => one.kind)))
      this.trialsByBreakdown.set(kind, (this.trialsByBreakdown.get(kind) ?? 0) + 1);
  }

  #addOutage(trial: TrialSummary, outage: Outage): void {
    const worst = this.worstOutage;
    if (worst !== undefined) {
      const longer = outage.to - outage.from - (worst.outage.to - worst.outage.from);
      if (longer < 0 || (longer === 0 && this.#compare(trial, worst) >= 0)) return;
    }
    this.worstOutage = { scenario: trial.scenario, seed: trial.seed, outage };
    this.#keepFingerprint(trial);
  }

  /** Counts a trial under `key`, and makes it the example if it is the first by scenario and seed. */
  #count<Entry>(
    entries: Map<string, Occurrences & Entry>,
    key: string,
    initial: Entry,
    trial: TrialSummary,
  ): Occurrences & Entry {
    const { scenario, seed } = trial;
    const entry = entries.get(key) ?? { ...initial, trials: 0, scenario, seed };
    entries.set(key, entry);
    entry.trials++;
    if (this.#compare({ scenario, seed }, entry) <= 0) {
      Object.assign(entry, { scenario, seed });
      this.#keepFingerprint(trial);
    }
    return entry;
  }

  /** A trial that `--verdict-only` cut short has another fingerprint than a full run. */
  #keepFingerprint({ scenario, seed, fingerprint, outcome }: TrialSummary): void {
    if (outcome !== null) this.#fingerprints.set(`${scenario} ${seed}`, fingerprint);
  }

  /** The fingerprint of an example or a failure, if it ran to its end. */
  fingerprintOf({ scenario, seed }: Omit<Occurrences, "trials">): string | undefined {
    return this.#fingerprints.get(`${scenario} ${seed}`);
  }

  #compare(a: Omit<Occurrences, "trials">, b: Omit<Occurrences, "trials">): number {
    if (a.scenario === b.scenario) return compareSeeds(a.seed, b.seed);
    const order = [...this.scenarios.keys()];
    return order.indexOf(a.scenario) - order.indexOf(b.scenario);
  }

  #addOutside(trial: TrialSummary, scenario: ScenarioCounts): void {
    for (const clause of new Set(trial.outside.map(({ clause }) => clause))) {
      scenario.clauses.set(clause, (scenario.clauses.get(clause) ?? 0) + 1);
    }
    this.#countOutside(this.outside, trial, ({ clause }) => clause);
    this.#countOutside(this.#outsideByCause, trial, (one) => `${one.clause} ${causeName(one)}`);
  }

  #countOutside(
    counts: Map<string, OutsideCount>,
    trial: TrialSummary,
    groupOf: (finding: TrialSummary["outside"][number]) => string,
  ): void {
    const { scenario, seed } = trial;
    const seen = new Set<string>();
    for (const finding of trial.outside) {
      const { clause, waiver, check, observed, because } = finding;
      const example = { seed, waiver, cause: causeName(finding), observed, because };
      const key = `${scenario} ${groupOf(finding)}`;
      const entry = counts.get(key) ?? {
        scenario,
        clause,
        checks: new Set(),
        trials: 0,
        ...example,
      };
      counts.set(key, entry);
      entry.checks.add(check);
      if (seen.has(key)) continue;
      seen.add(key);
      entry.trials++;
      if (compareSeeds(seed, entry.seed) > 0) continue;
      this.#keepFingerprint(trial);
      Object.assign(entry, example);
    }
  }

  #addFailure(trial: TrialSummary, file: string | null): void {
    const violation = trial.violations[0];
    this.#keepFingerprint(trial);
    const { scenario, seed, error, logged, newerRelease, newerZooKeeper, possibleBugs } = trial;
    const kind =
      error !== null
        ? "internal error"
        : isNondeterministic(trial)
          ? "not deterministic"
          : trial.verdict === "violated"
            ? "violated"
            : "unknown";
    const observed =
      kind === "not deterministic"
        ? `fingerprint ${trial.fingerprint}, then ${trial.secondFingerprint}`
        : (violation?.observed ?? trial.why ?? "");
    const check = kind === "violated" ? (violation?.check ?? null) : null;
    const description = kind === "violated" ? (violation?.description ?? null) : null;
    this.failures.push({
      scenario,
      seed,
      kind,
      check,
      description,
      observed,
      file,
      error,
      ...(trial.modelCheck && { modelCheck: trial.modelCheck }),
      ...(logged && { logged }),
      ...(newerRelease && { newerRelease }),
      ...(newerZooKeeper && { newerZooKeeper }),
      ...(possibleBugs && { possibleBugs }),
    });
  }

  /** Failures by scenario and seed. */
  sortedFailures(): FailureEntry[] {
    return [...this.failures].sort((a, b) => this.#compare(a, b));
  }

  /** Groups the failures by scenario and check. */
  failureKinds(): FailureKind[] {
    const kinds = new Map<string, FailureEntry[]>();
    for (const failure of this.sortedFailures()) {
      const key = `${failure.scenario} ${failure.check ?? failure.kind}`;
      const kind = kinds.get(key);
      if (kind === undefined) kinds.set(key, [failure]);
      else kind.push(failure);
    }
    return [...kinds.values()].map((trials) => {
      const needs = trials.map(({ file }) => (file === null ? undefined : this.needs.get(file)));
      return { trials, needs: needs.find((one) => one !== undefined) ?? null };
    });
  }

  /** Sorted by scenario and clause. Several causes can share a clause. */
  sortedOutside(per: "clause" | "cause" = "clause"): OutsideCount[] {
    const order = [...this.scenarios.keys()];
    const counts = [...(per === "clause" ? this.outside : this.#outsideByCause).values()];
    counts.sort((a, b) => (a.cause < b.cause ? -1 : 1));
    return counts.sort(
      (a, b) =>
        order.indexOf(a.scenario) - order.indexOf(b.scenario) || compareClauses(a.clause, b.clause),
    );
  }

  goalsReached(): { readonly name: string; readonly trials: number }[] {
    const reached: { name: string; trials: number }[] = [];
    for (const name of Object.keys(GOALS)) {
      const trials = this.goals.get(name);
      if (trials !== undefined) reached.push({ name, trials });
    }
    return reached;
  }

  goalsNeverReached(): string[] {
    return Object.keys(GOALS).filter((name) => !this.goals.has(name));
  }

  /** Returns the clauses that a scenario's `expect:` lists but that none of its trials had. */
  expectedButNotSeen(): { readonly scenario: string; readonly clause: string }[] {
    const missing: { scenario: string; clause: string }[] = [];
    for (const { name, expectedOutside, clauses, trials } of this.scenarios.values()) {
      if (trials === 0) continue;
      for (const clause of expectedOutside) {
        const rows = waiversOf(clause);
        if (!rows.some((row) => clauses.has(row.clause))) missing.push({ scenario: name, clause });
      }
    }
    return missing;
  }
}

function isDemonstration({ status, outside }: TrialSummary, scenario: ScenarioCounts): boolean {
  const isPlanned = (finding: OutsideFinding) =>
    finding.bug === undefined || scenario.expectedOutside.some((code) => isUnder(finding, code));
  return status === "known-bug" && outside.every(isPlanned);
}

/** Orders numeric seeds by value, followed by all other seeds alphabetically. */
export function compareSeeds(a: string, b: string): number {
  const x = /^\d+$/.test(a) ? Number(a) : Number.POSITIVE_INFINITY;
  const y = /^\d+$/.test(b) ? Number(b) : Number.POSITIVE_INFINITY;
  if (x !== y) return x < y ? -1 : 1;
  return a < b ? -1 : a > b ? 1 : 0;
}

/** `C-8` before `C-14`. */
export function compareClauses(a: string, b: string): number {
  const number = (clause: string) => Number(/\d+/.exec(clause)?.[0] ?? 0);
  return number(a) - number(b) || (a < b ? -1 : a > b ? 1 : 0);
}
