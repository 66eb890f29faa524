/** The finding that an experiment asks about, as plain data, and the test of whether a twin shows it too. */
import { formatTime, type Micros } from "../../sim/index.ts";
import type { TrialFinding } from "../failure/findings.ts";
import { halfOf } from "../failure/harm-findings.ts";
import type { HarmName } from "../failure/harm-names.ts";
import { HARMS } from "../failure/harms.ts";
import {
  type PropertyCode,
  predicateFailure,
  predicateSignature,
} from "../failure/property-code.ts";
import { type Demands, unmetDemands } from "../failure/requirements.ts";
import type { Outage, StuckClient } from "../outcome/outcome.ts";
import { briefly } from "../phrases.ts";
import type { TrialResult } from "../result.ts";
import { signatureOf } from "../shrink/signature.ts";

/** `finding` is the released name for a waived finding. */
type Criterion = { readonly description: string } & (
  | {
      readonly kind: "violation" | "finding" | "invariant" | "predicate";
      readonly check: string;
      readonly signature: string;
    }
  | { readonly kind: "condition" | "expect"; readonly check: string; readonly demands: Demands }
  | { readonly kind: Exclude<HarmName, "outage">; readonly moreThan: number }
  | ({ readonly kind: "stuck" } & Pick<StuckClient, "of" | "client">)
  | ({
      readonly kind: "outage";
      /** Another run shows this outage if it has that much of one between `from` and `to`. */
      readonly atLeast: Micros;
    } & Pick<Outage, "of" | "partition" | "client" | "from" | "to">)
);

export type Sought = Criterion & {
  readonly partition: string | null;
  /** The harm that the finding is about, if any. It decides which remedies are tried. */
  readonly about?: HarmName;
};

export function soughtOf(
  finding: TrialFinding,
  result: TrialResult,
  { expected }: Demands,
): Sought {
  const { topic, partition, harm } = finding;
  return {
    partition: topic === undefined || partition === undefined ? null : `${topic}-${partition}`,
    ...(harm && { about: harm }),
    ...criterionOf(finding, result, expected),
  };
}

function criterionOf(
  finding: TrialFinding,
  result: TrialResult,
  expected: Demands["expected"],
): Criterion {
  const { kind, check, observed, harm, condition = "", reported = finding } = finding;
  switch (kind) {
    case "harm":
      return harmCriterion(finding, result);
    case "condition":
      return condition === harm && harm !== "outage"
        ? harmCriterion(finding, result)
        : conditionCriterion(condition, `the trial meets ${check}`);
    case "expect":
      return {
        kind,
        check,
        demands: { expected },
        description: `${check} is not met (${observed})`,
      };
    case "predicate": {
      const signature = predicateSignature({ message: observed });
      return { kind, check, signature, description: "the predicate fails" };
    }
    default: {
      const signature = signatureOf(reported, null);
      return {
        kind: kind === "waived" ? "finding" : kind,
        check,
        signature,
        description: `${check} fails`,
      };
    }
  }
}

function conditionCriterion(condition: string, description: string): Criterion {
  return {
    kind: "condition",
    check: `--fail-on ${condition}`,
    demands: { failOn: [condition] },
    description,
  };
}

function harmCriterion(finding: TrialFinding, result: TrialResult): Criterion {
  const { harm = "outage", stuck } = finding;
  if (stuck !== undefined) {
    const { of, client } = stuck;
    return { kind: "stuck", of, client, description: `the ${of} of ${client} never recover` };
  }
  const half = halfOf(finding, result);
  if (harm === "outage") {
    const { of, partition, client, from, to } = finding.outage as Outage;
    const span = `between ${formatTime(from)} and ${formatTime(to)}`;
    const description = `${client} cannot ${of === "writes" ? "write" : "read"} ${partition} for at least ${briefly(half)} ${span}, which is half of that outage`;
    return { kind: harm, of, partition, client, from, to, atLeast: half, description };
  }
  if (harm === "loss" && result.outcome.lost === 0)
    return conditionCriterion(harm, "an acknowledged write is lost, or cannot be read at the end");
  const amount = half === 0 ? "" : ` by more than ${half} records, which is half of its lag`;
  return { kind: harm, moreThan: half, description: HARMS[harm].occurs + amount };
}

/** Returns null if the run cannot show that the finding is absent. */
export function showsSought(
  sought: Sought,
  result: TrialResult,
  predicate?: PropertyCode["predicate"],
): boolean | null {
  const isConclusive = result.why === null;
  // These would also fail because a trial was cut short.
  if (!isConclusive && (sought.kind === "expect" || sought.kind === "predicate")) return null;
  const shows = isPresent(sought, result, predicate);
  return shows === false && !isConclusive ? null : shows;
}

/** If a property's code fails in another way, it may not have reached the test in question. */
function isPresent(
  sought: Sought,
  result: TrialResult,
  predicate: PropertyCode["predicate"],
): boolean | null {
  const { violations, outside, outcome } = result;
  switch (sought.kind) {
    case "violation":
    case "invariant":
    case "finding": {
      const findings = sought.kind === "finding" ? [...violations, ...outside] : violations;
      const own = findings.filter(({ check }) => check === sought.check);
      if (own.some((finding) => signatureOf(finding, null) === sought.signature)) return true;
      return sought.kind === "invariant" && own.length > 0 ? null : false;
    }
    case "predicate": {
      const failure = predicateFailure(predicate, result);
      if (failure === undefined) return false;
      return predicateSignature(failure) === sought.signature ? true : null;
    }
    case "condition":
    case "expect":
      return unmetDemands(sought.demands, result).some(({ check }) => check === sought.check);
    case "stuck":
      return (outcome.stuck ?? []).some(
        ({ of, client }) => of === sought.of && client === sought.client,
      );
    case "outage": {
      const overlaps = outcome.outages
        .filter(
          ({ of, partition, client }) =>
            of === sought.of && partition === sought.partition && client === sought.client,
        )
        .map(({ from, to }) => Math.max(0, Math.min(to, sought.to) - Math.max(from, sought.from)));
      return overlaps.reduce((sum, overlap) => sum + overlap, 0) >= sought.atLeast;
    }
    case "loss":
      return outcome.lost === 0 && outcome.unreadable > 0 ? null : outcome.lost > 0;
    default:
      return HARMS[sought.kind].observe(result, sought.moreThan) !== null;
  }
}
