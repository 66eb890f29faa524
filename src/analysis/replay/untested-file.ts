/** Records in a failure file that its trial left a requirement untested. */
import type { Decision } from "../../trial/gate/decide.ts";
import type { FailureFile } from "./failure-file.ts";

/** A replay cannot tell what a trial was meant to test, so its file keeps what alone made it inconclusive. */
export function withUntested(file: FailureFile, { status, untested }: Decision): FailureFile {
  const others = untested.filter(({ kind }) => kind !== "setting");
  if (status !== "inconclusive" || file.verdict !== "held" || others.length === 0) return file;
  return { ...file, untested: [...(file.untested ?? []), ...others] };
}
