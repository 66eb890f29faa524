/** Collects the remedies that the causes of a finding, or the blocking states behind it, declare. */
import type { RemedyName } from "../../checks/waivers/remedy-names.ts";
import { waiversOf } from "../../checks/waivers/table.ts";
import { covered } from "../../observe/spans.ts";
import { groupBy } from "../../util/group-by.ts";
import type { Outage } from "../outcome/outcome.ts";
import { REMEDIES_OF_STATE } from "../outcome/spans/state-remedies.ts";
import { percentileIn } from "./conditions.ts";
import { type FindingsInput, harmFindings, type TrialFinding } from "./findings.ts";

/** A state counts if it lasted at least this share of the longest one. */
const LEAST_SHARE = 0.25;

export function declaredRemedies(finding: TrialFinding, result: FindingsInput): RemedyName[] {
  const { harm } = finding;
  // A remedy is measured by all of the harm, whatever its cause.
  const alike = harm === undefined || harm === "outage" ? [] : harmFindings(harm, result);
  const ofCauses = [finding, ...alike].flatMap(({ cause }) =>
    cause === undefined ? [] : (waiversOf(cause.name)[0]?.remedies ?? []),
  );
  const ofHarm = harm === "failed-send" ? (["retries", "longer-delivery-timeout"] as const) : [];
  // A client that never recovers may still make progress, and so have no outage with blocking states.
  const keepsFailing =
    harm === "outage" &&
    finding.outage === undefined &&
    result.outcome.stuck?.some(({ error }) => error !== null);
  const ofErrors = keepsFailing ? REMEDIES_OF_STATE.errors : [];
  return [
    ...new Set([...ofCauses, ...ofStates(outagesBehind(finding, result)), ...ofErrors, ...ofHarm]),
  ];
}

function outagesBehind(
  { harm, outage, condition }: TrialFinding,
  { outcome }: FindingsInput,
): Outage[] {
  if (outage !== undefined) return [outage];
  const isOfSends = harm === "failed-send" || percentileIn(condition) !== null;
  return outcome.outages.filter(({ of }) =>
    isOfSends ? of === "writes" : harm === "lag" && of === "reads",
  );
}

function ofStates(outages: readonly Outage[]): RemedyName[] {
  const spans = outages.flatMap((outage) => outage.spans);
  const states = [...groupBy(spans, ({ state }) => state)]
    .map(([state, own]) => ({ state, time: covered(own) }))
    .sort((a, b) => b.time - a.time);
  const least = LEAST_SHARE * (states[0]?.time ?? 0);
  return states.flatMap(({ state, time }) => (time >= least ? REMEDIES_OF_STATE[state] : []));
}
