/** Turns a failure file back into its trial. */
import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import { recordedOptions } from "../../analysis/replay/recorded-options.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import { type Extension, missingExtension } from "../extension.ts";

/** Builds the options that replay a failure file's trial exactly, apart from real Kafka. Throws UsageError. */
export function recordedTrial(file: FailureFile, extensions: readonly Extension[]): TrialOptions {
  const options: TrialOptions = Object.assign(
    { ...recordedOptions(file), extensions },
    ...extensions.map((extension) => extension.completeRecording?.(file)),
  );
  if (file.inputs !== undefined && options.outside === undefined)
    missingExtension("the recording of a served cluster");
  return options;
}
