/** The failure that shrinking preserves, as programs and commands name it. */

import type { Expected } from "../../scenario/scenario.ts";
import {
  findingsOf,
  harmFindings,
  ofCheck,
  type TrialFinding,
} from "../../trial/failure/findings.ts";
import { HARMS } from "../../trial/failure/harms.ts";
import { predicateFailure } from "../../trial/failure/property-code.ts";
import { type Sought, soughtOf } from "../../trial/failure/sought.ts";
import { failsRun } from "../../trial/failure/trial-finding.ts";
import type { HarmName } from "../../trial/outcome/harm-names.ts";
import type { TrialResult } from "../../trial/result.ts";

/**
 * The finding that shrinking must preserve: a violation of `check`, or, if `clause` is set, a
 * finding of that check that the clause exempts. With `failOn`, `expected` or `predicate`, `check` is only a label.
 */
export interface ShrinkTarget {
  readonly check: string;
  /** The exempting clause, such as `C-8`, or null for a violation. */
  readonly clause: string | null;
  /** A `--fail-on` condition that the trial must still meet. */
  readonly failOn?: string;
  /** The fields of `expect:` that the trial must still not meet. */
  readonly expected?: Expected;
  /** A test of the result that must still throw or return false. */
  readonly predicate?: (result: TrialResult) => unknown;
  /** A harm that the trial must still have. If `clause` is set, it must also have that finding of `check`. */
  readonly harm?: HarmName;
  /** With `harm`, the microseconds of an outage or the records of a lag that it must exceed. By default, half. */
  readonly moreThan?: number;
}

export function targetOf(
  { kind, check, condition, harm, waived, stuck }: TrialFinding,
  {
    expected,
    predicate,
  }: { readonly expected?: Expected | undefined; readonly predicate?: ShrinkTarget["predicate"] },
): ShrinkTarget {
  if (condition !== undefined) return { check, clause: null, failOn: condition };
  if (kind === "expect" && expected) return { check, clause: null, expected };
  if (kind === "predicate" && predicate) return { check, clause: null, predicate };
  const named = { check: waived?.check ?? check, clause: waived?.clause ?? null };
  return { ...named, ...(harm && { harm }), ...(stuck && { moreThan: Infinity }) };
}

/** False for the finding of a check, at which a trial can stop. */
export function needsWholeTrial({ failOn, expected, predicate, harm }: ShrinkTarget): boolean {
  return (failOn ?? expected ?? predicate ?? harm) !== undefined;
}

/** Returns the worst finding of a trial that a target names. */
export function findTarget(target: ShrinkTarget, result: TrialResult): TrialFinding | undefined {
  const { check, clause, failOn, expected, predicate, harm, moreThan = 0 } = target;
  const named = [...result.violations, ...result.outside]
    .map(ofCheck)
    .find((finding) => finding.check === check && (finding.waived?.clause ?? null) === clause);
  if (!needsWholeTrial(target)) return named;
  if (harm === undefined) {
    const required = { failOn: failOn === undefined ? [] : [failOn], expected };
    const findings = findingsOf(result, {
      ...required,
      property: predicateFailure(predicate, result),
    });
    return findings.find(
      (finding) =>
        failsRun(finding) &&
        finding.kind !== "violation" &&
        (finding.condition ?? failOn) === failOn,
    );
  }
  const all = harmFindings(harm, result);
  if (moreThan === Infinity) return all.find(({ stuck }) => stuck !== undefined);
  if (HARMS[harm].observe(result, moreThan) === null || (clause !== null && named === undefined))
    return undefined;
  const isNamed = ({ waived, stuck }: TrialFinding): boolean =>
    stuck === undefined && (clause === null || waived?.clause === clause);
  return all.find(isNamed) ?? all[0];
}

/** What every smaller trial must have. */
export type Kept = Sought & Pick<TrialResult, "verdict">;

/** Returns undefined if the trial does not have the target. */
export function soughtByTarget(target: ShrinkTarget, result: TrialResult): Kept | undefined {
  const { moreThan, expected } = target;
  const finding = findTarget(target, result);
  if (finding === undefined) return undefined;
  const kept = {
    ...soughtOf(finding, result, { expected }),
    mayMove: true,
    verdict: result.verdict,
  };
  if (moreThan === undefined) return kept;
  if (kept.kind === "outage") return { ...kept, atLeast: moreThan + 1 };
  return "moreThan" in kept ? { ...kept, moreThan } : kept;
}
