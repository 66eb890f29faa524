/** Stands between a stored file and the code that it names. A command has one gate, which `--no-code` closes. */
import type { TrialExtension } from "../../trial/options.ts";
import type { Extension } from "../extension.ts";
import { describeCode, type NamedCode, onOneLine } from "./named-code.ts";

/** Says which part of an answer is missing, and why. */
export function whyMissing(missing: string, code: readonly NamedCode[]): string {
  return `${missing}, because --no-code rules out ${code.map(describeCode).join(", ")}`;
}

/** Thrown if an answer needs code, and the gate is closed. The result is inconclusive. */
export class CodeWithheld extends Error {
  readonly origin: string;
  readonly code: readonly NamedCode[];
  /** What the file says by itself. None of it has been checked. */
  readonly recorded: readonly string[];

  constructor(origin: string, code: readonly NamedCode[], missing: string, recorded: string[]) {
    super(whyMissing(missing, code));
    this.origin = origin;
    this.code = code;
    this.recorded = recorded;
  }
}

export class CodeGate {
  readonly extensions: readonly Extension[];
  /** Writes to standard error. */
  readonly warn: (text: string) => void;
  isClosed = false;
  /** True once a part of the answer is missing. The command must not pass then. */
  hasWithheld = false;
  /** Code that several files share is named once. */
  readonly #said = new Set<string>();

  constructor(extensions: readonly Extension[], warn: (text: string) => void) {
    this.extensions = extensions;
    this.warn = warn;
  }

  /**
   * Every kind of code that a stored file names must pass here before it is loaded, built or started.
   * Returns true after naming the code, or false after saying that it does not run.
   *
   * @param origin The stored file.
   * @param missing What the answer lacks without the code, such as `the trial was not run`.
   */
  admits(origin: string, code: readonly NamedCode[], missing: string): boolean {
    if (code.length === 0) return true;
    const file = onOneLine(origin);
    if (this.isClosed) {
      this.hasWithheld = true;
      this.#sayOnce("warning: ", `${file}: ${whyMissing(missing, code)}`);
      return false;
    }
    for (const part of code) this.#sayOnce(`note: ${file} runs `, describeCode(part));
    return true;
  }

  /** Like `admits`, for code without which the command cannot go on. Throws CodeWithheld, which the caller reports. */
  require(
    origin: string,
    code: readonly NamedCode[],
    missing: string,
    recorded: string[] = [],
  ): void {
    if (this.isClosed && code.length > 0) {
      this.hasWithheld = true;
      throw new CodeWithheld(origin, code, missing, recorded);
    }
    this.admits(origin, code, missing);
  }

  #sayOnce(start: string, text: string): void {
    if (!this.#said.has(text)) this.warn(`${start}${text}\n`);
    this.#said.add(text);
  }
}

/** Makes a trial that lacks some of its checks inconclusive, unless another check fails. */
export function withheldChecks(doubt: string): TrialExtension {
  const participant = { contribution: () => ({ doubt }) };
  return { planTrial: () => ({ join: () => ({ participants: () => [participant] }) }) };
}
