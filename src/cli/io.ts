/** What every command gets from its caller. */
import type { RequestExtension } from "./request/extension.ts";
import type { Terminal } from "./terminal.ts";

export interface Io extends Terminal {
  /** A command that offers extensions more than this declares its own view of them. */
  readonly extensions: readonly RequestExtension[];
}
