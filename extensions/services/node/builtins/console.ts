/** An application's `console`, whose output is recorded with the virtual time. */
import { format, inspect } from "node:util";
import type { OwnProcess } from "./process.ts";

export function consoleOf(
  { stdout, stderr }: Pick<OwnProcess, "stdout" | "stderr">,
  /** In milliseconds. */
  now: () => number,
  asserted: (observed: string) => void,
): object {
  let indent = "";
  const counts = new Map<string, number>();
  const timers = new Map<string, number>();
  const into =
    (output: OwnProcess["stdout"]) =>
    (...args: unknown[]): void => {
      const lines = format(...args).split("\n");
      output.write(`${lines.map((line) => indent + line).join("\n")}\n`);
    };
  const log = into(stdout);
  const error = into(stderr);
  const elapsed = (label: string, args: readonly unknown[]) =>
    log(`${label}: ${(now() - (timers.get(label) ?? now())).toFixed(3)}ms`, ...args);
  return {
    log,
    info: log,
    debug: log,
    error,
    warn: error,
    trace: (...args: unknown[]) => error("Trace:", ...args),
    dir: (value: unknown, options: object = {}) => log(inspect(value, options)),
    dirxml: log,
    clear: () => undefined,
    table: (rows: unknown) => log(rows),
    assert(holds: unknown, ...args: unknown[]) {
      if (holds) return;
      const text = args.length === 0 ? "" : `: ${format(...args)}`;
      error(`Assertion failed${text}`);
      asserted(`Assertion failed${text}`);
    },
    count(label = "default") {
      counts.set(label, (counts.get(label) ?? 0) + 1);
      log(`${label}: ${counts.get(label)}`);
    },
    countReset: (label = "default") => counts.delete(label),
    group(...args: unknown[]) {
      if (args.length > 0) log(...args);
      indent += "  ";
    },
    groupEnd() {
      indent = indent.slice(2);
    },
    time: (label = "default") => timers.set(label, now()),
    timeLog: (label = "default", ...args: unknown[]) => elapsed(label, args),
    timeEnd(label = "default") {
      elapsed(label, []);
      timers.delete(label);
    },
  };
}
