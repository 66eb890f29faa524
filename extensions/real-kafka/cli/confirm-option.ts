/** Takes over `trial replay` if it has `--confirm` or `--attempts`. */
import { resolve } from "node:path";
import { isFolder } from "../../../src/campaign/files/paths.ts";
import type { ExitCode } from "../../../src/cli/exit-code.ts";
import type { Io } from "../../../src/cli/io.ts";
import { readLog } from "../../../src/cli/options.ts";
import { outputOf } from "../../../src/cli/output.ts";
import { isGiven, type ReplayOptions } from "../../../src/cli/replay/replay-command.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { confirmFailure } from "./confirm-failure.ts";

export interface ConfirmOptions extends ReplayOptions {
  readonly confirm?: boolean;
  readonly attempts?: string;
}

const NOT_WITH_CONFIRM = [
  "patch",
  "kafka",
  "zookeeper",
  "log",
  "set",
  "config",
  "variant",
  "junit",
] as const;

/** Throws UsageError. */
export function confirmCommandLine(
  path: string,
  options: ConfirmOptions,
  io: Io,
): Promise<ExitCode> {
  if (isFolder(resolve(io.cwd, path))) {
    const flag = options.confirm === true ? "confirm" : "attempts";
    throw new UsageError(`--${flag}: needs one file, but ${path} is a folder`);
  }
  readLog(options.log);
  if (options.confirm !== true) throw new UsageError("--attempts: needs --confirm");
  const flag = NOT_WITH_CONFIRM.find((name) => isGiven(options[name]));
  if (flag !== undefined) throw new UsageError(`--${flag}: does not apply to --confirm`);
  if (isGiven(options.failOn)) throw new UsageError("--fail-on: does not apply to --confirm");
  return confirmFailure(path, options, outputOf(options, io));
}
