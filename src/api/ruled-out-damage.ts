/** Relates a check to the damage to records that it rules out. */
import { checksOf } from "../checks/catalogue.ts";
import type { TrialResult } from "../trial/result.ts";

/** Worst first. A record that could not be read back is not known to be lost. */
export const DAMAGE = { loss: "lost", reorder: "outOfOrder", duplicate: "duplicated" } as const;

export type Damage = keyof typeof DAMAGE;

/** The list is empty if the check is about something else. */
export function ruledOutBy(check: string): Damage[] {
  if (["OffsetImmutability", ...checksOf("loss")].includes(check)) return ["loss"];
  // A second copy can follow a later record, although the first copies are in order.
  if (["OrderPerKey", "nonmonotonic-send"].includes(check)) return ["reorder", "duplicate"];
  return ["duplicate", "SequenceContinuity"].includes(check) ? ["duplicate"] : [];
}

/** Returns the worst damage that the check rules out and the trial has. */
export function damageOf(check: string, { outcome }: TrialResult): Damage | undefined {
  return ruledOutBy(check).find((damage) => outcome[DAMAGE[damage]] > 0);
}
