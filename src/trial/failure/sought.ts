/**
 * A finding as plain data, and the one test of whether another trial has it too. Shrinking and the
 * experiments of `--why` both use that test.
 */
import type { PublicFinding } from "../../checks/finding.ts";
import type { Span } from "../../observe/spans.ts";
import { formatTime, type Micros } from "../../sim/index.ts";
import { conditionKind } from "../conditions/index.ts";
import type { HarmName } from "../outcome/harm-names.ts";
import type { Outage, StuckClient } from "../outcome/outcome.ts";
import { briefly } from "../phrases.ts";
import type { TrialResult } from "../result.ts";
import { PATIENCE, parseFailOn, percentileIn } from "./conditions.ts";
import { findingsOf, harmFindings, ofCheck, ofDemand, type TrialFinding } from "./findings.ts";
import { formatInability, HARMS } from "./harms.ts";
import type { Percentile } from "./latency.ts";
import { type PropertyCode, predicateFailure, predicateSignature } from "./property-code.ts";
import { type Demands, unmetDemands } from "./requirements.ts";
import { signatureOf } from "./signature.ts";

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
      /** When the load started. Faults count from then, and another cluster takes longer to start. */
      readonly loadFrom?: Micros;
    } & Pick<Outage, "of" | "partition" | "client" | "from" | "to">)
);

export type Sought = Criterion & {
  readonly partition: string | null;
  /** The harm that the finding is about, if any. It decides which remedies are tried. */
  readonly about?: HarmName;
  /** Set if the finding is a condition on latency. It then decides the remedies and the amount. */
  readonly percentile?: Percentile;
  /** The topic or the group that its condition is limited to. */
  readonly scope?: string;
  /** The cause that the finding must keep, and the others that the same harm had in its trial. */
  readonly causes?: readonly (string | null)[];
  /** Shrinking moves times and renames clients, so it knows an outage only by its cause and its length. */
  readonly mayMove?: boolean;
};

export function soughtOf(
  finding: TrialFinding,
  result: TrialResult,
  { expected }: Demands,
): Sought {
  const { topic, partition, harm, cause } = finding;
  const percentile = percentileIn(finding.condition);
  const scope = parseFailOn(finding.condition ?? "")?.scope;
  const sought: Sought = {
    partition: topic === undefined || partition === undefined ? null : `${topic}-${partition}`,
    ...(harm && { about: harm }),
    ...(percentile && { percentile }),
    ...(scope && { scope }),
    ...criterionOf(finding, result, expected),
  };
  // Any outage may meet a condition, and the error of a failed send says little about its cause.
  const isByCause = harm === "outage" ? sought.kind === harm : harm !== "failed-send";
  const isOwnCause = "signature" in sought && sought.kind !== "finding";
  if (cause === undefined || isOwnCause || !isByCause) return sought;
  const all = candidatesOf(sought, result).map((other) => other.cause?.name ?? null);
  const description =
    sought.kind === "outage" ? sought.description : `${sought.description} (${cause.name})`;
  return { ...sought, description, causes: [...new Set([cause.name, ...all])] };
}

function criterionOf(
  finding: TrialFinding,
  result: TrialResult,
  expected: Demands["expected"],
): Criterion {
  const { kind, check, observed, harm, condition, waived, reported = finding } = finding;
  switch (kind) {
    case "harm":
      return harmCriterion(finding, result);
    case "condition":
      if (condition === harm && harm !== "outage") return harmCriterion(finding, result);
      return {
        kind,
        check,
        demands: { failOn: [condition ?? ""] },
        description: condition === PATIENCE ? "a procedure gives up" : `the trial meets ${check}`,
      };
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
      const signature = signatureOf(reported, waived?.waiver ?? null);
      return {
        kind: kind === "waived" ? "finding" : kind,
        check,
        signature,
        description: `${check} fails`,
      };
    }
  }
}

/** Another trial needs half as much to have the same outage or lag. For other harms, one record is enough. */
function harmCriterion(finding: TrialFinding, { outcome, phases }: TrialResult): Criterion {
  const { harm = "outage", stuck, outage, amount = 0 } = finding;
  if (stuck !== undefined) {
    const { of, client } = stuck;
    return { kind: "stuck", of, client, description: `the ${of} of ${client} never recover` };
  }
  if (harm === "outage") {
    const { of, partition, client, from, to } = outage as Outage;
    const atLeast = Math.ceil((to - from) / 2);
    const span = `between ${formatTime(from)} and ${formatTime(to)}`;
    const inability = formatInability(of, partition).replace("could not", "cannot");
    const length = `at least ${briefly(atLeast)} ${span}, which is half of that outage`;
    const description = `${client} ${inability} for ${length}`;
    const loadFrom = phases[0]?.to ?? 0;
    return { kind: harm, of, partition, client, from, to, atLeast, loadFrom, description };
  }
  if (harm === "loss" && outcome.lost === 0) {
    const description = "an acknowledged write is lost, or cannot be read at the end";
    return { kind: "condition", check: "--fail-on loss", demands: { failOn: [harm] }, description };
  }
  const moreThan = harm === "lag" ? Math.floor(amount / 2) : 0;
  const size = moreThan === 0 ? "" : ` by more than ${moreThan} records, which is half of its lag`;
  return { kind: harm, moreThan, description: HARMS[harm].occurs + size };
}

/** The test for the finding of a check, which a trial can apply while it runs. */
export function isSoughtCheck(
  sought: Sought,
  finding: PublicFinding,
  waiver: string | null,
): boolean {
  return "signature" in sought && signatureOf(finding, waiver) === sought.signature;
}

/**
 * Returns the finding, or false if the trial does not have it. Returns null if the trial shows neither,
 * because it was cut short or has the same harm for a new reason.
 */
export function findSought(
  sought: Sought,
  result: TrialResult,
  predicate?: PropertyCode["predicate"],
): TrialFinding | false | null {
  const isConclusive = result.why === null;
  // These would also fail because a trial was cut short.
  if (!isConclusive && !sought.mayMove && (sought.kind === "expect" || sought.kind === "predicate"))
    return null;
  const candidates = candidatesOf(sought, result, predicate);
  const same = candidates.find((finding) => isSame(sought, finding));
  if (same !== undefined) return same;
  const isKnown = ({ cause }: TrialFinding): boolean =>
    sought.causes?.includes(cause?.name ?? null) === true;
  const { lost, unreadable } = result.outcome;
  const mayBeHidden =
    (sought.kind === "loss" && lost === 0 && unreadable > 0) || isConditionHidden(sought, result);
  return isConclusive && !mayBeHidden && candidates.every(isKnown) ? false : null;
}

function isConditionHidden(sought: Sought, result: TrialResult): boolean {
  const failOn = sought.kind === "condition" ? parseFailOn(sought.demands.failOn?.[0] ?? "") : null;
  return failOn !== null && conditionKind(failOn).mayBeHidden(result);
}

function isSame(sought: Sought, { cause, reported, waived, observed }: TrialFinding): boolean {
  if (sought.kind === "predicate")
    return predicateSignature({ message: observed }) === sought.signature;
  if ("signature" in sought)
    return isSoughtCheck(sought, reported as PublicFinding, waived?.waiver ?? null);
  const isIdentified = sought.kind === "outage" && !sought.mayMove;
  return isIdentified || sought.causes === undefined || sought.causes[0] === cause?.name;
}

/** Returns the findings that would be the same one, if they had its cause. */
function candidatesOf(
  sought: Sought,
  result: TrialResult,
  predicate?: PropertyCode["predicate"],
): TrialFinding[] {
  switch (sought.kind) {
    case "violation":
    case "invariant":
    case "finding": {
      const findings = [...result.violations, ...(sought.kind === "finding" ? result.outside : [])];
      return findings.filter(({ check }) => check === sought.check).map(ofCheck);
    }
    case "predicate": {
      const property = predicateFailure(predicate, result);
      return property === undefined ? [] : findingsOf(result, { property }).slice(0, 1);
    }
    case "condition":
    case "expect":
      return unmetDemands(sought.demands, result)
        .filter(({ check }) => check === sought.check)
        .flatMap((unmet) => ofDemand(unmet, result));
    case "stuck":
      return harmFindings("outage", result).filter(
        ({ stuck }) =>
          stuck?.of === sought.of && (sought.mayMove || stuck.client === sought.client),
      );
    case "outage":
      return outagesLike(sought, result);
    default: {
      if (HARMS[sought.kind].observe(result, sought.moreThan) === null) return [];
      const isSought = ({ figure }: TrialFinding): boolean =>
        sought.kind === "loss" ? figure === "lost" : figure !== "unsent";
      return harmFindings(sought.kind, result).filter(isSought);
    }
  }
}

/** Returns the time in which a trial would have the sought outage. */
export function spanIn(
  { phases }: Pick<TrialResult, "phases">,
  { from, to, loadFrom }: Sought & { kind: "outage" },
): Span {
  const shift = loadFrom === undefined ? 0 : (phases[0]?.to ?? loadFrom) - loadFrom;
  return { from: from + shift, to: to + shift };
}

function outagesLike(sought: Sought & { kind: "outage" }, result: TrialResult): TrialFinding[] {
  const alike = result.outcome.outages.filter(({ of }) => of === sought.of);
  const local = alike.filter(
    ({ partition, client }) => partition === sought.partition && client === sought.client,
  );
  const span = spanIn(result, sought);
  const overlap = local
    .map(({ from, to }) => Math.max(0, Math.min(to, span.to) - Math.max(from, span.from)))
    .reduce((sum, time) => sum + time, 0);
  const long = alike.filter(({ from, to }) => to - from >= sought.atLeast);
  const there = overlap >= sought.atLeast ? local : [];
  const outcome = { ...result.outcome, stuck: [], outages: sought.mayMove ? long : there };
  return outcome.outages.length === 0
    ? []
    : harmFindings("outage", Object.create(result, { outcome: { value: outcome } }));
}
