/** Chooses the incidents that a brief audit tells, by the figures in its table. */
import { MEASURE_NAMES } from "../../../src/advice/measures.ts";
import { STATUSES } from "../../../src/trial/status.ts";
import { LOSSES, provesNothing } from "../impact.ts";
import { LABELS } from "./audit-amounts.ts";
import { KNOWN_BUG } from "./audit-causes.ts";
import type { IncidentReport } from "./audit-report.ts";

export interface ToldIncident {
  readonly incident: IncidentReport;
  /** Its title, its worst target and the cause. */
  readonly text: string;
}

/** The harms of an incident, in the order in which they rank. */
function harmsOf({
  result,
}: IncidentReport): { readonly label: string; readonly amount: number }[] {
  if (result === null) return [];
  const { measures, untilRepair } = result;
  return [
    ...LOSSES.map((name) => ({ label: LABELS[name], amount: measures[name] })),
    ...MEASURE_NAMES.map((name) => ({
      label: LABELS[name],
      amount: Number(untilRepair.includes(name)),
    })),
    ...MEASURE_NAMES.map((name) => ({ label: LABELS[name], amount: measures[name] })),
  ];
}

function rankOf(incident: IncidentReport): number[] {
  const { status = "passed" } = incident.result ?? {};
  return [
    provesNothing(status) ? -STATUSES.indexOf(status) : -STATUSES.length,
    ...harmsOf(incident).map(({ amount }) => amount),
  ];
}

function mainCause(incident: IncidentReport): string | undefined {
  const { causes, result } = incident;
  if (result !== null && provesNothing(result.status)) return causes[0];
  const ofHarms = harmsOf(incident).flatMap(({ label, amount }) =>
    amount > 0 ? causes.filter((cause) => cause.startsWith(label)) : [],
  );
  return ofHarms[0] ?? causes[0];
}

/** Returns the worst incident, and then one with a known bug, unless the worst has one itself. */
export function toldIncidents(incidents: readonly IncidentReport[]): ToldIncident[] {
  const ranked = incidents
    .filter(({ result, isHarmless }) => result !== null && !isHarmless)
    .map((incident) => ({ incident, rank: rankOf(incident) }))
    .sort((a, b) => b.rank.map((amount, i) => amount - (a.rank[i] as number)).find(Boolean) ?? 0)
    .map(({ incident }) => incident);
  const [worst] = ranked;
  if (worst === undefined) return [];
  const tell = (incident: IncidentReport, cause: string | undefined): ToldIncident => ({
    incident,
    text: [`${incident.title}: ${incident.targets[0]?.target}`, cause].filter(Boolean).join("; "),
  });
  const buggy = ranked.find(({ result }) => result?.status === "known-bug");
  const bug = buggy?.causes.find((cause) => cause.includes(KNOWN_BUG));
  const others =
    buggy === undefined || buggy === worst ? [] : [tell(buggy, bug ?? mainCause(buggy))];
  return [tell(worst, mainCause(worst)), ...others];
}
