/** Decides whether a trial on real Kafka shows the same failure as a trial of the model. */

import { detailOf, type PublicFinding } from "../../../checks/finding.ts";
import { causeName } from "../../../checks/waivers/outside.ts";
import type { OutsideFinding, TrialResult } from "../../../trial/result.ts";

export type Failure = PublicFinding | OutsideFinding;

/**
 * Best first.
 * - `confirmed`: the same check failed for the same cause.
 * - `same-cause`: the same waiver or bug covered a finding of another check.
 * - `other-cause`: the same check failed, but for another cause.
 * - `not-reproduced`: the check was evaluated, and held.
 * - `inconclusive`: the trial did not finish, or real Kafka does not show what the check needs.
 */
export const MATCHES = [
  "confirmed",
  "same-cause",
  "other-cause",
  "not-reproduced",
  "inconclusive",
] as const;

export type Match =
  | { readonly kind: "confirmed" | "same-cause" | "other-cause"; readonly finding: Failure }
  | { readonly kind: "not-reproduced" }
  | { readonly kind: "inconclusive"; readonly why: string };

type Result = Pick<TrialResult, "violations" | "outside" | "verdict" | "why" | "coverage">;

/** The name of the bug or waiver that explains a finding, or null for a violation. */
export function causeOf(finding: Failure): string | null {
  return "waiver" in finding ? causeName(finding) : null;
}

/** Nothing names the cause of a violation, so two are alike if their check failed in the same way. */
function hasSameCause(a: Failure, b: Failure): boolean {
  if (causeOf(a) !== causeOf(b)) return false;
  return causeOf(a) !== null || detailOf(a) === detailOf(b);
}

export function matchOf(wanted: Failure, real: Result): Match {
  const findings = [...real.violations, ...real.outside];
  const ofCheck = findings.filter(({ check }) => check === wanted.check);
  const candidates = [
    { kind: "confirmed", finding: ofCheck.find((one) => hasSameCause(one, wanted)) },
    {
      kind: "same-cause",
      finding: real.outside.find((one) => causeOf(one) === causeOf(wanted)),
    },
    { kind: "other-cause", finding: ofCheck[0] },
  ] as const;
  for (const { kind, finding } of candidates) if (finding !== undefined) return { kind, finding };
  if (real.verdict === "unknown") return { kind: "inconclusive", why: real.why ?? "" };
  const skipped = real.coverage.skipped.find(({ check }) => check === wanted.check);
  if (skipped === undefined) return { kind: "not-reproduced" };
  return { kind: "inconclusive", why: `${wanted.check} was not evaluated: ${skipped.reason}` };
}
