/** Applies the `--patch` of `trial replay` to a failure file. */
import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { Io } from "../io.ts";
import { readChanges } from "../request/real-option.ts";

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
