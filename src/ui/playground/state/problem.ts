/** Whatever the page cannot do, as data, so that each language can word it. */
import type { Failure } from "../engine/tape.ts";

export interface Problem {
  /** The key under `problems` in the text files. */
  readonly kind:
    | "link"
    | "line"
    | "command"
    | "invalidValue"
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
  /** A setting, and the values that it allows. */
  readonly name?: string;
  readonly allowed?: string;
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

/** How a client rejects the value of a setting that has a few choices. */
const INVALID_VALUE = /([\w.]+) must be ([\w, -]+) or (\S+), not "(.*)"/;

/** `command` is the action that failed, if it was one. */
export function problemOf({ message, unknown }: Failure, command: string | undefined): Problem {
  if (command === undefined) return { kind: "stopped", message };
  const [, name, choices = "", last, given = ""] = INVALID_VALUE.exec(message) ?? [];
  if (name !== undefined)
    return { kind: "invalidValue", command, name, allowed: `${choices}, ${last}`, value: given };
  if (unknown === null) return { kind: "command", command, message };
  const { word: value, near } = unknown;
  if (near === null) return { kind: "unknownWord", command, message, value };
  return { kind: "misspelled", command, message, value, near };
}
