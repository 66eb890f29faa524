/** Idempotence lasts only as long as the leader remembers the producer's last batches. */
import { defineCause, ORDER } from "../cause.ts";
import { OUTAGE, watchOvertakenBatches } from "../shared/overtaken-batches.ts";
import { Renumberings } from "../shared/renumberings.ts";
import { SentRecords } from "../shared/sent-records.ts";

const OF_RECORDS = ["duplicate", ...ORDER] as const;

export const PRODUCER_RENUMBERED = defineCause({
  name: "producer-renumbered",
  clause: "C-38",
  reason: "a leader could not match an idempotent producer's retry with its earlier batches",
  fact: "a leader had lost an idempotent producer's last batches, so it accepted a retry as new or made the producer reset its sequence numbers",
  reach:
    "the records that the producer had in flight to that partition, and its outage while the leader rejects batches that a later one has overtaken",
  remedies: ["one-in-flight", "longer-retention", "flush"],
  waives: [...OF_RECORDS, ...OUTAGE],
  bug: {
    name: "producer-state-lost",
    summary:
      "A leader that has lost an idempotent producer's last batches cannot recognize a retry, so a record can be stored twice or out of order.",
    versions: { on: ["3.9", "4.4"] },
    harm: "duplicates or reorders records",
    scenario: "docs/finds/producer-state-lost.yaml",
    evidence: "real",
    command:
      "trial compare producer-state-lost --kafka 4.4 && trial run producer-state-lost --seed 1 --real",
    needs: { has: ["pipelined-idempotence"] },
  },
  watch(context) {
    const { use, waive } = context;
    watchOvertakenBatches(context, false);
    const records = use(SentRecords).list(waive, OF_RECORDS);
    use(Renumberings).affected.listen((partition, value, { isExpired, at, because }) => {
      if (!isExpired) records.of(partition, at).set(value, because);
    });
  },
});
