/**
 * Everything that went wrong in a trial, as one list of findings. The first is the headline's, and it is
 * the default of every command that takes a failure.
 */
import { isCheck } from "../../checks/catalogue.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import { isLoss } from "../judge/losses.ts";
import type { OutsideFinding } from "../result.ts";
import { harmFinding, stuckFindings } from "./harm-findings.ts";
import { HARM_NAMES } from "./harm-names.ts";
import { isMisconfigured, isStall, mainWaivedFinding } from "./main-waived.ts";
import { failedCheckOf, type PropertyFailure } from "./property.ts";
import { type Demands, type Unmet, unmetDemands } from "./requirements.ts";
import type { FindingsInput, TrialFinding } from "./trial-finding.ts";

export type { FindingsInput, TrialFinding };

/** What the user requires of a trial, besides its checks. A failure file is such a value. */
export interface Requirements extends Demands {
  /** How a property failed in this trial. */
  readonly property?: PropertyFailure | undefined;
  /** The recorded violations. They include that of a property's invariant, which a replay does not run. */
  readonly violations?: readonly PublicFinding[];
}

/** Returns a trial's findings, worst first. Those that fail the run precede all others. */
export function findingsOf(result: FindingsInput, required: Requirements = {}): TrialFinding[] {
  return [
    ...propertyFindings(result, required),
    ...result.violations.filter(({ check }) => check !== required.property?.invariant).map(ofCheck),
    ...unmetDemands(required, result).map((unmet) => ofDemand(unmet, result)),
    ...toleratedFindings(result),
  ];
}

/** Returns the finding that fails the run, if the trial's own headline or cause is about another harm. */
export function promotedFinding(
  result: FindingsInput,
  required: Requirements,
): TrialFinding | undefined {
  const [first] = findingsOf(result, required);
  if (first?.harm === undefined || first.harm === "loss" || result.violations.length > 0)
    return undefined;
  const own = findingsOf(result);
  if (first.harm !== own[0]?.harm) return first;
  const cause = mainWaivedFinding(result)?.waiver;
  const isCauseOfAnother =
    cause !== undefined &&
    cause !== first.waived?.waiver &&
    own.some(({ harm, waived }) => harm !== undefined && waived?.waiver === cause);
  return first.kind !== "harm" && isCauseOfAnother ? first : undefined;
}

/** Presents a violation or a waived finding. */
export function ofCheck(reported: PublicFinding | OutsideFinding): TrialFinding {
  const common = { ...reported, until: reported.at, reported };
  return "waiver" in reported
    ? { ...common, kind: "waived", waived: reported }
    : { ...common, kind: "violation" };
}

/** The harms and the waived findings, which fail a run only if the user requires that. */
function toleratedFindings(result: FindingsInput): TrialFinding[] {
  const { outcome, outside, znodes } = result;
  const main = mainWaivedFinding(result);
  const stuck = stuckFindings(result);
  const harms = HARM_NAMES.flatMap((harm) => harmFinding(harm, result) ?? []);
  const rankOf = (finding: TrialFinding): number => {
    const { kind, harm, waived } = finding;
    if (kind === "waived") {
      if (main === undefined || waived !== main) return RANK.otherWaived;
      const isOfCluster = isMisconfigured(main) || isCheck(main.check, "Convergence");
      if (isOfCluster || (isStall(main) && (outcome.lost > 0 || stuck.length === 0)))
        return RANK.brokenCluster;
      return RANK.mainWaived;
    }
    if (stuck.includes(finding)) return RANK.stuck;
    if (harm === "loss" && (outcome.lost > 0 || znodes?.lost)) return RANK.loss;
    return harm === "failed-send" || harm === "outage" || harm === "lag" ? RANK.delay : RANK.damage;
  };
  return [...stuck, ...harms, ...outside.map(ofCheck)].sort((a, b) => rankOf(a) - rankOf(b));
}

const RANK = {
  brokenCluster: 0,
  loss: 1,
  stuck: 2,
  damage: 3,
  mainWaived: 4,
  delay: 5,
  otherWaived: 6,
} as const;

/** An unmet demand has the time and subject of what it forbids. The absence of something has neither. */
function ofDemand(
  { harm, limit, forbidden = [], ...unmet }: Unmet,
  result: FindingsInput,
): TrialFinding {
  const main = mainWaivedFinding(result);
  const reported = forbidden.find((finding) => finding === main) ?? forbidden[0];
  const subject = harm ? harmFinding(harm, result, limit) : reported && subjectOf(reported, result);
  return { ...(subject ?? atEnd(result)), ...unmet };
}

/** The final checks see a loss long after it happened. */
function subjectOf(reported: PublicFinding, result: FindingsInput): TrialFinding {
  const loss = isLoss(reported) ? harmFinding("loss", result) : null;
  return loss?.reported === reported ? loss : ofCheck(reported);
}

function propertyFindings(result: FindingsInput, required: Requirements): TrialFinding[] {
  const { property, violations = [] } = required;
  if (property === undefined) return [];
  const own = [...result.violations, ...violations].find(
    ({ check }) => check === property.invariant,
  );
  if (own !== undefined) return [{ ...ofCheck(own), kind: "invariant" }];
  const asserted = failedCheckOf(property);
  const reported = [...result.violations, ...result.outside].find(
    ({ check }) => check === asserted,
  );
  const subject = reported
    ? ofCheck(reported)
    : property.harm && harmFinding(property.harm, result, 0);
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
