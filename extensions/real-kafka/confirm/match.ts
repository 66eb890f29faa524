/** Decides whether a trial on real Kafka bears out a failure's claim, and whether for the same cause. */

import type { PublicFinding } from "../../../src/checks/finding.ts";
import { causeName } from "../../../src/checks/waivers/outside.ts";
import type { OutsideFinding, TrialResult } from "../../../src/trial/result.ts";
import type { Claim, Undecided } from "./claim.ts";
import type { Subscriptions } from "./subscriptions.ts";

export type Failure = PublicFinding | OutsideFinding;

/**
 * Best first.
 * - `confirmed`: the claim holds on real Kafka, for whatever cause.
 * - `same-cause`: it does not, but the same waiver or bug covered a finding.
 * - `other-cause`: it does not, but the same check failed for another cause.
 * - `not-reproduced`: the trial shows none of these.
 * - `inconclusive`: the trial did not finish, or real Kafka does not show what the claim needs.
 */
export const MATCHES = [
  "confirmed",
  "same-cause",
  "other-cause",
  "not-reproduced",
  "inconclusive",
] as const;

export type Match =
  | {
      readonly kind: "confirmed";
      readonly observed: string;
      /** The finding that is closest to the model's, if a check reports one. */
      readonly finding?: Failure;
      readonly hasSameCause?: boolean;
    }
  | { readonly kind: "same-cause" | "other-cause"; readonly finding: Failure }
  | { readonly kind: "not-reproduced" }
  | ({ readonly kind: "inconclusive"; readonly why: string } & Partial<Undecided>);

/** The name of the bug or waiver that explains a finding, or null for a violation. */
export function causeOf(finding: Failure): string | null {
  return "waiver" in finding ? causeName(finding) : null;
}

/** Nothing names the cause of a violation, so two are alike if their check failed in the same way. */
function hasSameCause(a: Failure, b: Failure): boolean {
  if (causeOf(a) !== causeOf(b)) return false;
  return causeOf(a) !== null || (a.check === b.check && (a.detail ?? "") === (b.detail ?? ""));
}

/** `model` is the finding of a check that explains the claim in the model, if there is one. */
export function matchOf(
  claim: Claim,
  model: Failure | undefined,
  real: TrialResult,
  { missing, unseen }: Partial<Pick<Subscriptions, "missing" | "unseen">> = {},
): Match {
  const findings = [...real.violations, ...real.outside];
  const ofCheck = findings.filter(({ check }) => check === model?.check);
  const alike = model && [...ofCheck, ...findings].find((one) => hasSameCause(one, model));
  const finding = alike ?? ofCheck[0];
  const undecided = claim.undecidedBy?.(real);
  if (undecided !== undefined) return { kind: "inconclusive", ...undecided };
  const observed = claim.observe(real);
  if (missing !== undefined) return { kind: "inconclusive", ...missing, observed };
  if (observed !== undefined) {
    const cause = model && { hasSameCause: alike !== undefined };
    return { kind: "confirmed", observed, ...(finding && { finding }), ...cause };
  }
  const skipped = real.coverage.skipped.find(({ check }) => check === claim.check);
  if (skipped !== undefined && real.verdict !== "unknown")
    return { kind: "inconclusive", why: `${claim.check} was not evaluated: ${skipped.reason}` };
  if (finding !== undefined) return { kind: alike ? "same-cause" : "other-cause", finding };
  if (real.verdict === "unknown") return { kind: "inconclusive", why: real.why ?? "" };
  return unseen ? { kind: "inconclusive", ...unseen } : { kind: "not-reproduced" };
}
