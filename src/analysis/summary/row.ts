/** One labeled row of a summary. */
import type { NarratedEvent } from "../../trial/events.ts";

export interface Table {
  /** Each column's heading, and the side to which its cells are aligned. */
  readonly columns: readonly (readonly [heading: string, side: "left" | "right"])[];
  /** A cell with several lines has `\n` between them. */
  readonly cells: readonly (readonly string[])[];
}

export interface SummaryRow {
  readonly label: string;
  /** One or more paragraphs, not yet wrapped. */
  readonly lines: readonly string[];
  /** A shorter form for a screen that is full. It is empty if the row only repeats the story. */
  readonly brief?: readonly string[];
  /** True if the row is about no harm or cause, so that the report of a shrunk trial leaves it out. */
  readonly isContext?: boolean;
  /** Set if screens and pages treat the row in a way of its own. */
  readonly role?:
    | "story"
    | "outage"
    | "actions"
    | "warning"
    | "requirement"
    | "property"
    | "link"
    | "table";
  /** For a story, the events from which it selects. */
  readonly narrative?: readonly NarratedEvent[];
  /** For a table, the cells that its lines lay out. */
  readonly table?: Table;
}

export function warningRow(lines: readonly string[]): SummaryRow {
  return { label: "Warning", role: "warning", lines };
}

export function inBriefForm(row: SummaryRow): SummaryRow {
  return { ...row, lines: row.brief ?? row.lines };
}
