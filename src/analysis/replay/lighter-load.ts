/** Finds a fault during which a replay's changes have taken away the work that a condition needs. */
import { parseFailOn } from "../../trial/failure/conditions.ts";
import { conditionsIn } from "../../trial/failure/requirements.ts";
import { asWritten, missingWork } from "../../trial/gate/conditions.ts";
import type { FaultInForce } from "../../trial/outcome/work.ts";
import type { TrialResult } from "../../trial/result.ts";

/**
 * A shrunk trial has so few sends that a real fix leaves gaps between them. A gap therefore counts only if
 * the clients also sent less during that fault than they did in the `recorded` trial.
 */
export function whyLighterLoad(
  failOn: readonly string[],
  result: TrialResult,
  recorded: TrialResult,
): string | null {
  const conditions = conditionsIn(failOn).flatMap((text) => parseFailOn(text) ?? []);
  if (conditions.length === 0) return null;
  const [sends, recordedSends] = [sendTimes(result), sendTimes(recorded)];
  const lighter = result.clientWork.otherFaults.filter(
    (fault) => countDuring(fault, sends) < countDuring(fault, recordedSends),
  );
  const trial = asWritten(result, lighter);
  const hasFewerSends = lighter.length > 0 || sends.length < recordedSends.length;
  const [lack] = hasFewerSends ? conditions.flatMap((one) => missingWork(one, trial) ?? []) : [];
  return lack === undefined ? null : `with these settings, ${lack.reason}`;
}

function sendTimes({ history }: TrialResult): number[] {
  return history
    .filter(({ type, value }) => type === "invoke" && value.some(({ f }) => f === "send"))
    .map(({ time }) => time);
}

function countDuring({ from, to }: FaultInForce, times: readonly number[]): number {
  return times.filter((time) => from <= time && time <= to).length;
}
