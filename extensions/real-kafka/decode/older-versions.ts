/**
 * Completes the observations of older inter-broker protocols. It changes each observation
 * in place, so it must subscribe before anything else does.
 */
import type { BrokerConfig } from "../../../src/model/kafka/config.ts";
import type { Observers } from "../../../src/sim/index.ts";

/**
 * A log file does not show why it was truncated. Before leader epochs (KIP-101), a follower cannot detect a
 * divergence and truncates to its own high watermark instead.
 */
export function attributeTruncationsToHighWatermark(
  observers: Observers,
  configOf: (broker: number) => BrokerConfig,
): void {
  observers.on("LogTruncated", (truncation) => {
    if (configOf(truncation.broker)["feature.truncation"] !== "hw") return;
    if (truncation.reason === "divergence") Object.assign(truncation, { reason: "highWatermark" });
  });
}
