/** Declares the flags that name outputs, and checks their places before a command starts. */
import { resolve } from "node:path";
import { type Command, Option, type OptionValues } from "commander";
import { JUNIT, type OutputKind, REPORT } from "../campaign/files/output-kinds.ts";
import {
  asOutput,
  checkFolder,
  identityOf,
  OutputError,
  targetOf,
} from "../campaign/files/output-place.ts";
import { UsageError } from "../util/usage-error.ts";
import type { Io } from "./io.ts";

/**
 * What a flag names. The command checks each file that it writes to a `folder`. A `whole folder` gets files with
 * names that are not known in advance.
 */
type Written = OutputKind | "folder" | "whole folder";

export class OutputOption extends Option {
  readonly writes: (options: OptionValues) => Written;
  /** The path if the flag is given without a value. */
  readonly place: (() => string) | undefined;

  constructor(
    flags: string,
    description: string,
    writes: Written | OutputOption["writes"],
    place?: () => string,
  ) {
    super(flags, description);
    this.writes = typeof writes === "function" ? writes : () => writes;
    this.place = place;
  }
}

export function junitOption(description: string): OutputOption {
  return new OutputOption("--junit <file>", description, JUNIT);
}

export function reportOption(description: string, place?: () => string): OutputOption {
  return new OutputOption("--report [file]", description, REPORT, place);
}

/** Notes the command's inputs, and checks each of its output flags. Throws UsageError. */
export function checkOutputFlags(command: Command, { cwd, outputs }: Io): void {
  for (const word of inputWords(command)) outputs.inputs.add(resolve(cwd, word));
  const taken = new Map<string, string>();
  for (const option of command.options.filter((one) => one instanceof OutputOption)) {
    const value: string | true | undefined = command.getOptionValue(option.attributeName());
    const path = value === true ? option.place?.() : value;
    if (path === undefined) continue;
    const shown = value === true ? path : `${option.long} ${path}`;
    const place = resolve(cwd, path);
    const written = option.writes(command.opts());
    const isStream = asOutput(shown, () => targetOf(place)) === null;
    if (typeof written === "string") {
      checkFolder(place, shown);
      if (written === "whole folder" && outputs.inputs.hasAnyIn(place))
        throw new OutputError(shown, "it contains an input of this command. Choose another folder");
    } else if (!isStream) {
      if (option.optional && value !== true) rejectArgument(command, shown, path, written);
      outputs.check(path, written, shown);
    }
    if (isStream) continue;
    const other = taken.get(identityOf(place));
    if (other !== undefined) throw new OutputError(shown, `${other} names the same file`);
    taken.set(identityOf(place), shown);
  }
}

/** Any word may be a path, also after a key, as in `--config producer=a.properties`. */
function inputWords(command: Command): string[] {
  const values = command.options
    .filter((option) => !(option instanceof OutputOption))
    .flatMap((option): unknown => command.getOptionValue(option.attributeName()));
  return [...command.args, ...values]
    .filter((word) => typeof word === "string")
    .flatMap((word) => [word, word.slice(word.indexOf("=") + 1)])
    .filter((word) => word !== "");
}

/** Among any number of arguments, only its ending tells an optional value from a name or a pattern. */
function rejectArgument(command: Command, shown: string, path: string, kind: OutputKind): void {
  if (!command.registeredArguments.some(({ variadic }) => variadic)) return;
  if (kind.endings.some((ending) => path.toLowerCase().endsWith(ending))) return;
  throw new UsageError(
    `${shown}: expected a file name that ends in ${kind.endings[0]}. ${putFlagLast(path)}`,
  );
}

/** Explains a missing argument, if a flag with an optional value has taken a word. */
export function explainTakenArgument(command: Command, io: Io): void {
  command.exitOverride((error) => {
    for (const option of error.code === "commander.missingArgument" ? command.options : []) {
      const value: unknown = command.getOptionValue(option.attributeName());
      if (option.optional && typeof value === "string")
        io.err(`${option.long} took ${value} as its value. ${putFlagLast(value)}\n`);
    }
    throw error;
  });
}

function putFlagLast(word: string): string {
  return `If ${word} is an input, put the flag after it.`;
}
