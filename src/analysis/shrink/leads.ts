/** Finds leads for shrinking in a failed trial. Leads only order the attempts, and prove nothing. */

import { type Micros, SECOND } from "../../sim/index.ts";
import type { TrialFinding } from "../../trial/failure/findings.ts";
import type { TrialResult } from "../../trial/result.ts";
import { mostImportant } from "../../trial/story/budget.ts";
import { retold } from "../../trial/story/narrator.ts";

/** About as many events as a screen shows. */
const STORY_EVENTS = 10;

/** How long a load may continue after the harm, with `timeouts: fast`. The second outlasts a session. */
export const MARGINS = [SECOND, 3 * SECOND];

/** All times count from the start of the load. */
export interface Leads {
  /** When the harm started. */
  readonly harmAt: Micros;
  /** No event after this time led to the harm. */
  readonly until: Micros;
  /** The start times of the faults that the finding's story mentions. */
  readonly mentioned: ReadonlySet<Micros>;
}

export function leadsOf(result: TrialResult, finding: TrialFinding): Leads {
  const loadFrom = result.phases[0]?.to ?? 0;
  const narrative = retold(result.narrative, finding);
  const blamed = narrative.flatMap(({ faults }) => faults);
  const told = mostImportant(narrative, STORY_EVENTS).filter(({ kind }) => kind === "fault");
  // A story blames faults only for a loss or an outage. Otherwise it shows the nearest ones.
  const mentioned = blamed.length > 0 ? blamed : told.filter(({ at }) => at <= finding.until);
  // A record can be processed again long after the fault that kept its offset from being committed.
  const written = finding.figure === "reprocessed" ? finding.records?.acknowledged?.[0] : undefined;
  return {
    harmAt: (written ?? finding.at) - loadFrom,
    until: finding.until - loadFrom,
    mentioned: new Set(mentioned.map(({ at }) => at - loadFrom)),
  };
}
