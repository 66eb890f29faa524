/** One line of progress on stderr: in place on a terminal, and otherwise a new line every ten seconds. */
import { ESCAPE } from "../ui/report/terminal/safe-output.ts";
import { screenWidth } from "../ui/report/terminal/text.ts";
import type { Io } from "./io.ts";

const SILENT_MS = 1000;
export const REDRAW_MS = 200;
const PLAIN_LINE_MS = 10_000;

const BAR_WIDTH = 20;

/** `done` runs from 0 to 1. */
export function progressBar(done: number): string {
  return `[${"#".repeat(Math.floor(done * BAR_WIDTH)).padEnd(BAR_WIDTH, "-")}]`;
}

/** For steps that each keep their line on a terminal. Elsewhere, it skips those that come too soon. */
export function progressLog(io: Pick<Io, "terminal" | "err" | "now">): (text: string) => void {
  let shownAt = -Infinity;
  return (text) => {
    if (!io.terminal && io.now() - shownAt < PLAIN_LINE_MS) return;
    shownAt = io.now();
    io.err(`${text}\n`);
  };
}

export class ProgressLine {
  readonly #io: Io;
  readonly #from: number;
  #shownAt: number;
  #isDrawn = false;

  constructor(io: Io) {
    this.#io = io;
    this.#from = io.now();
    // Progress first appears after one second on a terminal, and after ten seconds elsewhere.
    this.#shownAt = io.terminal ? this.#from + SILENT_MS - REDRAW_MS : this.#from;
  }

  /** Calls `format` with the elapsed milliseconds if it is time for a new line. */
  show(format: (elapsedMs: number) => string): void {
    const { terminal, err, now } = this.#io;
    const at = now();
    if (at - this.#shownAt < (terminal ? REDRAW_MS : PLAIN_LINE_MS)) return;
    this.#shownAt = at;
    const text = format(at - this.#from);
    err(terminal ? `${ESCAPE}[G${ESCAPE}[K${text.slice(0, screenWidth() - 2)}` : `${text}\n`);
    this.#isDrawn = terminal;
  }

  clear(): void {
    if (this.#isDrawn) this.#io.err(`${ESCAPE}[G${ESCAPE}[K`);
    this.#isDrawn = false;
  }
}
