/** When a broker may have dropped the state of a producer [PID-12]. */
import type { RecordBatch } from "../../../protocol/records.ts";
import { MILLISECOND, type Micros } from "../../../sim/index.ts";
import type { CheckContext } from "../invariant.ts";

/** Takes the producer's last batch in a log of that broker. */
export type MayHaveExpired = (broker: number, last: RecordBatch, at: Micros) => boolean;

/** A producer's age counts from the timestamp of its last batch to the broker's clock, which may be ahead. */
export function trackExpiry({
  observers,
  facts,
}: Pick<CheckContext, "observers" | "facts">): MayHaveExpired {
  /** By broker: the latest time that its clock has shown when it looked for expired producers. */
  const clocks = new Map<number, number>();
  const note = (broker: number, nowMillis: number): void =>
    void clocks.set(broker, Math.max(nowMillis, clocks.get(broker) ?? nowMillis));
  observers.onStep("ProducersScanned", ({ broker, nowMillis }) => note(broker, nowMillis));
  // A log also drops them when it restores a snapshot.
  observers.onStep("LogInspected", ({ broker, after, expiredAt }) => {
    const { producerIdExpirationMs = Infinity } = facts;
    if (after !== "election" && producerIdExpirationMs < Infinity)
      note(broker, expiredAt + producerIdExpirationMs);
  });
  return (broker, { maxTimestamp }, at) => {
    const { producerIdExpirationMs = Infinity, startDate = 0 } = facts;
    const now = Math.max(startDate + at / MILLISECOND, clocks.get(broker) ?? -Infinity);
    return now - maxTimestamp >= producerIdExpirationMs;
  };
}
