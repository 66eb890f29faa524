/** Decides whether a waived finding is known to explain a trial's damage. Occurring in the same trial is no evidence. */
import type { CheckName } from "../../checks/catalogue.ts";
import {
  GONE,
  MISSED,
  ORDER,
  REPEATS,
  SKIPS,
  STALLED,
} from "../../checks/waivers/groups-of-checks.ts";
import { causeOf } from "../judge/losses.ts";
import type { OutsideFinding, TrialResult } from "../result.ts";

/** Returns a test for the findings that report damage other than a loss, or whose waiver reached such a record. */
export function explainsDamage({
  outcome,
  damagedRecords = [],
}: Pick<TrialResult, "outcome" | "damagedRecords">): (finding: OutsideFinding) => boolean {
  const { unreadable, stuck = [], silent = [] } = outcome;
  const reporters: readonly (readonly [amount: number, checks: readonly CheckName[]])[] = [
    [unreadable + stuck.length + silent.length, STALLED],
    [outcome.skipped, [...SKIPS, ...GONE]],
    [outcome.duplicated, ["duplicate"]],
    [outcome.outOfOrder, ORDER],
    [outcome.reprocessed, REPEATS],
  ];
  const checks = new Set<string>([
    ...MISSED,
    ...reporters.flatMap(([amount, own]) => (amount > 0 ? own : [])),
  ]);
  return (finding) =>
    checks.has(finding.check) ||
    damagedRecords.some(({ cause }) => cause === causeOf(finding).cause);
}
