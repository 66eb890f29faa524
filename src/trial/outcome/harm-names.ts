/** The names of the harms, and where one began. Results need these without the rules in harms.ts. */
import type { PublicFinding } from "../../checks/finding.ts";

/** Worst first. */
export const HARM_NAMES = [
  "loss",
  "duplicate",
  "reorder",
  "skip",
  "reprocessed",
  "failed-send",
  "outage",
  "lag",
] as const;

/** A kind of harm to clients or their records. */
export type HarmName = (typeof HARM_NAMES)[number];

/** The figures of an outcome that count harmed records, worst first. */
export const HARM_OF_FIGURE = {
  lost: "loss",
  unreadable: "loss",
  duplicated: "duplicate",
  outOfOrder: "reorder",
  skipped: "skip",
  reprocessed: "reprocessed",
  refused: "failed-send",
  indeterminate: "failed-send",
  unsent: "failed-send",
} as const;

/** The name of a figure of an outcome that counts harmed records, such as `lost`. */
export type RecordFigure = keyof typeof HARM_OF_FIGURE;
export const RECORD_FIGURES = Object.keys(HARM_OF_FIGURE) as RecordFigure[];

/** Returns the figures that count a harm, worst first. */
export function figuresOf(harm: HarmName): RecordFigure[] {
  return RECORD_FIGURES.filter((figure) => HARM_OF_FIGURE[figure] === harm);
}

/** Returns the worst figure of a harm to records. One that could not be read back is not known to be lost. */
export function mainFigureOf(harm: HarmName): RecordFigure {
  return figuresOf(harm)[0] as RecordFigure;
}

/** A record that came to harm. `at` is when its send ended, or when it was reprocessed. */
export interface HarmedRecord
  extends Pick<PublicFinding, "at" | "topic" | "partition" | "offset" | "record" | "life"> {
  /** The producer that sent it, or the consumer or group that reprocessed it. */
  readonly client?: string;
}
