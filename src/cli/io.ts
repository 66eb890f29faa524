/** What the command line needs of its surroundings, so that tests can stand in for a terminal. */
import { leaving } from "../ui/report/terminal/own-text.ts";

export interface Io {
  /** Results: what another program may read. */
  readonly out: (text: string) => void;
  /** Data as they are, such as the values of records: nothing is made visible in them. */
  readonly data?: (text: string) => void;
  /** Progress, errors, and with --json all text for people. */
  readonly err: (text: string) => void;
  /** Whether stderr is a terminal: progress is drawn in place. */
  readonly terminal: boolean;
  readonly colour: boolean;
  /** Of a GitHub workflow, which shows annotations: the folder that their paths begin at. */
  readonly github?: string;
  readonly cwd: string;
  /** Calls back at each Ctrl-C until the returned function is called. */
  readonly onInterrupt: (listener: () => void) => () => void;
  /** Monotonic milliseconds. */
  readonly now: () => number;
}

export function processIo(): Io {
  const { env, stdout, stderr } = process;
  const plain = env["NO_COLOR"] || env["TERM"] === "dumb" || process.argv.includes("--no-color");
  const isGitHub = env["GITHUB_ACTIONS"] === "true";
  const forced = env["FORCE_COLOR"] !== undefined && env["FORCE_COLOR"] !== "0";
  return {
    out: (text) => stdout.write(leaving(text, isGitHub)),
    err: (text) => stderr.write(leaving(text, isGitHub)),
    data: (text) => stdout.write(text),
    terminal: stderr.isTTY === true,
    colour: forced || (!plain && stdout.isTTY === true),
    ...(isGitHub ? { github: env["GITHUB_WORKSPACE"] ?? "." } : {}),
    cwd: process.cwd(),
    onInterrupt: (listener) => {
      // The second one is how containers and services are stopped.
      for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, listener);
      return () => {
        for (const signal of ["SIGINT", "SIGTERM"]) process.off(signal, listener);
      };
    },
    // Not performance.now(): reaching for it loads a module that nothing else needs.
    now: () => Number(process.hrtime.bigint()) / 1e6,
  };
}
