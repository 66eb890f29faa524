/** Chooses the waived finding that decides a trial's status. */
import { hasHarm, isCheck } from "../../checks/catalogue.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import { ORDER } from "../../checks/waivers/groups-of-checks.ts";
import { waiversOf } from "../../checks/waivers/table.ts";
import { causeOf, isLoss, lossesOf } from "../judge/losses.ts";
import { isGap } from "../judge/status-rules.ts";
import type { OutsideFinding, TrialResult } from "../result.ts";
import { explainsDamage } from "./damage-links.ts";

type Reported = Pick<
  TrialResult,
  "violations" | "outside" | "outcome" | "lostRecords" | "damagedRecords"
>;

/** Returns the waived finding that decides the status: known bugs first, and among those, losses. */
export function mainWaivedFinding(result: Reported): OutsideFinding | undefined {
  const { outside, outcome } = result;
  const bugs = outside.filter(({ bug }) => bug !== undefined);
  const hasMissing = outcome.lost + outcome.skipped > 0;
  const isUnreadable = (finding: OutsideFinding): boolean =>
    outcome.unreadable > 0 && blocksReads(finding);
  // The acknowledged copy of a duplicate can be out of order, although its first copy is not.
  const hasOnlyDuplicates = outcome.duplicated > 0 && outcome.outOfOrder === 0;
  const isFelt = (finding: OutsideFinding): boolean =>
    (hasMissing || !isGap(finding) || isUnreadable(finding)) &&
    !(hasOnlyDuplicates && ORDER.some((check) => check === finding.check));
  const candidates = bugs.length > 0 ? bugs : outside.filter(isFelt);
  if (candidates.length <= 1) return candidates[0];
  const culprits = lossesOf(result).map(({ cause }) => cause);
  const loss = candidates.find(
    (finding) => isLoss(finding) && culprits.includes(causeOf(finding).cause),
  );
  return (
    loss ??
    candidates.find(isMisconfigured) ??
    candidates.find(isStall) ??
    candidates.find(isUnreadable) ??
    candidates.find(explainsDamage(result)) ??
    candidates[0]
  );
}

/** Returns the finding of a check that decides the status, if there is one. */
export function mainFinding(result: Reported): PublicFinding | undefined {
  return result.violations[0] ?? mainWaivedFinding(result);
}

export function isMisconfigured({ waiver }: OutsideFinding): boolean {
  return waiver === "misconfigured";
}

/** True if the cause keeps consumers from reading records. Compaction and retention only remove them. */
function blocksReads({ check, waiver }: OutsideFinding): boolean {
  const waives = waiversOf(waiver)[0]?.waives ?? [];
  return (
    isCheck(check, "unseen") && (waives.includes("Convergence") || !waives.includes("lost-write"))
  );
}

export const isStall = hasHarm("stall");
