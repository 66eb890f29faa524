/**
 * The `trial` command: takes arguments and returns an exit code. All output goes through the terminal.
 *
 * Commands other than `run` are imported on demand, so that a single run starts quickly.
 */

import type { Command } from "commander";
import { CodeWithheld } from "../campaign/code/code-gate.ts";
import { VARIANT_FILES } from "../campaign/variants/variant-files.ts";
import { TOOL } from "../campaign/version.ts";
import { formatTool } from "../ui/report/terminal/setup-lines.ts";
import { ExitCode } from "./exit-code.ts";
import type { CliExtension, CommandLine } from "./extension.ts";
import { groupFlags } from "./help/flag-groups.ts";
import { programHelp } from "./help/program-help.ts";
import { registerLooking } from "./inspect/inspect-commands.ts";
import type { Io } from "./io.ts";
import { outputOf } from "./output.ts";
import { OutputFiles } from "./output-files.ts";
import { checkOutputFlags, explainTakenArgument } from "./output-flags.ts";
import { withPlainPaths } from "./path-arguments.ts";
import { registrarOf, TrialCommand } from "./program.ts";
import { reportError } from "./report-error.ts";
import { registerRunning } from "./run/run-commands.ts";
import { addCodeFlags, gateOf, offerToRunCode, printWithheld } from "./stored-code.ts";
import { StartOver, type Terminal } from "./terminal.ts";
import { registerJudging } from "./validate/validate-commands.ts";

/** `argv` excludes the Node executable and the script. Never throws. */
export async function runCli(
  argv: readonly string[],
  terminal: Terminal,
  given: readonly CliExtension[] = [],
): Promise<ExitCode> {
  const extensions: readonly CliExtension[] = [...new Set([...given, VARIANT_FILES])];
  const run = extensions.reduceRight<CommandLine>(
    (inner, { wrapCommandLine }) =>
      wrapCommandLine ? (words, io) => wrapCommandLine(words, io, inner) : inner,
    runCommand,
  );
  const outputs = new OutputFiles(terminal);
  try {
    return outputs.exitCode(await run(argv, { ...terminal, extensions, outputs }));
  } catch (error) {
    return reportError(error, argv, terminal);
  }
}

async function runCommand(argv: readonly string[], given: Io): Promise<ExitCode> {
  const io = { ...given, gate: gateOf(given) };
  let code: ExitCode = ExitCode.HELD;
  const program = buildProgram(io, (result) => {
    code = result;
  });
  try {
    await program.parseAsync(withPlainPaths(argv, program, io.cwd), { from: "user" });
  } catch (error) {
    if (error instanceof StartOver) return error.run();
    if (!(error instanceof CodeWithheld)) throw error;
    const json = argv.includes("--json");
    const result = printWithheld(error, outputOf({ json }, io));
    if (json) io.out(`${JSON.stringify(result)}\n`);
  }
  offerToRunCode(argv, io);
  // Whatever a command has concluded, it cannot pass with a part of its answer missing.
  return code === ExitCode.HELD && io.gate.hasWithheld ? ExitCode.UNKNOWN : code;
}

export function buildProgram(io: Io, end: (code: ExitCode) => void): Command {
  const program = new TrialCommand("trial");
  program
    .description(
      "Runs a Kafka cluster in a deterministic simulation, injects faults and checks its guarantees",
    )
    .version(formatTool(TOOL), "-v, --version", "print the version")
    .helpOption("-h, --help", "print help")
    .option("--no-color", "disable colors (or set NO_COLOR)")
    .exitOverride()
    .configureOutput({ writeOut: io.out, writeErr: io.err })
    .showSuggestionAfterError(true)
    .hook("preAction", (_, command) => checkOutputFlags(command, io));
  program.helpInformation = () => programHelp(program);
  const registrar = registrarOf(program, io, end);

  program.commandsGroup("Run and reproduce:");
  registerRunning(registrar);
  program.commandsGroup("Inspect:");
  registerLooking(registrar);
  program.commandsGroup("Validate:");
  registerJudging(registrar);
  const extensions: readonly CliExtension[] = io.extensions;
  for (const extension of extensions) extension.register?.(registrar);
  program.commandsGroup("Help:").helpCommand("help [command]", "print help for a command");
  registrar
    .command("completion <shell>", "print the completion script for bash, zsh or fish", [
      "source <(trial completion bash)            in ~/.bashrc",
      "source <(trial completion zsh)             in ~/.zshrc, after compinit",
      "trial completion fish | source             in ~/.config/fish/config.fish",
    ])
    .action(async (shell: string) => {
      const { completionCommandLine } = await import("./help/completion-command.ts");
      end(completionCommandLine(shell, program, io));
    });
  for (const command of program.commands) addCodeFlags(command, io);
  program.commands.forEach(groupFlags);
  for (const command of program.commands) explainTakenArgument(command, io);
  return program;
}
