/** Where and how a command prints its text. */
import type { Store } from "../campaign/files/store.ts";
import { type Paint, paint } from "../ui/report/terminal/text.ts";
import type { Io } from "./io.ts";

export type Printer = (lines: readonly string[]) => void;

export interface Output {
  readonly io: Io;
  readonly say: Printer;
  readonly colors: Paint;
  readonly verbose: boolean;
}

/** Text goes to stdout, or to stderr if `--json` needs stdout. */
export function printerOf(io: Io, json: boolean): Printer {
  const write = json ? io.err : io.out;
  return (lines) => {
    if (lines.length > 0) write(`${lines.join("\n")}\n`);
  };
}

export function outputOf(
  options: { readonly json?: boolean; readonly verbose?: boolean },
  io: Io,
): Output {
  const { json = false, verbose = false } = options;
  return { io, say: printerOf(io, json), colors: paint(io.color && !json), verbose };
}

/** A result still counts if it could not be saved, so the command goes on. It cannot exit with 0. */
export function warnAboutStore({ problem }: Store, io: Io): void {
  if (problem !== null) io.outputs.fail(`not everything was saved in store/: ${problem}`);
}
