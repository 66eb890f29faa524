/** Compares a patched trial with the same trial on unpatched Kafka. */
import type { PatchDifference } from "../../../src/campaign/results/patch-difference.ts";
import type { RealKafka } from "../../../src/cluster/backend.ts";
import { otherTrialOf } from "../../../src/trial/judge/change-coverage.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import { runTrial, type TrialOptions } from "../../../src/trial/trial.ts";
import { firstDifference } from "./first-difference.ts";
import { Trace } from "./trace.ts";

export interface PatchComparison {
  readonly firstDifference: PatchDifference;
  /** Absent if the runs are incomparable. */
  readonly unpatched?: Pick<TrialResult, "status" | "fingerprint">;
}

export function withoutPatch<Kafka extends Partial<RealKafka>>(kafka: Kafka): Kafka {
  const { patch: _patch, base: _base, ...rest } = kafka;
  return rest as Kafka;
}

/** `trace` belongs to the patched `result`. This runs the unpatched trial, unless it would start differently. */
export function compareWithUnpatched(
  result: TrialResult,
  trace: Trace,
  options: TrialOptions,
): PatchComparison {
  const reason = otherTrialOf(result);
  if (reason !== undefined) return { firstDifference: { kind: "incomparable", reason } };
  const baseline = new Trace();
  const { status, fingerprint } = runTrial(baseline.recording(options));
  const unpatched = { status, fingerprint };
  const found = firstDifference(baseline.events, trace.events);
  if (found === null) {
    return {
      unpatched,
      firstDifference: { kind: fingerprint === result.fingerprint ? "none" : "internal" },
    };
  }
  const at = found.shiftedAt ?? found.at;
  const hasChangeRun = trace.changeRanAt !== null && trace.changeRanAt <= at;
  return { unpatched, firstDifference: hasChangeRun ? found : { kind: "unrelated", at } };
}
