/** The files that one command writes: they spare its inputs, and a failed write decides its exit code. */
import { resolve } from "node:path";
import { InputFiles } from "../campaign/files/input-files.ts";
import { writeOutput } from "../campaign/files/output-file.ts";
import type { OutputKind } from "../campaign/files/output-kinds.ts";
import { checkPlace, OutputError } from "../campaign/files/output-place.ts";
import { ExitCode } from "./exit-code.ts";
import type { Terminal } from "./terminal.ts";

/** Paths are as the user wrote them. */
export class OutputFiles {
  readonly inputs = new InputFiles();
  readonly #terminal: Pick<Terminal, "cwd" | "err">;
  #hasFailed = false;

  constructor(terminal: Pick<Terminal, "cwd" | "err">) {
    this.#terminal = terminal;
  }

  /** Call this before the work starts. Throws OutputError. */
  check(path: string, kind: OutputKind, shown = path): void {
    checkPlace(this.#placeOf(path, kind, shown), kind, shown);
  }

  /** For a file without which the command has no result. Throws OutputError. */
  write(path: string, text: string | Iterable<string>, kind: OutputKind): void {
    writeOutput(this.#placeOf(path, kind, path), text, kind, path);
  }

  /** Reports a failure and returns false, so that the command goes on to show its result. */
  tryWrite(path: string, text: string | Iterable<string>, kind: OutputKind): boolean {
    return this.attempt(() => this.write(path, text, kind));
  }

  /** Like `tryWrite`, for a function that calls `writeOutput`. */
  attempt(write: () => void): boolean {
    try {
      write();
      return true;
    } catch (error) {
      if (!(error instanceof OutputError)) throw error;
      this.fail(error.message);
      return false;
    }
  }

  fail(message: string): void {
    this.#hasFailed = true;
    this.#terminal.err(`error: ${message}\n`);
  }

  /** A failed write takes the place of a pass, and of no other result. */
  exitCode(code: ExitCode): ExitCode {
    return this.#hasFailed && code === ExitCode.HELD ? ExitCode.USAGE : code;
  }

  #placeOf(path: string, kind: OutputKind, shown: string): string {
    if (path.endsWith("/")) throw new OutputError(shown, "it is a folder");
    const place = resolve(this.#terminal.cwd, path);
    if (this.inputs.has(place) || (kind.isReadInFolders && this.inputs.hasFolderOf(place)))
      throw new OutputError(shown, "it is an input of this command. Choose another name");
    return place;
  }
}
