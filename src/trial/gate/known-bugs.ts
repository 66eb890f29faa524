/** Separates the harm that Kafka's known bugs did in a trial from its other harm. */
import { hasHarm } from "../../checks/catalogue.ts";
import { ENSEMBLE } from "../../checks/waivers/groups-of-checks.ts";
import { type FailedRequirement, failed } from "../../scenario/requirement.ts";
import { plural } from "../../util/numbers.ts";
import type { HarmedRecords } from "../judge/lost-records.ts";
import { HARM_OF_FIGURE, RECORD_FIGURES } from "../outcome/harm-names.ts";
import type { Outcome } from "../outcome/outcome.ts";
import type { OutsideFinding, TrialResult } from "../result.ts";
import { NO_LOSS_TO_BUGS } from "./decide.ts";

type Harmed = Pick<TrialResult, "outcome" | "outside" | "harmedRecords" | "znodes">;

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
  const parts = recordsOfBugs(trial).filter(
    ({ figure, cause }) => HARM_OF_FIGURE[figure] === "loss" && counts(cause?.name),
  );
  const bugs = [...parts.map(({ cause }) => cause?.name), bugOfZnodes(trial)].filter(counts);
  if (bugs.length === 0) return [];
  const records = parts.reduce((sum, part) => sum + part.records, 0);
  const what = records === 0 ? "writes to ZooKeeper" : plural(records, "record");
  const reason = `${[...new Set(bugs)].join(" and ")} lost ${what}`;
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
  const less = <Counts extends object>(counts: Counts, own: readonly HarmedRecords[]): Counts => {
    const figures = RECORD_FIGURES.filter((figure) => figure in counts).map((figure) => {
      const ofBugs = own.reduce(
        (sum, part) => sum + (part.figure === figure ? part.records : 0),
        0,
      );
      return [figure, Math.max(0, Number(Reflect.get(counts, figure)) - ofBugs)];
    });
    return { ...counts, ...Object.fromEntries(figures) };
  };
  const { topics, readers } = outcome;
  return {
    ...less(outcome, parts),
    ...(topics && {
      topics: topics.map((row) =>
        less(
          row,
          parts.filter(({ first }) => first.topic === row.topic),
        ),
      ),
    }),
    ...(readers && {
      readers: readers.map((row) =>
        less(
          row,
          parts.filter(({ first }) => first.client === row.client),
        ),
      ),
    }),
  };
}

/**
 * A bug that stalled a partition excuses the outages there. One that stalled the cluster, a coordinator or a client
 * excuses all of them. The other figures of time cannot be divided by cause.
 */
function withoutStalls(outcome: Outcome, findings: readonly OutsideFinding[]): Outcome {
  const stalls = findings.filter(
    (finding) => isStall(finding) || outcome.stuck?.some(({ reason }) => reason === finding.reason),
  );
  if (stalls.length === 0) return outcome;
  const isOfOthers = ({ partition: place }: { readonly partition: string }): boolean =>
    stalls.every(
      ({ topic, partition }) =>
        topic !== undefined && !topic.startsWith("__") && place !== `${topic}-${partition}`,
    );
  const { load: _load, health: _health, actualHealth: _actual, ...rest } = outcome;
  const outages = outcome.outages.filter(isOfOthers);
  return {
    ...rest,
    outages,
    longestOutage: Math.max(0, ...outages.map(({ from, to }) => to - from)),
    stuck: (outcome.stuck ?? []).filter(isOfOthers),
    lag: outcome.lag && isOfOthers(outcome.lag) ? outcome.lag : null,
  };
}
