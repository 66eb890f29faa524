/** Records in a failure file that its trial left a requirement untested. */
import { conditionsIn } from "../../trial/failure/requirements.ts";
import { untestedConditions } from "../../trial/gate/conditions.ts";
import type { Decision } from "../../trial/gate/decide.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { FailureFile } from "./failure-file.ts";

/** A replay cannot tell what a trial was meant to test, so its file keeps what alone made it inconclusive. */
export function withUntested(file: FailureFile, { status, untested }: Decision): FailureFile {
  const others = untested.filter(({ kind }) => kind !== "setting");
  if (status !== "inconclusive" || file.verdict !== "held" || others.length === 0) return file;
  return { ...file, untested: [...(file.untested ?? []), ...others] };
}

/**
 * A property or a search needs a condition measured in only one of its trials. The file of one trial
 * therefore leaves out the scenario's conditions that it could not measure, which no fix would pass.
 */
export function withTestedConditions(file: FailureFile, result: TrialResult): FailureFile {
  const { failOn, ...scenario } = file.scenario;
  if (failOn === undefined) return file;
  const tested = conditionsIn(failOn).filter(
    (condition) =>
      file.failOn?.includes(condition) || untestedConditions([condition], result).length === 0,
  );
  return { ...file, scenario: { ...scenario, ...(tested.length > 0 && { failOn: tested }) } };
}
