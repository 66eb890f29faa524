/** Without sequence numbers, a leader cannot tell a retry from a new batch. */
import { defineCause } from "../cause.ts";
import { onRetry, retriesWithoutIdempotence, SentRecords } from "../shared/sent-records.ts";

export const SENT_AGAIN = defineCause({
  name: "sent-again",
  clause: "C-37",
  reason: "retries can duplicate records when idempotence is disabled",
  fact: "a producer without idempotence retried a record, which may therefore be stored twice",
  reach: "those records",
  producerSettings: { phrase: "retries without idempotence", applyTo: retriesWithoutIdempotence },
  remedies: ["idempotence", "longer-request-timeout"],
  waives: ["duplicate"],
  watch(context) {
    const again = context.use(SentRecords).listSends(context.waive);
    onRetry(context, (o) => again.of(o.partition, o.at).set(o.value, o.because));
  },
});
