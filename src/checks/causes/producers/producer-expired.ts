/** A leader accepts any sequence number from a producer whose state has expired [PID-12]. */
import { defineCause, ORDER } from "../cause.ts";
import { OUTAGE, watchOvertakenBatches } from "../shared/overtaken-batches.ts";
import { Renumberings } from "../shared/renumberings.ts";
import { SentRecords } from "../shared/sent-records.ts";

const OF_RECORDS = ["SequenceContinuity", "duplicate", ...ORDER] as const;

export const PRODUCER_EXPIRED = defineCause({
  name: "producer-expired",
  clause: "C-38",
  reason: "the leader forgets a producer after producer.id.expiration.ms",
  fact: "an idempotent producer wrote nothing to a partition for `producer.id.expiration.ms`, so the leader could not recognize its retries or its late batches",
  reach:
    "the records that the producer had in flight to that partition, and its outage while the leader rejects batches that a later one has overtaken",
  remedies: ["longer-producer-memory"],
  waives: [...OF_RECORDS, ...OUTAGE],
  watch(context) {
    const { use, waive } = context;
    watchOvertakenBatches(context, true);
    const records = use(SentRecords).list(waive, OF_RECORDS);
    use(Renumberings).affected.listen((partition, value, { isExpired, at, because }) => {
      if (isExpired) records.of(partition, at).set(value, because);
    });
    use(Renumberings).jumped.listen((partition, { at, because }) => {
      waive({ at, because, partition, checks: ["SequenceContinuity"], until: at });
    });
  },
});
