/** Sums a trial's harmed records by cause. */

import { hasHarm } from "../../checks/catalogue.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import { waiversOf } from "../../checks/waivers/table.ts";
import type { Outside } from "../../checks/waivers/waivers.ts";
import { groupBy } from "../../util/group-by.ts";
import type { RecordFigure } from "../outcome/harm-names.ts";
import type { TrialResult } from "../result.ts";
import { sumAmounts } from "../volume.ts";
import type { HarmCause, HarmedRecords, Loss } from "./lost-records.ts";

/** True if the finding reports missing records. */
export const isLoss = hasHarm("loss");

export type { Loss };

export function causeOf(finding: PublicFinding | Outside): HarmCause {
  if (!("waiver" in finding))
    return { name: finding.check, status: "violated", reason: "a guarantee was violated" };
  const { bug, waiver, clause, reason } = finding;
  return bug === undefined
    ? { name: waiver || clause, status: "expected", reason }
    : { name: bug.name, status: "known-bug", reason };
}

export function releasedCause(cause: HarmCause | null): Omit<Loss, "records"> {
  if (cause === null)
    return { cause: "unexplained", status: "inconclusive", reason: "no check explains this loss" };
  return { cause: cause.name, status: cause.status, reason: cause.reason };
}

type Harmed = Pick<TrialResult, "outcome" | "harmedRecords">;

/** Returns the parts of one figure. It looks for no causes if the figure is 0, because that takes time. */
export function harmedBy(result: Harmed, figure: RecordFigure): HarmedRecords[] {
  if (result.outcome[figure] === 0) return [];
  return result.harmedRecords.filter((part) => part.figure === figure);
}

/** Returns one figure by cause, over all partitions. */
export function lossesOf(result: Harmed, figure: RecordFigure = "lost"): Loss[] {
  return sumByCause(
    harmedBy(result, figure).map(({ cause, records, volume }) => ({
      ...releasedCause(cause),
      records,
      volume,
    })),
  );
}

export function sumByCause(shares: readonly Loss[]): Loss[] {
  return [...groupBy(shares, ({ cause }) => cause).values()].map((parts) => {
    const [{ cause, status, reason }] = parts;
    return { cause, status, reason, ...sumAmounts(parts) };
  });
}

/** True if the cause is a waiver or a known bug. */
export function isWaived({ cause, status }: Loss): boolean {
  return status === "known-bug" || waiversOf(cause).length > 0;
}
