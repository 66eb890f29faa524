/** An expired batch leaves a gap, which the producer closes by renumbering the next ones [PRD-12]. */
import { defineCause, type Micros, mapIn, type PartitionShadow, time } from "../cause.ts";
import { Renumberings } from "../shared/renumberings.ts";
import { SentRecords } from "../shared/sent-records.ts";

/** The second is the error of a request whose batch could no longer be retried. */
const TIMED_OUT: readonly string[] = ["TIMEOUT", "REQUEST_TIMED_OUT"];

/** A record expired after it had been sent. */
interface Timeout {
  readonly at: Micros;
  readonly producerEpoch: number;
}

export const RENUMBERED_AFTER_TIMEOUT = defineCause({
  name: "renumbered-after-timeout",
  clause: "C-38",
  reason: "after one batch timed out, an idempotent producer resent the next ones as new",
  fact: "a batch timed out with an unknown result, and its producer then resent other batches for that partition in a new epoch",
  reach: "the records that it resent",
  remedies: ["longer-delivery-timeout", "one-in-flight"],
  waives: ["duplicate"],
  bug: {
    name: "renumbered-after-timeout",
    summary:
      "When a batch exceeds delivery.timeout.ms, an idempotent producer can resend the next ones in a new epoch, although their first attempts are stored too.",
    versions: { on: ["3.9", "4.4"] },
    harm: "duplicates records",
    scenario: "docs/finds/renumbered-after-timeout.yaml",
    evidence: "real",
    command: "trial run renumbered-after-timeout --seed 1 --real --clients java",
    needs: { has: ["pipelined-idempotence"] },
  },
  watch({ observers, shadow, facts, use, waive }) {
    // The same symptom in another library is that library's own bug.
    if ((facts.clientLibrary ?? "java") !== "java") return;
    const records = use(SentRecords).list(waive);
    const epochs = new Map<string, number>();
    const timeouts = new Map<PartitionShadow, Map<string, Timeout>>();
    observers.on("ProducerIdAssigned", ({ producer, producerEpoch }) => {
      epochs.set(producer, producerEpoch);
      // A restarted producer has the same name.
      if (producerEpoch <= 0) for (const own of timeouts.values()) own.delete(producer);
    });
    observers.on("RecordFailed", ({ producer, topic, partition, code, definite }, _node, at) => {
      if (!TIMED_OUT.includes(code) || definite || partition < 0) return;
      const producerEpoch = epochs.get(producer) ?? 0;
      mapIn(timeouts, shadow.partition(topic, partition)).set(producer, { at, producerEpoch });
    });
    use(Renumberings).resent.listen(({ partition, producer, value, firstEpoch, at, because }) => {
      const timeout = timeouts.get(partition)?.get(producer);
      if (timeout === undefined || timeout.producerEpoch < firstEpoch) return;
      const cause = `a write of ${producer} to ${partition.name} timed out at ${time(timeout.at)}`;
      records.of(partition, at).set(value, `${cause}; ${because}`);
    });
  },
});
