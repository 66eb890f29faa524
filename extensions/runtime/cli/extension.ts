/** Adds `--container` to every command. */
import type { ExitCode } from "../../../src/cli/exit-code.ts";
import type { CliExtension, CommandLine } from "../../../src/cli/extension.ts";
import type { Io } from "../../../src/cli/io.ts";
import { reportError } from "../../../src/cli/report-error.ts";
import { isInContainer } from "../platform.ts";
import { CONTAINER, inContainer, withWayOut } from "./printed-commands.ts";

export const RUNTIME_CLI: CliExtension = {
  register({ program }) {
    program.option(CONTAINER, "run the command on Linux, with Docker or Podman");
  },
  wrapCommandLine,
};

async function wrapCommandLine(
  argv: readonly string[],
  given: Io,
  run: CommandLine,
): Promise<ExitCode> {
  const { io, finish } = isInContainer() ? inContainer(given) : { io: given, finish: () => {} };
  try {
    if (!argv.includes(CONTAINER)) return await run(argv, io);
    const { containerCommandLine } = await import("./container-command.ts");
    return await containerCommandLine(argv.toSpliced(argv.indexOf(CONTAINER), 1), io);
  } catch (error) {
    return reportError(error, argv, io, (message) => withWayOut(message, argv));
  } finally {
    finish();
  }
}
