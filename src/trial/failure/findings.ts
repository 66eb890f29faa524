/** Builds the one list of a trial's findings, from which every screen, report and search starts. */

import type { PublicFinding } from "../../checks/finding.ts";
import { causeOf, isLoss } from "../judge/losses.ts";
import { HARM_NAMES, type HarmName } from "../outcome/harm-names.ts";
import { topicOfKey } from "../outcome/records/topic-incarnations.ts";
import type { OutsideFinding } from "../result.ts";
import { parseFailOn } from "./conditions.ts";
import { unsortedHarmFindings } from "./harm-findings.ts";
import type { PropertyFailure } from "./property.ts";
import { worstFirst } from "./ranking.ts";
import { type Demands, type Unmet, unmetDemands } from "./requirements.ts";
import { outcomesIn } from "./scope.ts";
import type { FindingsInput, TrialFinding } from "./trial-finding.ts";

export type { FindingsInput, TrialFinding };

/** What the user requires of a trial, besides its checks. A failure file is such a value. */
export interface Requirements extends Demands {
  /** How a property failed in this trial. */
  readonly property?: PropertyFailure | undefined;
  /** The recorded violations. They include that of a property's invariant, which a replay does not run. */
  readonly violations?: readonly PublicFinding[];
  /** How the recorded story told the failure of that invariant. */
  readonly failedAt?: string | undefined;
}

/** Returns a trial's findings, worst first. Those that fail the run precede all others. */
export function findingsOf(result: FindingsInput, required: Requirements = {}): TrialFinding[] {
  // Consumers always have some lag.
  const harms = HARM_NAMES.filter((harm) => harm !== "lag" || hasFallenBehind(result));
  const findings = [
    ...propertyFindings(result, required),
    ...result.violations.filter(({ check }) => check !== required.property?.invariant).map(ofCheck),
    ...unmetDemands(required, result).flatMap((unmet) => ofDemand(unmet, result).slice(0, 1)),
    ...harms.flatMap((harm) => unsortedHarmFindings(harm, result)),
    ...result.outside.map(ofCheck),
  ];
  return worstFirst(findings, result);
}

/** Returns the part of that list that is about one harm. Any lag counts here. */
export function harmFindings(harm: HarmName, result: FindingsInput): TrialFinding[] {
  return worstFirst(unsortedHarmFindings(harm, result), result);
}

/** Presents a violation or a waived finding. */
export function ofCheck(reported: PublicFinding | OutsideFinding): TrialFinding {
  const common = { ...reported, until: reported.at, reported, cause: causeOf(reported) };
  return "waiver" in reported
    ? { ...common, kind: "waived", waived: reported }
    : { ...common, kind: "violation" };
}

/** True if a reader did not catch up while the load ran. */
function hasFallenBehind({ outcome: { backlogs }, phases }: FindingsInput): boolean {
  const loadEndedAt = phases.find(({ name }) => name === "heal")?.to ?? Infinity;
  return backlogs.some(({ caughtUpAt }) => caughtUpAt === null || caughtUpAt > loadEndedAt);
}

/** Returns a finding for each thing that an unmet demand forbids, worst first. An absence has no subject. */
export function ofDemand(
  { harm, forbidden = [], ...unmet }: Unmet,
  result: FindingsInput,
): TrialFinding[] {
  // The final checks see a loss long after it happened.
  const losses = forbidden.some(isLoss) ? harmFindings("loss", result) : [];
  const ofChecks = forbidden.map(
    (found) => losses.find(({ reported }) => reported === found) ?? ofCheck(found),
  );
  const scope = parseFailOn(unmet.condition ?? "")?.scope;
  const subjects = harm ? harmFindingsIn(scope, harm, result) : worstFirst(ofChecks, result);
  return (subjects.length > 0 ? subjects : [atEnd(result)]).map((subject) => ({
    ...subject,
    ...unmet,
  }));
}

function harmFindingsIn(
  scope: string | undefined,
  harm: HarmName,
  result: FindingsInput,
): TrialFinding[] {
  if (scope === undefined) return harmFindings(harm, result);
  return outcomesIn(scope, result.outcome).flatMap((outcome) => {
    const isGroup = outcome.scopes?.[0]?.kind === "group";
    const records = result.harmedRecords.filter(
      ({ partition, first }) => (isGroup ? first.client : topicOfKey(partition)) === scope,
    );
    const own = {
      outcome: { value: outcome },
      harmedRecords: { value: records },
      znodes: {},
      followed: {},
    };
    return harmFindings(harm, Object.create(result, own));
  });
}

function propertyFindings(result: FindingsInput, required: Requirements): TrialFinding[] {
  const { property, violations = [], failedAt } = required;
  if (property === undefined) return [];
  const own = [...result.violations, ...violations].find(
    ({ check }) => check === property.invariant,
  );
  if (own !== undefined) return [{ ...ofCheck(own), kind: "invariant", failedAt }];
  const asserted = property.check;
  const reported = [...result.violations, ...result.outside].find(
    ({ check }) => check === asserted,
  );
  const subject = reported
    ? ofCheck(reported)
    : property.harm && harmFindings(property.harm, result)[0];
  return [
    {
      ...(subject ?? atEnd(result)),
      kind: "predicate",
      check: "predicate",
      description: "The property's predicate holds.",
      observed: property.message,
    },
  ];
}

function atEnd({ virtualMicros }: FindingsInput): Pick<TrialFinding, "at" | "until"> {
  return { at: virtualMicros, until: virtualMicros };
}
