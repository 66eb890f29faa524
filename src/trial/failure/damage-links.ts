/** Links waived findings to damage other than losses. Occurring in the same trial is no link. */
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

/** A finding explains damage if its check reports that kind, or its waiver reached a damaged record. */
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
