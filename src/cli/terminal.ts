/** The command's interface to its environment. Tests replace it with a fake one. */
import { leaving } from "../ui/report/terminal/safe-output.ts";
import type { ExitCode } from "./exit-code.ts";

export interface Terminal {
  /** Writes results to stdout. */
  readonly out: (text: string) => void;
  /** Writes raw data, such as record values, without escaping control characters. */
  readonly data?: (text: string) => void;
  /** Writes progress and errors to stderr. With --json, all human-readable text goes here. */
  readonly err: (text: string) => void;
  /** True if stderr is a terminal, where progress is updated in place. */
  readonly terminal: boolean;
  readonly color: boolean;
  /** In a GitHub workflow, the folder that annotation paths are relative to. */
  readonly github?: string;
  readonly cwd: string;
  /** The worker threads of an exhaustive search. By default, the cores and the memory decide. */
  readonly searchThreads?: number | undefined;
  /**
   * Calls back at each Ctrl-C and SIGTERM, until the returned function is called. A listener cannot run
   * during a trial in this thread, so do not listen while a long one runs.
   */
  readonly onInterrupt: (listener: () => void) => () => void;
  /** Monotonic milliseconds. */
  readonly now: () => number;
  /** Called when a large trial of the model has been prepared. It may throw `StartOver`. */
  readonly beforeLargeTrial?: () => void;
}

/** Abandons a command that has done nothing yet. `run` runs it again elsewhere. */
export class StartOver extends Error {
  readonly run: () => Promise<ExitCode>;

  constructor(run: () => Promise<ExitCode>) {
    super("the command starts over");
    this.run = run;
  }
}

export function processTerminal(): Terminal {
  const { env, stdout, stderr } = process;
  const plain = env["NO_COLOR"] || env["TERM"] === "dumb" || process.argv.includes("--no-color");
  const isGitHub = env["GITHUB_ACTIONS"] === "true";
  const forced = env["FORCE_COLOR"] !== undefined && env["FORCE_COLOR"] !== "0";
  return {
    out: (text) => stdout.write(leaving(text, isGitHub)),
    err: (text) => stderr.write(leaving(text, isGitHub)),
    data: (text) => stdout.write(text),
    terminal: stderr.isTTY === true,
    color: forced || (!plain && stdout.isTTY === true),
    ...(isGitHub ? { github: env["GITHUB_WORKSPACE"] ?? "." } : {}),
    cwd: process.cwd(),
    // Containers and services are stopped with SIGTERM.
    onInterrupt: (listener) => {
      const signals = ["SIGINT", "SIGTERM"];
      for (const signal of signals) process.on(signal, listener);
      return () => {
        for (const signal of signals) process.off(signal, listener);
      };
    },
    // Avoid performance.now(), which would load an extra module.
    now: () => Number(process.hrtime.bigint()) / 1e6,
  };
}
