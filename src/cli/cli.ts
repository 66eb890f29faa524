/**
 * The `trial` command: takes arguments and returns an exit code. All output goes through `io`.
 *
 * Commands other than `run` are imported on demand, so that a single run starts quickly.
 */
import { Command, CommanderError, Option } from "commander";
import { isInContainer } from "../../extensions/runtime/platform.ts";
import { TOOL } from "../campaign/version.ts";
import { ScenarioError } from "../scenario/scenario-error.ts";
import { formatTool } from "../ui/report/terminal/setup-lines.ts";
import { UsageError } from "../util/usage-error.ts";
import { CONTAINER, inContainer, withWayOut } from "../../extensions/runtime/cli/printed-commands.ts";
import { ExitCode } from "./exit-code.ts";
import { withDetails } from "./help/command-details.ts";
import { groupFlags } from "./help/flag-groups.ts";
import { programHelp } from "./help/program-help.ts";
import type { DoctorOptions } from "../../entries/doctor-command.ts";
import { registerLooking } from "./inspect/inspect-commands.ts";
import type { Io } from "./io.ts";
import { withPlainPaths } from "./path-arguments.ts";
import { examplesText, JSON_HELP } from "./registrar.ts";
import { registerAudit, registerInit, registerRunning } from "./run/run-commands.ts";
import { registerKafkaTools } from "../../extensions/serve/cli/kafka-commands.ts";
import { registerServing } from "../../extensions/serve/cli/serve-commands.ts";
import { registerJudging } from "./validate/validate-commands.ts";

/** `argv` excludes the Node executable and the script. Never throws. */
export async function runCli(argv: readonly string[], given: Io): Promise<ExitCode> {
  const { io, finish } = isInContainer() ? inContainer(given) : { io: given, finish: () => {} };
  let code: ExitCode = ExitCode.HELD;
  const program = buildProgram(io, (result) => {
    code = result;
  });
  try {
    if (argv.includes(CONTAINER)) {
      const { containerCommandLine } = await import("../../extensions/runtime/cli/container-command.ts");
      return await containerCommandLine(argv.toSpliced(argv.indexOf(CONTAINER), 1), io);
    }
    await program.parseAsync(withAttachedJvmOptions(withPlainPaths(argv, program, io.cwd)), {
      from: "user",
    });
    return code;
  } catch (error) {
    return report(asFullDisk(error) ?? error, argv, io);
  } finally {
    finish();
  }
}

/** Otherwise the program would take a value such as `-verbose:gc` for its own `-v`. */
function withAttachedJvmOptions(argv: readonly string[]): string[] {
  const words: string[] = [];
  for (const word of argv)
    words.push(words.at(-1) === "--jvm-option" ? `${words.pop()}=${word}` : word);
  return words;
}

export function buildProgram(io: Io, end: (code: ExitCode) => void): Command {
  const program = new Command("trial");
  program
    .description(
      "Runs a Kafka cluster in a deterministic simulation, injects faults and checks its guarantees",
    )
    .version(formatTool(TOOL), "-v, --version", "print the version")
    .helpOption("-h, --help", "print help")
    .option("--no-color", "disable colors (or set NO_COLOR)")
    .option(CONTAINER, "run the command on Linux, with Docker or Podman")
    .exitOverride()
    .configureOutput({ writeOut: io.out, writeErr: io.err })
    .showSuggestionAfterError(true);
  program.helpInformation = () => programHelp(program);

  const command = (usage: string, description: string, lines: readonly string[]): Command =>
    withDetails(program.command(usage), description)
      .helpOption("-h, --help", "print help")
      .addHelpText("before", examplesText(lines));

  program.commandsGroup("Run and reproduce:");
  registerRunning({ command, end, io });
  program.commandsGroup("Inspect:");
  registerLooking({ command, end, io });
  program.commandsGroup("Validate:");
  registerJudging({ command, end, io });
  program.commandsGroup("Your own system:");
  registerAudit({ command, end, io });
  registerInit({ command, end, io });
  program.commandsGroup("Serve real clients:");
  registerServing({ command, end, io });
  registerKafkaTools({ command, end, io });
  program.commandsGroup("Help:").helpCommand("help [command]", "print help for a command");
  command("doctor", "list what this machine can run, and what the rest needs", [
    "trial doctor",
    "trial --container doctor",
  ])
    .option("--json", JSON_HELP)
    .addOption(new Option("--prebuild", "compile the runtimes into the package").hideHelp())
    .action(async (options: DoctorOptions) => {
      const { doctorCommandLine } = await import("../../entries/doctor-command.ts");
      end(doctorCommandLine(options, io));
    });
  command("completion <shell>", "print the completion script for bash, zsh or fish", [
    "source <(trial completion bash)            in ~/.bashrc",
    "source <(trial completion zsh)             in ~/.zshrc, after compinit",
    "trial completion fish | source             in ~/.config/fish/config.fish",
  ]).action(async (shell: string) => {
    const { completionCommandLine } = await import("./help/completion-command.ts");
    end(completionCommandLine(shell, program, io));
  });
  program.commands.forEach(groupFlags);
  return program;
}

/** Any write can find the disk full, and an error from a descriptor has no path. */
function asFullDisk(error: unknown): UsageError | null {
  const { code, path = "a file" } = Object(error) as NodeJS.ErrnoException;
  if (code !== "ENOSPC" && code !== "EDQUOT") return null;
  return new UsageError(
    `no space is left to write ${path} (${code}). Free some, or move the cache with XDG_CACHE_HOME and temporary files with TMPDIR`,
  );
}

function errorText(message: string, argv: readonly string[]): string {
  return `error: ${withWayOut(message, argv)}\n`;
}

/**
 * Prints an error and returns its exit code. With --json, the error also goes to stdout as an
 * object.
 */
function report(error: unknown, argv: readonly string[], io: Io): ExitCode {
  const json = argv.includes("--json");
  if (error instanceof CommanderError) {
    const asked = ["commander.helpDisplayed", "commander.version", "commander.help"];
    if (asked.includes(error.code)) return error.exitCode === 0 ? ExitCode.HELD : ExitCode.USAGE;
    if (json) io.out(`${JSON.stringify({ error: { message: error.message } })}\n`);
    return ExitCode.USAGE;
  }
  if (error instanceof ScenarioError) {
    const { message, file, line, field } = error;
    io.err(errorText(message, argv));
    if (json) io.out(`${JSON.stringify({ error: { message, file, line, field } })}\n`);
    return ExitCode.USAGE;
  }
  if (error instanceof UsageError) {
    io.err(errorText(error.message, argv));
    if (json) io.out(`${JSON.stringify({ error: { message: error.message } })}\n`);
    return ExitCode.USAGE;
  }
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
  io.err(
    [
      "internal error of kafka-trial: please report the following",
      `  tool     ${formatTool(TOOL)}, Node ${process.version}`,
      `  command  trial ${argv.join(" ")}`,
      `  ${stack.replaceAll("\n", "\n  ")}`,
      "",
    ].join("\n"),
  );
  if (json) io.out(`${JSON.stringify({ error: { message: String(error), stack } })}\n`);
  return ExitCode.INTERNAL;
}
