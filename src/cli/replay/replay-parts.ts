/** What an extension can add to `trial replay`. */
import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import type { ReplayChanges } from "../../ui/report/terminal/commands.ts";
import type { Output } from "../output.ts";
import type { RequestExtension } from "../request/extension.ts";

export interface ReplayExtension extends RequestExtension {
  /** Called before the file's trial runs. */
  joinReplay?(file: FailureFile, flags: ReplayChanges, output: Output): Promise<ReplayPart | null>;
}

export interface ReplayPart {
  /** Adds its observers to the trial. */
  watching?(trial: TrialOptions): TrialOptions;
  /** Prints its rows below the result, and returns its fields for `--json`. */
  report(result: TrialResult): object | Promise<object>;
}

export async function joinReplay(
  file: FailureFile,
  flags: ReplayChanges,
  output: Output,
): Promise<ReplayPart[]> {
  const extensions: readonly ReplayExtension[] = output.io.extensions;
  const parts = await Promise.all(
    extensions.map((extension) => extension.joinReplay?.(file, flags, output)),
  );
  return parts.filter((part) => part != null);
}
