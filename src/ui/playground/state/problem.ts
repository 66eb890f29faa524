/** Whatever the page cannot do, as data, so that each language can word it. */
import type { Failure } from "../engine/tape.ts";

export interface Problem {
  /** The key under `problems` in the text files. */
  readonly kind:
    | "link"
    | "line"
    | "command"
    | "unknownWord"
    | "misspelled"
    | "stopped"
    | "replicas"
    | "minIsr"
    | "needsAcks"
    | "needsKRaft"
    | "needsBrokers"
    | "noCounterpart"
    | "changesSetting";
  /** The command, line or part of a link at fault. */
  readonly command?: string;
  readonly value?: string;
  readonly near?: string;
  readonly count?: number;
  /** The core's own message, which only the English page shows. */
  readonly message?: string;
}

export class InputError extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(`${problem.kind}: ${problem.command}`);
    this.problem = problem;
  }
}

/** Returns the problem of an `InputError`, and throws any other error again. */
export function problemIn(error: unknown): Problem {
  if (error instanceof InputError) return error.problem;
  throw error;
}

/** `command` is the action that failed, if it was one. */
export function problemOf({ message, unknown }: Failure, command: string | undefined): Problem {
  if (command === undefined) return { kind: "stopped", message };
  if (unknown === null) return { kind: "command", command, message };
  const { word: value, near } = unknown;
  if (near === null) return { kind: "unknownWord", command, message, value };
  return { kind: "misspelled", command, message, value, near };
}
