/** Takes over `trial replay` if it has `--confirm` or `--attempts`. */

import { resolve } from "node:path";
import { isFolder } from "../../../src/campaign/files/paths.ts";
import type { ExitCode } from "../../../src/cli/exit-code.ts";
import { rejectOtherFlags } from "../../../src/cli/ignored-flags.ts";
import type { Io } from "../../../src/cli/io.ts";
import { readLog } from "../../../src/cli/options.ts";
import { outputOf } from "../../../src/cli/output.ts";
import type { ReplayOptions } from "../../../src/cli/replay/replay-command.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { confirmFailure } from "./confirm-failure.ts";

export interface ConfirmOptions extends ReplayOptions {
  readonly confirm?: boolean;
  readonly attempts?: string;
}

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
  const used = ["confirm", "attempts", "json", "code", "runCode"];
  rejectOtherFlags(options, used, "does not apply to --confirm");
  return confirmFailure(path, options, outputOf(options, io));
}
