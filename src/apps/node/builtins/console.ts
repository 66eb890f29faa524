/** The `console` of an application: each call is a line, or some, at its virtual time. */
import { format, inspect } from "node:util";
import type { OwnProcess } from "./process.ts";

export function consoleOf(
  { stdout, stderr }: Pick<OwnProcess, "stdout" | "stderr">,
  /** Milliseconds. */
  now: () => number,
  asserted: (observed: string) => void,
): object {
  let indent = "";
  const counts = new Map<string, number>();
  const timers = new Map<string, number>();
  const into =
    (output: OwnProcess["stdout"]) =>
    (...words: unknown[]): void => {
      const lines = format(...words).split("\n");
      output.write(`${lines.map((line) => indent + line).join("\n")}\n`);
    };
  const log = into(stdout);
  const error = into(stderr);
  const elapsed = (label: string, words: readonly unknown[]) =>
    log(`${label}: ${(now() - (timers.get(label) ?? now())).toFixed(3)}ms`, ...words);
  return {
    log,
    info: log,
    debug: log,
    error,
    warn: error,
    trace: (...words: unknown[]) => error("Trace:", ...words),
    dir: (value: unknown, options: object = {}) => log(inspect(value, options)),
    dirxml: log,
    clear: () => undefined,
    table: (rows: unknown) => log(rows),
    assert(holds: unknown, ...words: unknown[]) {
      if (holds) return;
      const text = words.length === 0 ? "" : `: ${format(...words)}`;
      error(`Assertion failed${text}`);
      asserted(`Assertion failed${text}`);
    },
    count(label = "default") {
      counts.set(label, (counts.get(label) ?? 0) + 1);
      log(`${label}: ${counts.get(label)}`);
    },
    countReset: (label = "default") => counts.delete(label),
    group(...words: unknown[]) {
      if (words.length > 0) log(...words);
      indent += "  ";
    },
    groupEnd() {
      indent = indent.slice(2);
    },
    time: (label = "default") => timers.set(label, now()),
    timeLog: (label = "default", ...words: unknown[]) => elapsed(label, words),
    timeEnd(label = "default") {
      elapsed(label, []);
      timers.delete(label);
    },
  };
}
