/** Builds the objects that `--json` prints. Fields named `at` are in virtual microseconds. */

import type { ToolVersion } from "../../../analysis/replay/failure-file.ts";
import type { Difference } from "../../../analysis/replay/verify.ts";
import { headlineOf } from "../../../analysis/summary/headline.ts";
import { limitsOf } from "../../../analysis/summary/limits.ts";
import type { CampaignSummary } from "../../../campaign/results/summary.ts";
import { realKafkaOf } from "../../../cluster/backend.ts";
import { planToJson } from "../../../faults/schema.ts";
import type { Decision } from "../../../trial/gate/decide.ts";
import { changeCoverageOf, otherTrialOf } from "../../../trial/judge/change-coverage.ts";
import { possibleBugsOf } from "../../../trial/judge/possible-bugs.ts";
import { knownBugsOf } from "../../../trial/judge/status-rules.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { worstStatus } from "../../../trial/status.ts";
import { campaignOutcome, decided } from "../campaign-outcome.ts";
import { remarksJson } from "../campaign-remarks.ts";

export interface RunExtras {
  readonly tool: ToolVersion;
  readonly wallMs: number;
  /** Path of the failure file; null when none was written. */
  readonly file: string | null;
  /** Undefined if the trial was not verified, and null if both runs were identical. */
  readonly difference?: Difference | null | undefined;
}

/** The fields that state the answer to the user's question. They replace those of the trial or the campaign. */
export function decisionJson(
  { status, failed, untested, figures }: Decision,
  exitCode: number,
): { readonly [key: string]: unknown } {
  return { status, exitCode, failed, untested, ...(figures && { conditions: figures }) };
}

/** Like `decisionJson`, for one trial, whose verdict must not contradict the decision. */
export function trialDecisionJson(
  decision: Decision,
  headline: string,
  exitCode: number,
): { readonly [key: string]: unknown } {
  const verdicts: { readonly [status: string]: string } = {
    inconclusive: "unknown",
    violated: "violated",
  };
  const verdict = verdicts[decision.status];
  return { ...decisionJson(decision, exitCode), headline, ...(verdict && { verdict }) };
}

export function runJson(
  result: TrialResult,
  extras: RunExtras,
): { readonly [key: string]: unknown } {
  const { difference } = extras;
  const possibleBugs = possibleBugsOf(result);
  const limits = limitsOf(result);
  return {
    scenario: result.scenario.name,
    seed: result.seed,
    variant: result.variant,
    ...(result.variantReport && { variantReport: result.variantReport }),
    status: result.status,
    trialStatus: result.status,
    headline: headlineOf(result),
    verdict: result.verdict,
    why: result.why,
    knownBugs: knownBugsOf(result),
    ...(possibleBugs.length > 0 && { possibleBugs }),
    warnings: result.warnings,
    ...(limits.length > 0 && { limits }),
    requirements: result.requirements,
    coverage: result.coverage,
    story: result.story,
    outcome: result.outcome,
    harmedRecords: result.harmedRecords,
    faultEffects: result.faultEffects,
    actions: result.actions,
    violations: result.violations,
    outside: result.outside,
    findings: result.findings,
    fingerprint: result.fingerprint,
    events: result.events,
    virtualMs: result.virtualMicros / 1000,
    wallMs: Math.round(extras.wallMs * 1000) / 1000,
    goals: result.goals,
    counts: result.counts,
    ...(result.followed && { followed: result.followed }),
    ...(result.znodes && { znodes: result.znodes }),
    ...(result.applications && { applications: result.applications }),
    ...(result.groups === undefined ? {} : { groups: result.groups }),
    ...(result.streams === undefined ? {} : { streams: result.streams }),
    ...(result.transfers === undefined ? {} : { transfers: result.transfers }),
    phases: result.phases,
    drawn: result.drawn,
    ...(result.overlap && { overlap: result.overlap }),
    ...(result.steps && { steps: result.steps }),
    ...(result.runbook && { runbook: result.runbook }),
    plan: planToJson(result.plan),
    ...realKafkaOf(result),
    ...(result.executed === undefined
      ? {}
      : { changeCoverage: changeCoverageOf(result), otherTrial: otherTrialOf(result) ?? null }),
    ...(result.serverErrors === undefined ? {} : { serverErrors: result.serverErrors }),
    ...(result.services === undefined ? {} : { services: result.services }),
    failureFile: extras.file,
    ...(difference === undefined ? {} : { deterministic: difference === null, difference }),
    tool: extras.tool,
  };
}

export function campaignJson(
  summary: CampaignSummary,
  tool: ToolVersion,
): { readonly [key: string]: unknown } {
  const wallMs = summary.end?.wallMs ?? 0;
  const goals: { [name: string]: number } = {};
  for (const { name, trials } of summary.goalsReached()) goals[name] = trials;
  const { headline, losses, knownBugs, warnings } = decided(campaignOutcome(summary), summary);
  return {
    status: summary.status,
    trialStatus: summary.status,
    headline,
    ...(summary.missingShards.length > 0 && { missingShards: summary.missingShards }),
    statuses: summary.statuses,
    knownBugs,
    losses,
    warnings,
    ...remarksJson(summary),
    coverage: summary.coverage.coverage(),
    ...(summary.change === null ? {} : { changeCoverage: summary.change.coverage() }),
    ...(summary.comparison && { variantComparison: summary.comparison.summary() }),
    ...(summary.followed && { followed: summary.followed }),
    ...(summary.znodes && { znodes: summary.znodes }),
    ...(summary.applications && { applications: summary.applications }),
    trials: summary.trials,
    held: summary.held,
    violated: summary.violated,
    unknown: summary.unknown,
    errors: summary.errors,
    nondeterministic: summary.nondeterministic,
    verified: summary.verified,
    failures: summary.sortedFailures(),
    reruns: summary.reruns.toSorted((a, b) => (a.file < b.file ? -1 : 1)),
    notRerun: summary.notRerun,
    goals,
    goalsNeverReached: summary.goalsNeverReached(),
    outside: summary
      .sortedOutside()
      .map((entry) => ({ ...entry, checks: [...entry.checks].sort() })),
    expectedButNotSeen: summary.expectedButNotSeen(),
    outcome: summary.outcomes.summary(),
    scenarios: [...summary.scenarios.values()].map(({ outcomes, decided: status, ...counts }) => ({
      ...counts,
      status: status ?? worstStatus(counts.statuses),
      outcome: outcomes.summary(),
      clauses: Object.fromEntries(counts.clauses),
    })),
    events: summary.events,
    eventsPerSecond: wallMs > 0 ? Math.round(summary.events / (wallMs / 1000)) : 0,
    virtualMs: summary.virtualMicros / 1000,
    wallMs: Math.round(wallMs),
    stopped: summary.end?.reason ?? null,
    unfinished: summary.end?.unfinished ?? [],
    canary: summary.canary,
    tool,
  };
}
