/** The flags `--run-code` and `--no-code`, and the result of a command that cannot answer without code. */

import { type Command, Option } from "commander";
import { CodeGate, type CodeWithheld } from "../campaign/code/code-gate.ts";
import { onOneLine } from "../campaign/code/named-code.ts";
import { codeOfScenarios } from "../campaign/code/scenario-code.ts";
import { shellWord } from "../campaign/shell-word.ts";
import { HIDDEN } from "../scenario/rollout/files.ts";
import { field, items } from "../ui/report/terminal/fields.ts";
import { ESCAPE } from "../ui/report/terminal/safe-output.ts";
import { headlineLine } from "../ui/report/terminal/summary-lines.ts";
import { TRIAL_COMMAND } from "../util/trial-command.ts";
import { ExitCode } from "./exit-code.ts";
import type { Io } from "./io.ts";
import type { Output } from "./output.ts";

/** The commands that open a stored file which can name code. */
const OPEN_STORED_FILES = "replay view explain shrink odds bisect campaign merge".split(" ");
/** The core's other commands that take `--no-code`. */
const OTHER_COMMANDS = ["run", "check"];

/** As in the URL of a queue. */
const PASSWORD = /(:\/\/[^\s:/@]*:)[^\s/]+@/;

/** Returns the command's gate. */
export function gateOf(io: Io): CodeGate {
  // On a terminal, the name replaces a line of progress.
  const start = io.terminal ? `${ESCAPE}[G${ESCAPE}[K` : "";
  return io.gate ?? new CodeGate(io.extensions, io.cwd, (text) => io.err(start + text));
}

/** Adds the flags that apply to one of the core's commands. */
export function addCodeFlags(command: Command, io: Io): void {
  const opensFiles = OPEN_STORED_FILES.includes(command.name());
  if (opensFiles) {
    const help = "run the code that a file names, even if the file is not trusted";
    command.addOption(new Option("--run-code", help).conflicts("code"));
  }
  if (opensFiles || OTHER_COMMANDS.includes(command.name())) addNoCode(command, io);
}

export function addNoCode(command: Command, io: Io): void {
  const help = "run no code that a file names, and say what that leaves unchecked";
  command
    .addOption(new Option("--no-code", help).conflicts(["real", "confirm"]))
    .hook("preAction", () => {
      const { code, runCode } = command.opts();
      gateOf(io).policy = code === false ? "none" : runCode === true ? "all" : "trusted";
    });
}

/** A scenario on the command line is the user's own program, unless the flag says otherwise. */
export function guardScenario(argument: string, io: Io): void {
  const gate = gateOf(io);
  if (gate.policy !== "none") return;
  const code = codeOfScenarios(argument, io.cwd, {}, gate.extensions);
  gate.require(argument, code, "no trial was run");
}

/** After a command that left out the code of an untrusted file, prints the command that would run it. */
export function offerToRunCode(argv: readonly string[], io: Io): void {
  const { hasWithheld, policy } = gateOf(io);
  if (!hasWithheld || policy !== "trusted") return;
  const end = argv.includes("--") ? argv.indexOf("--") : argv.length;
  const words = argv
    .toSpliced(end, 0, "--run-code")
    .map((word) => word.replace(PASSWORD, `$1${HIDDEN}@`));
  const command = onOneLine([TRIAL_COMMAND, ...words.map(shellWord)].join(" "));
  io.err(
    `\nThat code would run with your permissions. If you have read it and trust it, use:\n  ${command}\n`,
  );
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
  return { status, exitCode: ExitCode.UNKNOWN, verdict: "unknown", why, file, notRun, recorded };
}
