/** A request on which its producer has given up may still be on its way. */
import { defineCause, quoted, time } from "../cause.ts";
import { SentRecords } from "../shared/sent-records.ts";

export const ABANDONED_SEND = defineCause({
  name: "abandoned-send",
  clause: "C-14",
  reason: "a send without a result can still be stored, after later records",
  fact: "a producer gave up on a record without learning the result, and a broker stored it",
  reach: "the order of that record",
  remedies: ["retries", "longer-delivery-timeout", "longer-request-timeout"],
  waives: ["OrderPerKey", "nonmonotonic-send"],
  watch({ observers, facts, shadow, use, waive }) {
    // For OrderPerKey, the trial finds the cause in the final logs.
    const abandoned = use(SentRecords).listSends(waive, ["nonmonotonic-send"]);
    observers.on("RecordFailed", (o, _node, at) => {
      if (o.definite || o.value === null || o.partition < 0) return;
      // A reordering dates from the sends, so the waivers open now, even if their cause comes later.
      const own = abandoned.of(shadow.partition(o.topic, o.partition), at);
      if (facts.producers.find(({ name }) => name === o.producer)?.idempotent !== false) return;
      const cause = `${o.producer} gave up on ${quoted(o.value)} at ${time(at)}`;
      own.set(o.value, `${cause}, and the broker stored it all the same`);
    });
  },
});
