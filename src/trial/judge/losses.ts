/** The released views of a trial's harmed records: losses and other damage, by cause. */

import { hasHarm } from "../../checks/catalogue.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import { waiversOf } from "../../checks/waivers/table.ts";
import type { Outside } from "../../checks/waivers/waivers.ts";
import { groupBy } from "../../util/group-by.ts";
import { HARM_NAMES, HARM_OF_FIGURE, type HarmedRecord } from "../outcome/harm-names.ts";
import type {
  DamagedRecords,
  HarmCause,
  HarmedRecords,
  Loss,
  LostRecords,
} from "./lost-records.ts";

/** True if the finding reports missing records. */
export const isLoss = hasHarm("loss");

export type { Loss, LostRecords };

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

export function lostRecordsOf(harmed: readonly HarmedRecords[]): LostRecords[] {
  return harmed.map(({ cause, partition, records, offsets, acknowledged }) => ({
    ...releasedCause(cause),
    partition,
    records,
    offsets,
    acknowledged,
  }));
}

/** Adds up the partitions of each cause. */
export function lossesOf({ lostRecords = [] }: { readonly lostRecords?: readonly Loss[] }): Loss[] {
  return [...groupBy(lostRecords, ({ cause }) => cause).values()].map((parts) => {
    const [{ cause, status, reason }] = parts;
    return { cause, status, reason, records: parts.reduce((sum, part) => sum + part.records, 0) };
  });
}

/** Takes skipped and duplicated records, and adds up those that a waiver explains. */
export function damagedRecordsOf(harmed: readonly HarmedRecords[]): DamagedRecords[] {
  const waived = harmed.filter(
    ({ cause }) => cause?.status === "known-bug" || waiversOf(cause?.name ?? "").length > 0,
  );
  return (["skipped", "duplicated"] as const).flatMap((damage) => {
    const lostRecords = lostRecordsOf(waived.filter(({ figure }) => figure === damage));
    return lossesOf({ lostRecords }).map(({ records, ...cause }) => ({
      ...cause,
      damage,
      records,
    }));
  });
}

export function firstHarmed(harmed: readonly HarmedRecords[]): HarmedRecord[] {
  const hasLoss = harmed.some(({ figure }) => figure === "lost");
  const inOrder = harmed
    .filter(({ figure }) => figure !== "unreadable" || !hasLoss)
    .sort((a, b) => a.first.at - b.first.at);
  return HARM_NAMES.flatMap((harm) => {
    const found = inOrder.find(({ figure }) => HARM_OF_FIGURE[figure] === harm);
    return found === undefined ? [] : { harm, ...found.first };
  });
}
