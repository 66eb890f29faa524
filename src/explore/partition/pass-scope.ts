/** Words the one bound and the scope in the headline of a pass. The rows below it have the details. */
import { plural } from "../../util/numbers.ts";
import { listPhrase } from "../engine/answer-text.ts";
import { OUTAGES } from "./harms/outage-harms.ts";
import type { Answer } from "./partition-answer.ts";
import { splitOf } from "./placements.ts";
import { boundPhrase, decidingRows, exhaustedIn, premiseNotes } from "./premise-text.ts";
import { mostReassignments } from "./rules/reassignments.ts";

const DAMAGE_NOUNS = { "power-off": "power losses", "wipe-disk": "lost disks" } as const;

/** The number of faults up to which the pass holds in every order, including those with timeouts. */
export function lowestBound(answer: Answer): number {
  const { timeouts, faultsWithRebalances } = answer;
  const rows = [...decidingRows(answer), ...(timeouts.decides ? [timeouts] : [])];
  return Math.min(exhaustedIn(rows), faultsWithRebalances ?? Infinity);
}

/** Such as "up to 2 faults that spare the disks". A plural `noun` takes the place of the bound. */
export function faultScope(answer: Answer, noun?: string): string {
  const { premise, harms } = answer;
  const faults = lowestBound(answer);
  const damages = decidingRows(answer).flatMap(({ damage }) =>
    damage === "none" ? [] : DAMAGE_NOUNS[damage],
  );
  const needsQuorum = premise.added.includes("rack") || harms.includes(OUTAGES.writes.name);
  const spared = [
    ...(damages.length === 0 && premise.only === null ? ["the disks"] : []),
    ...(needsQuorum ? ["the quorum"] : []),
  ];
  // No row has both kinds of damage.
  const included = damages.length > 1 ? `either ${damages.join(" or ")}` : damages[0];
  const isIncluded = included !== undefined && (premise.only === null || damages.length > 1);
  const notes = [...(isIncluded ? [`including ${included}`] : []), ...premiseNotes(premise)];
  const reassignments = mostReassignments(premise);
  return [
    noun ?? boundPhrase(faults),
    ...(spared.length > 0
      ? [`that spare${faults === 1 && !noun ? "s" : ""} ${listPhrase(spared)}`]
      : []),
    ...(reassignments > 0 ? [`and ${plural(reassignments, "reassignment")}`] : []),
    ...(notes.length > 0 ? [`(${notes.join("; ")})`] : []),
  ].join(" ");
}

/** Such as "in one partition with 3 records". */
export function partitionScope({ records, racks, premise, harms }: Answer): string {
  const readsRacks = premise.added.includes("rack") || harms.includes("property");
  const split =
    readsRacks && new Set(racks).size > 1 ? `, split ${splitOf(racks)} over the racks` : "";
  return `in one partition with ${plural(records, "record")}${split}`;
}
