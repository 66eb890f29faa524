/** What a campaign's report knows about each trial. */
import type { TrialSummary } from "../../../campaign/workers/task.ts";
import { amountUnder } from "../../../trial/failure/amounts.ts";
import { parseFailOn } from "../../../trial/failure/conditions.ts";
import type { Decision } from "../../../trial/gate/decide.ts";
import { groupBy } from "../../../util/group-by.ts";
import { type ListedTrial, worstFirst } from "./listed-trial.ts";

export interface CampaignTrial extends ListedTrial {
  /** Null if the trial crashed. The page leaves it out, because it does not compress. */
  readonly fingerprint: string | null;
  /** The user's requirements that it failed. The page has them among its failures. */
  readonly unmet: readonly Unmet[];
}

interface Unmet {
  /** For example `--fail-on loss`. */
  readonly name: string;
  readonly reason: string;
  /** Orders the trials that failed the same requirement. */
  readonly amount: number;
}

/** The trials of one scenario that failed one requirement. */
export interface UnmetKind extends Pick<Unmet, "name"> {
  /** The worst first. */
  readonly trials: readonly [CampaignTrial, ...CampaignTrial[]];
  /** How the worst one failed it. */
  readonly reason: string;
}

export function unmetKinds(trials: readonly CampaignTrial[]): UnmetKind[] {
  const failures = trials
    .flatMap((trial) => trial.unmet.map((unmet) => ({ trial, ...unmet })))
    .sort((a, b) => b.amount - a.amount || worstFirst(a.trial, b.trial));
  return [...groupBy(failures, ({ trial, name }) => `${trial.scenario} ${name}`)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, [{ name, reason, trial }, ...others]]) => ({
      name,
      reason,
      trials: [trial, ...others.map((other) => other.trial)],
    }));
}

function unmetOf({ outcome, ...trial }: TrialSummary, { failed }: Decision): Unmet[] {
  return failed.map(({ name, reason }) => {
    const failOn = parseFailOn(name.replace(/^--fail-on /, ""));
    return {
      name,
      reason,
      amount: failOn && outcome ? amountUnder(failOn, { ...trial, outcome }) : 0,
    };
  });
}

/** Summarizes a trial that finished `at` milliseconds after the campaign started. */
export function campaignTrial(
  trial: TrialSummary,
  decision: Decision,
  file: string | null,
  at: number,
): CampaignTrial {
  const { scenario, seed, violations, events, outcome, rerun } = trial;
  return {
    ...{ scenario, seed, events },
    ...(decision.status === "failed"
      ? { status: "violated", hasFailed: true }
      : { status: decision.status }),
    checks: [...new Set(violations.map(({ check }) => check))],
    lost: outcome?.lost ?? 0,
    ...(outcome?.volumes?.lost && { lostVolume: outcome.volumes.lost }),
    outage: outcome?.longestOutage ?? 0,
    at: Math.round(at),
    file: file ?? (rerun?.isExtra ? rerun.file : null),
    fingerprint: trial.error === null ? trial.fingerprint : null,
    unmet: unmetOf(trial, decision),
  };
}
