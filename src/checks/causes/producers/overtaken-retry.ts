/** Without sequence numbers, a leader appends batches in the order in which they arrive. */
import { defineCause, ORDER, quoted, time } from "../cause.ts";
import { onRetry, retriesWithoutIdempotence, SentRecords } from "../shared/sent-records.ts";

export const OVERTAKEN_RETRY = defineCause({
  name: "overtaken-retry",
  clause: "C-24",
  reason: "retries can reorder records when idempotence is disabled",
  fact: "a producer without idempotence retried a batch while later batches were in flight",
  reach: "the order of those records",
  producerSettings: {
    phrase: "retries without idempotence, and several requests in flight",
    applyTo: (producer) => retriesWithoutIdempotence(producer) && producer.maxInFlight > 1,
  },
  remedies: ["idempotence", "one-in-flight"],
  waives: ORDER,
  watch(context) {
    const { use, waive } = context;
    const overtaken = use(SentRecords).listSends(waive);
    onRetry(context, ({ partition, value, at, because, producer }) => {
      const own = overtaken.of(partition, at);
      if (producer === undefined) own.set(value, because);
      else if (producer.maxInFlight > 1) {
        const cause = `producer ${producer.name} is not idempotent, has up to ${producer.maxInFlight} requests in`;
        own.set(value, `${cause} flight, and sent ${quoted(value)} again at ${time(at)}`);
      }
    });
  },
});
