/** Terminal text helpers: wrapping, number formats and optional colors. */
import { createColors } from "picocolors";
import type { Micros } from "../../../sim/index.ts";
import { grouped } from "../../../util/numbers.ts";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import { ESCAPE, visible } from "./safe-output.ts";

export { grouped, plural } from "../../../util/numbers.ts";

/** Color functions. They return their input unchanged when color is off. */
export type Paint = ReturnType<typeof createColors>;

export function paint(color: boolean): Paint {
  const colors = createColors(color);
  if (!color) return colors;
  // Picocolors handles nesting by searching for real escape codes, so convert our placeholder back
  // and forth.
  const own = (style: (text: string) => string) => (text: string | number | null | undefined) =>
    style(visible(String(text)).replaceAll(ESCAPE, "\x1b")).replaceAll("\x1b", ESCAPE);
  const entries = Object.entries(colors).map(([name, style]) => {
    return [name, typeof style === "function" ? own(style) : style];
  });
  return Object.fromEntries(entries) as Paint;
}

const WIDEST_COLUMNS = 100;
const NARROWEST_COLUMNS = 60;
let columns = 80;

/** Returns the width at which screens wrap: the terminal's width, up to 100. */
export function screenWidth(): number {
  return columns;
}

/** Sets the width from the terminal. Files and pipes keep the default of 80. */
export function setScreenWidth(terminalColumns: number): void {
  columns = Math.max(NARROWEST_COLUMNS, Math.min(WIDEST_COLUMNS, terminalColumns));
}

/** Wraps text at spaces, indenting every line but the first. */
export function wrap(text: string, width: number, indent: number): string {
  const words = text.split(/[ \n\t]+/).filter((word) => word !== "");
  const lines: string[] = [];
  let line = "";
  for (const word of words) {
    if (line !== "" && line.length + 1 + word.length > width - indent) {
      lines.push(line);
      line = word;
    } else line = line === "" ? word : `${line} ${word}`;
  }
  lines.push(line);
  // A no-break space keeps two words together.
  return lines.map((whole) => whole.replaceAll("\u00a0", " ")).join(`\n${" ".repeat(indent)}`);
}

/** Wraps a line that is too wide for the screen, unless it contains a command to paste. */
export function fitted(line: string): string {
  if (line.length <= screenWidth() || line.includes(`${TRIAL_COMMAND} `)) return line;
  const margin = /^ */.exec(line)?.[0] ?? "";
  return `${margin}${wrap(line, screenWidth(), margin.length + 2)}`;
}

/** Formats a duration as `12.482s`, `3m 12s` or `2h 31m`. */
export function elapsed(duration: Micros): string {
  const seconds = duration / 1_000_000;
  if (seconds < 120) return `${seconds.toFixed(3)}s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)}m ${Math.floor(seconds % 60)}s`;
  return `${grouped(Math.floor(seconds / 3600))}h ${Math.floor((seconds % 3600) / 60)}m`;
}

/** `84 ms`, `1.25 s`. */
export function wall(ms: number): string {
  return ms < 1000 ? `${ms.toFixed(ms < 10 ? 1 : 0)} ms` : `${(ms / 1000).toFixed(2)} s`;
}

/** Abbreviates a count: `845k`, `1.25M`. */
export function compact(count: number): string {
  if (count >= 1_000_000) return `${(count / 1_000_000).toFixed(2)}M`;
  if (count >= 10_000) return `${Math.round(count / 1000)}k`;
  return grouped(count);
}
