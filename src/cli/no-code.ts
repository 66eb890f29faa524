/** The flag `--no-code`, and the result of a command that cannot answer without code. */

import { type Command, Option } from "commander";
import { CodeGate, type CodeWithheld } from "../campaign/code/code-gate.ts";
import { onOneLine } from "../campaign/code/named-code.ts";
import { codeOfScenarios } from "../campaign/code/scenario-code.ts";
import { field, items } from "../ui/report/terminal/fields.ts";
import { ESCAPE } from "../ui/report/terminal/safe-output.ts";
import { headlineLine } from "../ui/report/terminal/summary-lines.ts";
import type { Io } from "./io.ts";
import type { Output } from "./output.ts";

/** The core's commands that open a stored file. */
export const OPEN_STORED_FILES = [
  ...["replay", "view", "explain", "shrink", "odds", "bisect"],
  ...["campaign", "merge", "run", "check"],
];

/** Returns the command's gate. Without one, code is named and runs. */
export function gateOf(io: Io): CodeGate {
  // On a terminal, the name replaces a line of progress.
  const start = io.terminal ? `${ESCAPE}[G${ESCAPE}[K` : "";
  return io.gate ?? new CodeGate(io.extensions, (text) => io.err(start + text));
}

/** Adds the flag to a command that opens a stored file. */
export function addNoCode(command: Command, io: Io): void {
  const help = "run no code that a file names, and say what that leaves unchecked";
  command
    .addOption(new Option("--no-code", help).conflicts(["real", "confirm"]))
    .hook("preAction", () => {
      gateOf(io).isClosed = command.opts()["code"] === false;
    });
}

/** A scenario on the command line is the user's own program, unless the flag says otherwise. */
export function guardScenario(argument: string, io: Io): void {
  const gate = gateOf(io);
  if (!gate.isClosed) return;
  const code = codeOfScenarios(argument, io.cwd, {}, gate.extensions);
  gate.require(argument, code, "no trial was run");
}

/** Prints the result, and returns its JSON. */
export function printWithheld(withheld: CodeWithheld, { say, colors }: Output): object {
  const { message: why, origin: file, code, recorded } = withheld;
  const status = "inconclusive";
  say([
    headlineLine({ status, headline: why }, colors),
    "",
    field("File", onOneLine(file)),
    ...items(
      "Unchecked",
      recorded.map((fact) => `it records ${fact}`),
    ),
  ]);
  const notRun = code.map(({ kind, name }) => ({ kind, name }));
  return { status, verdict: "unknown", why, file, notRun, recorded };
}
