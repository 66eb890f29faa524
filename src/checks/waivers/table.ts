/**
 * The table of waivers: the causes that exempt a finding, and how far each one reaches.
 *
 * A finding that no open waiver covers is a violation. `trial list clauses` prints this table.
 *
 * The rows for lost records are organized by the history of the ISR, not by what destroyed each copy. A
 * replica that loses a record must fetch it again before it counts as in sync, and Kafka guarantees the
 * record for as long as another member of the ISR has it.
 */
import { isBugName } from "../bugs/catalog.ts";
import { CAUSES } from "../causes/index.ts";
import { bugsOf, type Description } from "./description.ts";

/**
 * - `by-design`: Kafka documents the limit, or the hardware broke an assumption that Kafka documents.
 * - `known-bug`: Kafka breaks its own guarantee.
 */
export type WaiverKind = "by-design" | "known-bug";

export type WaiverId = (typeof CAUSES)[number]["name"];

export interface WaiverRow extends Description {
  readonly kind: WaiverKind;
  /** The names of the bugs that can open the waiver. The first is the default. */
  readonly bugs?: readonly string[];
}

export function rowOf(cause: Description): WaiverRow {
  if (cause.bug === undefined) return { ...cause, kind: "by-design" };
  return { ...cause, kind: "known-bug", bugs: bugsOf(cause).map(([name]) => name) };
}

export const WAIVERS = Object.fromEntries(CAUSES.map((cause) => [cause.name, rowOf(cause)])) as {
  readonly [Id in WaiverId]: WaiverRow;
};

/** The rows that match a waiver such as `unclean-election`, a known bug, or a clause such as `C-8`. */
export function waiversOf(code: string): readonly ({ readonly id: WaiverId } & WaiverRow)[] {
  const rows = Object.entries(WAIVERS) as [WaiverId, WaiverRow][];
  return rows
    .filter(
      ([id, { clause, bugs }]) =>
        id === code || clause.toLowerCase() === code.toLowerCase() || bugs?.includes(code),
    )
    .map(([id, row]) => ({ id, ...row }))
    .sort((a, b) => Number(b.id === code) - Number(a.id === code));
}

/** True if a waived finding matches a waiver, a known bug or a clause. */
export function isUnder(
  finding: {
    readonly clause: string;
    readonly waiver: string;
    readonly bug?: { readonly name: string };
  },
  code: string,
): boolean {
  if (finding.clause === code) return true;
  // Earlier releases stored some bugs under a waiver that has the name of another bug.
  const isOtherBug = finding.bug !== undefined && isBugName(code) && finding.bug.name !== code;
  if (!isOtherBug && finding.waiver === code) return true;
  // A failure file stores only the waiver.
  const bugs = finding.bug === undefined ? waiversOf(finding.waiver)[0]?.bugs : [finding.bug.name];
  return bugs?.includes(code) ?? false;
}
