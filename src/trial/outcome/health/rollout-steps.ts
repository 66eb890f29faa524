/** Works out what the clients noticed during each step of a rollout. */
import type { StepSpan } from "../../../cluster/backend.ts";
import type { Micros } from "../../../sim/index.ts";
import type { Outage } from "../outcome.ts";
import type { RecordOutcomes } from "../records/records.ts";

/** One step of a rollout, and what the clients noticed. A record counts for the step in which it was sent. */
export interface StepResult extends StepSpan {
  /** The number of records that were acknowledged. */
  readonly acknowledged: number;
  /** The number of records that failed, were aborted, or have an unknown outcome. */
  readonly unacknowledged: number;
  /** The longest time from a send to its acknowledgment. */
  readonly slowestWrite: Micros;
  /** The longest part of a read outage that falls into the step. */
  readonly readOutage: Micros;
}

export function stepResults(
  steps: readonly StepSpan[],
  records: Pick<RecordOutcomes, "sentAt" | "endedAt" | "isAcknowledged">,
  outages: readonly Outage[],
): StepResult[] {
  return steps.map((step) => {
    const [from, to] = [step.from ?? Infinity, step.to ?? Infinity];
    const seen = { acknowledged: 0, unacknowledged: 0, slowestWrite: 0 };
    for (const [record, sentAt] of records.sentAt.entries()) {
      if (sentAt < from || sentAt >= to) continue;
      if (records.isAcknowledged(record)) {
        seen.acknowledged++;
        seen.slowestWrite = Math.max(
          seen.slowestWrite,
          (records.endedAt[record] as number) - sentAt,
        );
      } else seen.unacknowledged++;
    }
    const overlaps = outages
      .filter(({ of }) => of === "reads")
      .map((outage) => Math.min(to, outage.to) - Math.max(from, outage.from));
    return { ...step, ...seen, readOutage: Math.max(0, ...overlaps) };
  });
}
