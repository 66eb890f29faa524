/**
 * The step rule for retention. Records that retention deletes are exempt from the loss checks, so nothing
 * else would notice a broker that deletes too much.
 */
import type { SegmentExpired } from "../../../model/kafka/steps.ts";
import { failure, type Problem, prefixed } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { replicaRule, stepRule } from "./step-rule.ts";

export const RETENTION_STEPS = {
  guarantees: {
    RetentionAsConfigured: stepRule(
      "Retention deletes only committed segments that are below the log start offset, older than retention.ms, or in excess of retention.bytes.",
      "[LOG-40], [LOG-41], KIP-33, KAFKA-5634",
    ),
  },
  watch: watchRetention,
} satisfies Invariants;

function watchRetention({ observers, kafka, check }: CheckContext): void {
  const rule = replicaRule(kafka, check("RetentionAsConfigured"));
  observers.onStep("SegmentExpired", (step, _node, at) => {
    const problem = retentionProblem(step);
    rule(step, at, prefixed(`deleted its log up to offset ${step.endOffset},`, problem));
  });
}

function retentionProblem(step: SegmentExpired): Problem | null {
  const { endOffset, logStartOffset, highWatermark, ageMs, remainingBytes, config } = step;
  if (endOffset <= logStartOffset) return null;
  if (endOffset > highWatermark)
    return failure("uncommitted", `above its high watermark ${highWatermark}`);
  const { "retention.ms": retentionMs, "retention.bytes": retentionBytes } = config;
  if (!config["cleanup.policy"].includes("delete"))
    return failure("compacted", "although the topic is only compacted");
  if (retentionMs >= 0 && ageMs > retentionMs) return null;
  if (retentionBytes >= 0 && remainingBytes >= retentionBytes) return null;
  const text = `including a record that is ${ageMs} ms old, with retention.ms=${retentionMs} and retention.bytes=${retentionBytes}`;
  return failure("early", text);
}
