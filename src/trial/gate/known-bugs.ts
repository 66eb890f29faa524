/** Separates the harm that Kafka's known bugs did in a trial from its other harm. */

import { hasHarm } from "../../checks/catalogue.ts";
import { ENSEMBLE } from "../../checks/waivers/groups-of-checks.ts";
import { type FailedRequirement, failed } from "../../scenario/requirement.ts";
import type { HarmedRecords } from "../judge/lost-records.ts";
import { endedBeforeReadBack } from "../judge/status-rules.ts";
import { HARM_OF_FIGURE, RECORD_FIGURES } from "../outcome/harm-names.ts";
import type { Outcome } from "../outcome/outcome.ts";
import type { OutsideFinding, TrialResult } from "../result.ts";
import { amountIn, formatAmount, sumAmounts, type Volumes, without } from "../volume.ts";
import { NO_LOSS_TO_BUGS } from "./decide.ts";

type Harmed = Pick<TrialResult, "verdict" | "outcome" | "outside" | "harmedRecords" | "znodes">;

const isStall = hasHarm("stall");

function bugFindings({ outside }: Harmed): OutsideFinding[] {
  return outside.filter(({ bug }) => bug !== undefined);
}

/** Finding the causes of records takes time, so this first looks for a bug. */
function recordsOfBugs(trial: Harmed): HarmedRecords[] {
  if (bugFindings(trial).length === 0) return [];
  return trial.harmedRecords.filter(({ cause }) => cause?.status === "known-bug");
}

/** The bug that cost ZooKeeper's own clients their writes, if there is one. */
function bugOfZnodes(trial: Harmed): string | undefined {
  if (!trial.znodes?.lost && !trial.znodes?.unreadable) return undefined;
  return bugFindings(trial).find(({ check }) => ENSEMBLE.some((name) => name === check))?.bug?.name;
}

/**
 * Returns the failed requirement if a known bug lost records, or left them unreadable. `expected` names the bugs
 * that may.
 */
export function lossToBugs(trial: Harmed, expected: readonly string[] = []): FailedRequirement[] {
  const counts = (bug: string | undefined): bug is string =>
    bug !== undefined && !expected.includes(bug);
  const parts = recordsOfBugs(trial)
    .filter(({ figure, cause }) => HARM_OF_FIGURE[figure] === "loss" && counts(cause?.name))
    .filter(({ figure }) => figure === "lost" || !endedBeforeReadBack(trial));
  const bugs = [...parts.map(({ cause }) => cause?.name), bugOfZnodes(trial)].filter(counts);
  if (bugs.length === 0) return [];
  const amount = sumAmounts(parts);
  const { records } = amount;
  const what = records === 0 ? "writes to ZooKeeper" : formatAmount(amount);
  const isUnreadable = records > 0 && parts.every(({ figure }) => figure === "unreadable");
  const harm = isUnreadable ? `left ${what} unreadable` : `lost ${what}`;
  const reason = `${[...new Set(bugs)].join(" and ")} ${harm}`;
  return [failed({ kind: "check", name: NO_LOSS_TO_BUGS }, reason)];
}

/** Returns the trial as conditions see it with `--allow-known-bugs`. */
export function withoutBugHarm<Trial extends Harmed>(trial: Trial): Trial {
  const findings = bugFindings(trial);
  if (findings.length === 0) return trial;
  const outcome = withoutStalls(withoutRecords(trial.outcome, recordsOfBugs(trial)), findings);
  const znodes = trial.znodes && bugOfZnodes(trial) && { ...trial.znodes, lost: 0, unreadable: 0 };
  const outside = trial.outside.filter((finding) => !findings.includes(finding));
  // A copy would compute every lazy field of a result.
  const own = { outcome, outside, ...(znodes && { znodes }) };
  return Object.create(trial, Object.getOwnPropertyDescriptors(own));
}

function withoutRecords(outcome: Outcome, parts: readonly HarmedRecords[]): Outcome {
  const less = <Counts extends Partial<Outcome>>(
    counts: Counts,
    own: readonly HarmedRecords[],
  ): Counts => {
    const rests = RECORD_FIGURES.filter((figure) => figure in counts).map((figure) => {
      const ofBugs = sumAmounts(own.filter((part) => part.figure === figure));
      return { figure, ...without(amountIn(counts, figure), ofBugs) };
    });
    const figures = rests.map(({ figure, records }) => [figure, Math.max(0, records)]);
    const volumes: Volumes = Object.fromEntries(
      rests.map(({ figure, volume }) => [figure, volume]),
    );
    return {
      ...counts,
      ...Object.fromEntries(figures),
      ...(counts.volumes && { volumes: { ...counts.volumes, ...volumes } }),
    };
  };
  const scopes = outcome.scopes?.map((scope) => {
    const own = parts.filter(({ first }) =>
      scope.kind === "topic"
        ? first.topic === scope.name
        : scope.related.includes(first.topic ?? ""),
    );
    return { ...scope, figures: less(scope.figures, own) };
  });
  return { ...less(outcome, parts), ...(scopes && { scopes }) };
}

/**
 * A bug that stalled a partition excuses the outages there during the stall. One that stalled the cluster, a
 * coordinator or a client excuses those of every partition. The other figures of time cannot be divided by
 * cause.
 */
function withoutStalls(outcome: Outcome, findings: readonly OutsideFinding[]): Outcome {
  const stalls = findings.filter(
    (finding) => isStall(finding) || outcome.stuck?.some(({ reason }) => reason === finding.reason),
  );
  if (stalls.length === 0) return outcome;
  const stallsIn = (place: string): OutsideFinding[] =>
    stalls.filter(
      ({ topic, partition }) =>
        topic === undefined || topic.startsWith("__") || place === `${topic}-${partition}`,
    );
  const isOfOthers = ({ partition }: { readonly partition: string }): boolean =>
    stallsIn(partition).length === 0;
  const outages = outcome.outages.filter(({ partition, from, to }) =>
    stallsIn(partition).every(({ since = 0, at }) => to < Math.min(since, at) || from > at),
  );
  const withoutTimes = <
    Figures extends Pick<Outcome, "load" | "health" | "lag" | "longestOutage">,
  >({
    load: _load,
    health: _health,
    ...figures
  }: Figures) => ({
    ...figures,
    lag: figures.lag && isOfOthers(figures.lag) ? figures.lag : null,
    longestOutage: Math.min(
      figures.longestOutage,
      Math.max(0, ...outages.map(({ from, to }) => to - from)),
    ),
  });
  const { actualHealth: _actual, resync: _resync, ...rest } = withoutTimes(outcome);
  return {
    ...rest,
    outages,
    stuck: (outcome.stuck ?? []).filter(isOfOthers),
    ...(!isOfOthers({ partition: "" }) && { memberOutages: [] }),
    scopes: (outcome.scopes ?? []).map((scope) => ({
      ...scope,
      figures: withoutTimes(scope.figures),
    })),
  };
}
