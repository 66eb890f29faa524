/** Relates a check to the damage to records that it rules out. */
import { checksOf } from "../checks/catalogue.ts";
import { mainFigureOf } from "../trial/outcome/harm-names.ts";
import type { TrialResult } from "../trial/result.ts";

/** Worst first. */
export const DAMAGE = ["loss", "reorder", "duplicate"] as const;

export type Damage = (typeof DAMAGE)[number];

/** The list is empty if the check is about something else. */
export function ruledOutBy(check: string): Damage[] {
  if (["OffsetImmutability", ...checksOf("loss")].includes(check)) return ["loss"];
  // A second copy can follow a later record, although the first copies are in order.
  if (["OrderPerKey", "nonmonotonic-send"].includes(check)) return ["reorder", "duplicate"];
  return ["duplicate", "SequenceContinuity"].includes(check) ? ["duplicate"] : [];
}

/** Returns the worst damage that the check rules out and the trial has. */
export function damageOf(check: string, { outcome }: TrialResult): Damage | undefined {
  return ruledOutBy(check).find((damage) => outcome[mainFigureOf(damage)] > 0);
}
