/**
 * Completes the observations of the older versions that only stories run on. It changes each observation
 * in place, so it must subscribe before anything else does.
 */
import type { Observers } from "../../../src/sim/index.ts";

/**
 * A log file does not show why it was truncated. Before leader epochs (KIP-101), a follower cannot detect a
 * divergence and truncates to its own high watermark instead.
 */
export function attributeTruncationsToHighWatermark(observers: Observers): void {
  observers.on("LogTruncated", (truncation) => {
    if (truncation.reason === "divergence") Object.assign(truncation, { reason: "highWatermark" });
  });
}
