/** Finds out whether a check of the user's failed only because an application was stopped too early. */
import type { Finding } from "../../../src/checks/finding.ts";
import type { RunTwin, ServiceRun } from "./service-run.ts";

const LONG_IDLE = "15m";

/** Returns the doubted findings that the same trial also has when it waits much longer. */
export function confirmedFindings(
  { result, applications }: ServiceRun,
  runTwin: RunTwin,
): Finding[] {
  const { scenario, plan } = result;
  if (applications.doubted.length === 0 || scenario.apps.some(({ idle }) => idle)) return [];
  const apps = scenario.apps.map((app) => ({ ...app, idle: LONG_IDLE }));
  const { violations } = runTwin({ scenario: { ...scenario, apps }, plan }).result;
  return applications.doubted.filter(({ check }) =>
    violations.some((other) => other.check === check),
  );
}
