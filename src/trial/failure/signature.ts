/** Decides whether two findings are the same failure. Shrinking must keep the failure. */
import { isCheck, isCustomCheck } from "../../checks/catalogue.ts";
import type { PublicFinding } from "../../checks/finding.ts";

/**
 * Two findings are the same failure if their signatures are equal. A built-in check tests one guarantee, so
 * it is identified by that and by the waiver that covers it.
 */
export function signatureOf(finding: PublicFinding, waiver: string | null): string {
  const hasManyPromises = isCustomCheck(finding) || isCheck(finding.check, "OwedOutcome");
  const detail = hasManyPromises && waiver === null ? (finding.detail ?? "") : "";
  return JSON.stringify([finding.check, waiver, detail]);
}
