/** Applies the rules for Kafka's known bugs to the trials of an audit, of which it has only summaries. */
import type { TrialSummary } from "../../src/campaign/workers/task.ts";
import type { FailedRequirement } from "../../src/scenario/requirement.ts";
import type { Bound } from "../../src/trial/gate/bug-stalls.ts";
import { lossToBugs, withoutBugHarm } from "../../src/trial/gate/known-bugs.ts";
import type { HarmedRecords } from "../../src/trial/judge/lost-records.ts";
import type { Outcome } from "../../src/trial/outcome/outcome.ts";
import type { Audit } from "./audit.ts";
import type { Run } from "./impact.ts";
import type { Impacts } from "./trials.ts";

/** Returns the first loss of each incident. */
export function lossesToBugs(impacts: Impacts): FailedRequirement[] {
  return [...impacts].flatMap(([{ title }, { runs }]) =>
    runs
      .flatMap(({ trial }) => (trial.outcome ? lossToBugs(withHarm(trial, trial.outcome)) : []))
      .slice(0, 1)
      .map((loss) => ({ ...loss, reason: `${title}: ${loss.reason}` })),
  );
}

/** Returns the audit as conditions see it with `--allow-known-bugs`. */
export function withBugsAllowed(audit: Audit, bound: Bound): Audit {
  const excused = ({ trial, ...run }: Run): Run => ({
    ...run,
    trial: trial.outcome ? withoutBugHarm(withHarm(trial, trial.outcome), bound, false) : trial,
  });
  const each = (impacts: Impacts): Impacts =>
    new Map(
      [...impacts].map(([incident, impact]) => [
        incident,
        { ...impact, worst: excused(impact.worst), runs: impact.runs.map(excused) },
      ]),
    );
  const { impacts, ifUnsafe } = audit;
  return { ...audit, impacts: each(impacts), ifUnsafe: ifUnsafe && each(ifUnsafe) };
}

/** A summary counts the harmed records of each cause, but does not say where they were. */
function withHarm(
  trial: TrialSummary,
  outcome: Outcome,
): TrialSummary & { outcome: Outcome; harmedRecords: HarmedRecords[] } {
  const shares = [
    ...trial.losses.map((loss) => ({ ...loss, figure: "lost" })),
    ...(trial.harms ?? []),
  ];
  const harmedRecords = shares.map(
    ({ figure, records, cause: name, status, reason }) =>
      ({ figure, records, cause: { name, status, reason }, first: {} }) as HarmedRecords,
  );
  return { ...trial, outcome, harmedRecords };
}
