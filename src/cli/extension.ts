/** What an extension can add to the command. The entry files pass a list of these to `runCli`. */
import type { CampaignExtension } from "./campaign/campaign-parts.ts";
import type { ExitCode } from "./exit-code.ts";
import type { Io } from "./io.ts";
import type { Registrar } from "./registrar.ts";
import type { ReplayExtension } from "./replay/replay-parts.ts";
import type { RunExtension } from "./run/run-command.ts";

/** Runs a command line. Throws what `reportError` turns into a message. */
export type CommandLine = (argv: readonly string[], io: Io) => Promise<ExitCode>;

export interface CliExtension extends RunExtension, CampaignExtension, ReplayExtension {
  /** Registers its commands, and adds its flags to those of the core and of earlier extensions. */
  register?(registrar: Registrar): void;
  /** Gets the command line before it is parsed. The first extension's wrapper is the outermost. */
  readonly wrapCommandLine?: (
    argv: readonly string[],
    io: Io,
    run: CommandLine,
  ) => Promise<ExitCode>;
}
