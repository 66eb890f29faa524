/** The data for a campaign's HTML report. */

import type { ToolVersion } from "../../../analysis/replay/failure-file.ts";
import type {
  CampaignSummary,
  FailureEntry,
  FailureNeeds,
} from "../../../campaign/results/summary.ts";
import { shellWord } from "../../../campaign/shell-word.ts";
import type { Decision } from "../../../trial/gate/decide.ts";
import { type StatusCounts, worstStatus } from "../../../trial/status.ts";
import type { Volume } from "../../../trial/volume.ts";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import { type CampaignOutcome, campaignOutcome, decided } from "../campaign-outcome.ts";
import { type CampaignTrial, unmetKinds } from "./campaign-trial.ts";
import type { ListedTrial } from "./listed-trial.ts";

export interface CampaignReport {
  readonly tool: ToolVersion;
  /** Describes the scenarios, seeds and options. */
  readonly title: string;
  readonly totals: {
    readonly events: number;
    readonly virtualMs: number;
    readonly wallMs: number;
  };
  readonly outcome: CampaignOutcome;
  readonly scenarios: readonly {
    readonly name: string;
    readonly lost: number;
    readonly lostVolume?: Volume | undefined;
    readonly longestOutage: number;
    readonly trials: number;
    readonly statuses: StatusCounts;
    readonly status: Decision["status"];
  }[];
  readonly trials: readonly ListedTrial[];
  /** By scenario, the arguments of `trial run` apart from the seed. */
  readonly runArguments: { readonly [scenario: string]: string };
  /** One entry per scenario and check or requirement. */
  readonly failures: readonly {
    readonly scenario: string;
    /** The violated check, the failed requirement, or else the kind of failure. */
    readonly what: string;
    readonly description: string | null;
    /** The first trial's observations. */
    readonly observed: string;
    readonly needs: FailureNeeds | null;
    readonly trials: readonly {
      readonly seed: string;
      /** Path of the trial's report, relative to the campaign's page. Null if none was written. */
      readonly link: string | null;
    }[];
    /**
     * The command that writes the first trial's report. Null if the report exists or there is no
     * failure file.
     */
    readonly command: string | null;
  }[];
  readonly goals: readonly (readonly [name: string, trials: number])[];
  readonly goalsNeverReached: readonly string[];
  readonly outside: readonly {
    readonly scenario: string;
    readonly cause: string;
    readonly clause: string;
    readonly trials: number;
    readonly seed: string;
    readonly because: string;
  }[];
}

export interface CampaignReportInput extends Pick<CampaignReport, "runArguments"> {
  readonly tool: ToolVersion;
  readonly title: string;
  readonly summary: CampaignSummary;
  readonly trials: readonly CampaignTrial[];
  /** Maps trials to their reports, relative to the campaign's page. */
  readonly links: ReadonlyMap<CampaignTrial, string>;
}

export function campaignReport(input: CampaignReportInput): CampaignReport {
  const { tool, title, summary, trials, runArguments } = input;
  const links = new Map([...input.links].map(([{ file }, link]) => [file, link]));
  return {
    tool,
    title,
    totals: {
      events: summary.events,
      virtualMs: summary.virtualMicros / 1000,
      wallMs: summary.end?.wallMs ?? 0,
    },
    outcome: decided(campaignOutcome(summary), summary),
    scenarios: [...summary.scenarios.values()].map(
      ({ name, trials: count, statuses, outcomes, decided: status = worstStatus(statuses) }) => {
        const { lost, longestOutage, volumes } = outcomes.summary();
        const lostVolume = volumes?.lost;
        return { name, lost, lostVolume, longestOutage, trials: count, statuses, status };
      },
    ),
    trials: trials.map((trial) => {
      const { fingerprint: _, unmet: _unmet, ...listed } = trial;
      return { ...listed, link: input.links.get(trial) };
    }),
    runArguments,
    failures: [
      ...summary.failureKinds().map(({ trials: shown, needs }) => {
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
          command:
            file === null || links.has(file) ? null : `${TRIAL_COMMAND} view ${shellWord(file)}`,
        };
      }),
      ...unmetKinds(trials).map(({ name, reason, trials: shown }) => ({
        scenario: shown[0].scenario,
        what: name,
        description: null,
        observed: reason,
        needs: null,
        trials: shown.map((trial) => ({ seed: trial.seed, link: input.links.get(trial) ?? null })),
        command: null,
      })),
    ],
    goals: summary.goalsReached().map(({ name, trials: count }) => [name, count] as const),
    goalsNeverReached: summary.goalsNeverReached(),
    outside: summary
      .sortedOutside("cause")
      .map(({ scenario, cause, clause, trials: count, seed, because }) => ({
        scenario,
        cause,
        clause,
        trials: count,
        seed,
        because,
      })),
  };
}
