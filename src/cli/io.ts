/** What every command gets from its caller. */
import type { CodeGate } from "../campaign/code/code-gate.ts";
import type { OutputFiles } from "./output-files.ts";
import type { RequestExtension } from "./request/extension.ts";
import type { Terminal } from "./terminal.ts";

export interface Io extends Terminal {
  /** A command that offers extensions more than this declares its own view of them. */
  readonly extensions: readonly RequestExtension[];
  /** Writes the command's files. */
  readonly outputs: OutputFiles;
  /** Admits the code that stored files name. Get it with `gateOf`. */
  readonly gate?: CodeGate;
}
