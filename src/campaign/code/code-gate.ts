/** Stands between a stored file and the code that it names. A command has one gate. */
import { resolve } from "node:path";
import type { TrialExtension } from "../../trial/options.ts";
import { getOrCreate } from "../../util/maps.ts";
import { orElse } from "../../util/or-else.ts";
import type { Extension } from "../extension.ts";
import { readText } from "../library.ts";
import { isInProject, isShipped } from "./committed.ts";
import { describeCode, type NamedCode, onOneLine } from "./named-code.ts";
import { isRecordedAsOwn, recordProblem, STATE_VARIABLE } from "./trust-record.ts";

/** Whose code may run: that of trusted files, all with `--run-code`, or none with `--no-code`. */
export type CodePolicy = "trusted" | "all" | "none";

const IS_FOREIGN = "was neither written here nor committed in this form";

/** Thrown if an answer needs code that may not run. The result is inconclusive. */
export class CodeWithheld extends Error {
  readonly origin: string;
  readonly code: readonly NamedCode[];
  /** What the file says by itself. None of it has been checked. */
  readonly recorded: readonly string[];

  constructor(origin: string, code: readonly NamedCode[], why: string, recorded: string[]) {
    super(why);
    this.origin = origin;
    this.code = code;
    this.recorded = recorded;
  }
}

export class CodeGate {
  readonly extensions: readonly Extension[];
  /** Writes to standard error. */
  readonly warn: (text: string) => void;
  policy: CodePolicy = "trusted";
  /** True once a part of the answer is missing. The command must not pass then. */
  hasWithheld = false;
  readonly #cwd: string;
  /** Code that several files share is named once. */
  readonly #said = new Set<string>();
  /** The text of each stored file that the command has read. For a journal, that is its header. */
  readonly #opened = new Map<string, string>();
  readonly #trust = new Map<string, boolean>();
  /** Git's reason for each file about which it gave no answer. */
  readonly #gitErrors = new Map<string, string>();

  constructor(extensions: readonly Extension[], cwd: string, warn: (text: string) => void) {
    this.extensions = extensions;
    this.#cwd = cwd;
    this.warn = warn;
  }

  /** Notes that the command has read a stored file. A file that was not opened is never trusted. */
  open(origin: string, text: string): void {
    this.#opened.set(origin, text);
  }

  /** For a file that has contributed no code, setting or override beyond the command's own. */
  close(origin: string): void {
    this.#opened.delete(origin);
  }

  /** False if what the command writes may be derived from a file that is not trusted. */
  get trustsAll(): boolean {
    return [...this.#opened.keys()].every((origin) => this.#trusts(origin));
  }

  /** Returns the part of the code that must not run. */
  withheldOf(origin: string, code: readonly NamedCode[]): NamedCode[] {
    const copies = code.flatMap(({ isCopy, name }) => (isCopy ? [name] : []));
    for (const copy of copies) {
      const read = (): void => this.open(copy, readText(resolve(this.#cwd, copy), copy, "copy"));
      orElse(read, undefined);
    }
    if (this.policy !== "trusted") return this.policy === "all" ? [] : [...code];
    return code.filter(({ isRelease, isCopy, name, path }) => {
      if (isRelease) return false;
      if (this.#trusts(origin)) return isCopy === true && !this.#trusts(name);
      return path === undefined || !isShipped(resolve(path), this.#noteGitError(name));
    });
  }

  /** Says which part of an answer is missing, and why. */
  whyMissing(origin: string, missing: string, code: readonly NamedCode[]): string {
    const list = code.map(describeCode).join(", ");
    if (this.policy === "none") return `${missing}, because --no-code rules out ${list}`;
    const unanswered = [origin, ...code.map(({ name }) => name)].find((name) =>
      this.#gitErrors.has(name),
    );
    if (unanswered !== undefined) {
      const answer = onOneLine(`${unanswered} is committed: ${this.#gitErrors.get(unanswered)}`);
      return `${missing}, because the file names ${list}, and Git did not say whether ${answer}`;
    }
    if (this.#trusts(origin)) return `${missing}, because ${list} ${IS_FOREIGN}`;
    const problem = recordProblem();
    if (problem !== null)
      return `${missing}, because the file names ${list}, is not committed in this form, and no record of your own files can be kept (${problem}). Set ${STATE_VARIABLE} to a folder that you can write to`;
    return `${missing}, because the file ${IS_FOREIGN}, and names ${list}`;
  }

  /**
   * Every kind of code that a stored file names must pass here before it is loaded, built or started.
   * Returns true after naming the code, or false after saying that it does not run.
   *
   * @param origin The stored file.
   * @param missing What the answer lacks without the code, such as `the trial was not run`.
   */
  admits(origin: string, code: readonly NamedCode[], missing: string): boolean {
    const file = onOneLine(origin);
    const withheld = this.withheldOf(origin, code);
    if (withheld.length > 0) {
      this.hasWithheld = true;
      this.#sayOnce("", `${file}: ${this.whyMissing(origin, missing, withheld)}`);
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
    const withheld = this.withheldOf(origin, code);
    if (withheld.length > 0) {
      this.hasWithheld = true;
      const why = this.whyMissing(origin, missing, withheld);
      throw new CodeWithheld(origin, withheld, why, recorded);
    }
    this.admits(origin, code, missing);
  }

  #trusts(origin: string): boolean {
    const text = this.#opened.get(origin);
    if (text === undefined) return false;
    return getOrCreate(this.#trust, origin, () => {
      const path = resolve(this.#cwd, origin);
      const note = this.#noteGitError(origin);
      return isRecordedAsOwn(text) || isInProject(path, this.#cwd, note) || isShipped(path, note);
    });
  }

  #noteGitError(name: string): (reason: string) => void {
    return (reason) => this.#gitErrors.set(name, reason);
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
