/** The start date of a recorded trial. The report page needs it without the fault kinds. */
import type { Scenario } from "../../scenario/scenario.ts";
import { REALISTIC_DATE } from "../../sim/clock.ts";

/** Returns the date with which a result or a failure file repeats, whichever build recorded it. */
export function recordedStartDate(recorded: {
  readonly scenario: Scenario;
  readonly startDate?: number;
}): number {
  return recorded.startDate ?? (runsPrograms(recorded.scenario) ? REALISTIC_DATE : 0);
}

/** In 1970, an application's tokens are not valid yet, and MySQL does not even start. */
export function runsPrograms({ apps, services, clients }: Scenario): boolean {
  return apps.length + services.length > 0 || clients !== undefined;
}
