/** Applies the `--patch` of `trial replay` to a failure file, and shows what it changes. */
import {
  compareWithUnpatched,
  type PatchComparison,
  withoutPatch,
} from "../../../extensions/real-kafka/first-difference/patch-difference.ts";
import type { Trace } from "../../../extensions/real-kafka/first-difference/trace.ts";
import type { FailureFile } from "../../trial/replay/failure-file.ts";
import type { TrialResult } from "../../trial/result.ts";
import { comparisonLines } from "../../../extensions/real-kafka/screens/first-difference-lines.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { Io } from "../io.ts";
import type { Output } from "../output.ts";
import { trialOfFile } from "../request/named-trial.ts";
import { fixable, readChanges } from "../request/real-option.ts";

export const NEEDS_REAL_KAFKA = "--patch: needs the failure file of a trial that ran with --real";

/** Returns the same trial with this patch, which replaces any recorded one. Throws UsageError. */
export function withPatch(file: FailureFile, patch: string, io: Pick<Io, "cwd">): FailureFile {
  if (file.real === undefined) throw new UsageError(NEEDS_REAL_KAFKA);
  const changes = readChanges({ patch }, io);
  const { scenario } = file;
  if (scenario.clients?.library !== "java") return { ...file, ...changes };
  const clients = { ...scenario.clients, patch: changes.patch };
  return { ...file, ...changes, scenario: { ...scenario, clients } };
}

/** Runs the file without its patch, and prints how the patched run, with its result and trace, differs. */
export async function showFirstDifference(
  file: FailureFile,
  result: TrialResult,
  trace: Trace,
  { io, say, verbose }: Output,
): Promise<PatchComparison> {
  const unpatched = await trialOfFile(withoutPatch(file), io);
  const comparison = fixable(() => compareWithUnpatched(result, trace, unpatched));
  say(comparisonLines(comparison, file.fingerprint, verbose));
  return comparison;
}
