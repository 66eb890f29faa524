/** Separates the harm that Kafka's known bugs did in a trial from its other harm. */

import { ENSEMBLE } from "../../checks/waivers/groups-of-checks.ts";
import {
  type FailedRequirement,
  failed,
  type UntestedRequirement,
  untested,
} from "../../scenario/requirement.ts";
import { conditionsFor, metCondition } from "../failure/requirements.ts";
import type { HarmedRecords } from "../judge/lost-records.ts";
import { endedBeforeReadBack } from "../judge/status-rules.ts";
import { HARM_OF_FIGURE, RECORD_FIGURES } from "../outcome/harm-names.ts";
import type { Outcome } from "../outcome/outcome.ts";
import type { OutsideFinding, TrialResult } from "../result.ts";
import { amountIn, formatAmount, sumAmounts, type Volumes, without } from "../volume.ts";
import { type Bound, withoutStalls } from "./bug-stalls.ts";
import { conditionName, NO_LOSS_TO_BUGS } from "./decide.ts";

type Harmed = Pick<TrialResult, "verdict" | "outcome" | "outside" | "harmedRecords" | "znodes">;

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
  return bugFindings(trial).find(isOfEnsemble)?.bug?.name;
}

function isOfEnsemble({ check }: OutsideFinding): boolean {
  return ENSEMBLE.some((name) => name === check);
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

/**
 * Returns the trial as conditions see it with `--allow-known-bugs`. `hasAllOutages` is false for a
 * summary, which keeps only the longest.
 */
export function withoutBugHarm<Trial extends Harmed>(
  trial: Trial,
  bound: Bound = "least",
  hasAllOutages = true,
): Trial {
  const findings = bugFindings(trial);
  if (findings.length === 0) return trial;
  const counted = withoutRecords(trial.outcome, recordsOfBugs(trial), bound);
  const outcome = withoutStalls(counted, findings, bound, hasAllOutages);
  const outside = trial.outside.filter((finding) => !findings.includes(finding));
  // The writes to ZooKeeper have one count for all causes.
  const areOfBug = bugOfZnodes(trial) && (bound === "least" || !outside.some(isOfEnsemble));
  const znodes = trial.znodes && areOfBug && { ...trial.znodes, lost: 0, unreadable: 0 };
  // A copy would compute every lazy field of a result.
  const own = { outcome, outside, ...(znodes && { znodes }) };
  return Object.create(trial, Object.getOwnPropertyDescriptors(own));
}

/**
 * With known bugs allowed, a condition holds only if all harm above its limit is known to be theirs.
 * Returns the others that do not fail. `failOn` adds to the scenario's conditions.
 */
export function undividedConditions(
  trial: Omit<TrialResult, "history">,
  failOn: readonly string[] = [],
): UntestedRequirement[] {
  const conditions = conditionsFor(trial.scenario, failOn);
  if (conditions.length === 0 || bugFindings(trial).length === 0) return [];
  const [least, most] = [withoutBugHarm(trial, "least"), withoutBugHarm(trial, "most")];
  const meets = (condition: string, part: typeof trial): boolean =>
    metCondition(condition, part) !== null;
  return conditions
    .filter((one) => meets(one, trial) && meets(one, most) && !meets(one, least))
    .map(undividedCondition);
}

/** For a condition that is met only by harm which a known bug may or may not have caused. */
export function undividedCondition(condition: string): UntestedRequirement {
  const name = conditionName(condition);
  return untested(
    { kind: "condition", name },
    {
      reason: `${name} cannot be tested, because its figure is above the limit, and a known bug's share of that is unknown`,
      remedy: "Avoid the bug, or limit the condition to a topic that it does not reach",
    },
  );
}

function withoutRecords(outcome: Outcome, parts: readonly HarmedRecords[], bound: Bound): Outcome {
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
  // A cause's records are counted for each partition, and not for each of its readers.
  const isDivided = (topic: string | undefined): boolean =>
    outcome.scopes?.find(({ kind, name }) => kind === "topic" && name === topic)?.related.length ===
    1;
  const scopes = outcome.scopes?.map((scope) => {
    const own = parts.filter(({ first }) =>
      scope.kind === "topic"
        ? first.topic === scope.name
        : scope.related.includes(first.topic ?? "") &&
          (bound === "least" || isDivided(first.topic)),
    );
    return { ...scope, figures: less(scope.figures, own) };
  });
  return { ...less(outcome, parts), ...(scopes && { scopes }) };
}
