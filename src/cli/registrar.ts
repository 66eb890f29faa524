/** Shared definitions for the modules that register commands. */

import { type Command, Option } from "commander";
import { FAIL_ON_FORMS } from "../trial/failure/conditions.ts";
import type { ExitCode } from "./exit-code.ts";
import type { CommandDetails } from "./help/command-details.ts";
import type { Io } from "./io.ts";

export interface Registrar {
  readonly program: Command;
  /** Registers a command with its usage, a one-line description and examples. */
  readonly command: (
    usage: string,
    description: string,
    examples: readonly string[],
    listing?: Listing,
  ) => Command;
  /** Adds flags to the commands with these names. Their help shows them under the heading. */
  readonly flags: (
    commands: readonly string[],
    heading: string,
    create: () => readonly Option[],
  ) => void;
  /** Replaces the action of a registered command. `run` is the former action. */
  readonly wrap: (
    command: string,
    action: (command: Command, run: () => Promise<void>) => Promise<void>,
  ) => void;
  /** Every command calls this with its exit code. */
  readonly end: (code: ExitCode) => void;
  readonly io: Io;
}

/** How the help lists a command of an extension. */
export interface Listing extends CommandDetails {
  /** Its heading in `trial --help`, such as `Inspect:`. */
  readonly group: string;
  /** The command that follows it. By default, it follows all that have been registered. */
  readonly before?: string;
}

export const KAFKA_HELP = "use the behavior and defaults of this Kafka release, such as 4.4 or 3.9";
export const FAIL_ON_HELP = `also exit with 1 on: ${FAIL_ON_FORMS}`;
export const JSON_HELP = "print JSON to stdout, and the text output to stderr";
export const SET_HELP = "override a scenario field or Kafka setting; may be repeated";
export const CONFIG_HELP = "apply a settings file, such as server.properties, or a folder";
export const VARIANT_HELP = "plant a known bug in the model (see trial list variants)";
export const MODE_HELP = "use kraft or zookeeper instead of the scenario's mode";

/** Creates a repeatable option whose value is a list. `without` describes the default in the help. */
export function repeated(flags: string, description: string, without = "none"): Option {
  return new Option(flags, description)
    .argParser((value: string, before: readonly string[]) => [...before, value])
    .default([], without);
}

export function examplesText(lines: readonly string[]): string {
  return `Examples:\n${lines.map((line) => `  ${line}`).join("\n")}\n`;
}

/** Adds the options that change a scenario. */
export function withSettings(command: Command): Command {
  return command
    .option("--kafka <release>", KAFKA_HELP)
    .option("--mode <mode>", MODE_HELP)
    .addOption(repeated("--set <key=value>", SET_HELP))
    .addOption(repeated("--config <file>", CONFIG_HELP))
    .option("--variant <name>", `run your change to Kafka from a file, or ${VARIANT_HELP}`);
}
