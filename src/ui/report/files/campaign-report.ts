/** The data for a campaign's HTML report. */
import type { Status, StatusCounts } from "../../../trial/status.ts";
import { shellWord } from "../../../campaign/shell-word.ts";
import type { CampaignSummary, FailureEntry, FailureNeeds } from "../../../campaign/summary.ts";
import type { TrialSummary } from "../../../campaign/task.ts";
import type { ToolVersion } from "../../../trial/failure-file.ts";
import { type CampaignOutcome, campaignOutcome } from "../campaign-outcome.ts";

export interface CampaignTrial {
  readonly scenario: string;
  readonly seed: string;
  readonly status: Status;
  readonly checks: readonly string[];
  readonly events: number;
  /** Milliseconds since the campaign began. */
  readonly at: number;
}

export interface CampaignReport {
  readonly tool: ToolVersion;
  /** Range of seeds and variant. */
  readonly title: string;
  readonly totals: {
    readonly events: number;
    readonly virtualMs: number;
    readonly wallMs: number;
  };
  /** What became of the data. */
  readonly outcome: CampaignOutcome;
  readonly scenarios: readonly {
    readonly name: string;
    readonly lost: number;
    readonly longestOutage: number;
    readonly trials: number;
    readonly statuses: StatusCounts;
  }[];
  readonly trials: readonly CampaignTrial[];
  /** One entry for each kind. */
  readonly failures: readonly {
    readonly scenario: string;
    /** The check, or what else went wrong. */
    readonly what: string;
    readonly description: string | null;
    /** In the first trial. */
    readonly observed: string;
    readonly needs: FailureNeeds | null;
    readonly trials: readonly {
      readonly seed: string;
      /** The trial's report, from the page of the campaign; null: not written. */
      readonly link: string | null;
    }[];
    /** Writes the report of the first trial; null: it has one, or there is no failure file. */
    readonly command: string | null;
  }[];
  readonly goals: readonly (readonly [name: string, trials: number])[];
  readonly goalsNeverReached: readonly string[];
  readonly outside: readonly {
    readonly scenario: string;
    readonly clause: string;
    readonly trials: number;
    readonly seed: string;
    readonly because: string;
  }[];
}

/** One trial as it came in, `at` milliseconds after the begin. */
export function campaignTrial(trial: TrialSummary, at: number): CampaignTrial {
  const { scenario, seed, status, violations, events } = trial;
  const checks = [...new Set(violations.map(({ check }) => check))];
  return { scenario, seed, status, checks, events, at: Math.round(at) };
}

export interface CampaignReportInput {
  readonly tool: ToolVersion;
  readonly title: string;
  readonly summary: CampaignSummary;
  readonly trials: readonly CampaignTrial[];
  /** Path of a failure's report from the page, by path of its failure file. */
  readonly links: ReadonlyMap<string, string>;
}

export function campaignReport(input: CampaignReportInput): CampaignReport {
  const { tool, title, summary, trials, links } = input;
  return {
    tool,
    title,
    totals: {
      events: summary.events,
      virtualMs: summary.virtualMicros / 1000,
      wallMs: summary.end?.wallMs ?? 0,
    },
    outcome: campaignOutcome(summary),
    scenarios: [...summary.scenarios.values()].map(
      ({ name, trials: count, statuses, outcomes }) => {
        const { lost, longestOutage } = outcomes.summary();
        return { name, lost, longestOutage, trials: count, statuses };
      },
    ),
    trials,
    failures: summary.failureKinds().map(({ trials: shown, needs }) => {
      const { scenario, kind, check, description, observed, file } = shown[0] as FailureEntry;
      return {
        scenario,
        what: check ?? kind,
        description,
        observed,
        needs,
        trials: shown.map((one) => ({
          seed: one.seed,
          link: one.file === null ? null : (links.get(one.file) ?? null),
        })),
        command: file === null || links.has(file) ? null : `npx trial view ${shellWord(file)}`,
      };
    }),
    goals: summary.goalsReached().map(({ name, trials: count }) => [name, count] as const),
    goalsNeverReached: summary.goalsNeverReached(),
    outside: summary.sortedOutside().map(({ scenario, clause, trials: count, seed, because }) => ({
      scenario,
      clause,
      trials: count,
      seed,
      because,
    })),
  };
}
