/**
 * StreamedOnce: with transactions, each input record of a stream application takes effect exactly
 * once, as seen by the final reader [TXN-63]. With at-least-once processing, deviations are only
 * reported.
 */

import { failure } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { DeletedRecords } from "../logs/deleted-records.ts";
import { NO_DATA_LOSS } from "../premises.ts";
import { beginsTopic } from "../shadow/partition-shadow.ts";
import { StreamEffects } from "./stream-effects.ts";
import { StreamTracker } from "./stream-tracker.ts";
import { hasMore } from "./sum-of-transfers.ts";

export const STREAMS = {
  guarantees: {
    StreamedOnce: {
      description:
        "Each record that an application consumes, transforms and produces in transactions takes effect exactly once.",
      source: "C-60, [TXN-63]",
      promisedWhen: `${NO_DATA_LOSS}; consumers use read_committed`,
      clauses: ["C-60"],
    },
  },
  watch: watchStreams,
} satisfies Invariants;

function watchStreams(context: CheckContext): void {
  const { observers, facts, kafka } = context;
  const check = context.check("StreamedOnce");
  const { streams } = facts;
  if (streams === undefined) return;
  const tracker = new StreamTracker(observers, streams);
  const deleted = new DeletedRecords(observers, kafka, () => streams.to);
  kafka.onStateWritten((partition, write) => {
    if (!beginsTopic(write)) return;
    if (partition.topic === streams.from) tracker.forget(partition.partition);
    if (partition.topic === streams.to) tracker.forgetResults(partition.partition);
  });
  context.onFinish((at) => {
    const { partitions = 0 } = facts.topics.find(({ name }) => name === streams.to) ?? {};
    const isRead = (partition: number) =>
      !hasMore(kafka.partition(streams.to, partition), tracker.reached.get(partition) ?? 0);
    const whole = Array.from({ length: partitions }, (_, i) => i).every(isRead);
    for (const record of deleted.all()) tracker.addDeleted(record);
    const effects = new StreamEffects(tracker, whole, facts.startDate);
    context.effects.streams = effects;
    if (!streams.exactlyOnce) return;
    check.evaluated += effects.account().records;
    for (const flaw of effects.flaws) {
      const { fate: outcome, partition, offset, description, result } = flaw;
      if (outcome === "late") continue;
      const came = outcome === "twice" ? "took effect twice" : "had no effect";
      const observed = `offset ${offset} of ${streams.from}-${partition} ${came}: ${description}`;
      const place = tracker.places.get(result ?? "");
      const where =
        place === undefined
          ? { partition: kafka.partition(streams.from, partition), offset }
          : { partition: kafka.partition(streams.to, place.partition), offset: place.offset };
      // Either of two results may be the one that should not have taken effect.
      const others = flaw.effects.filter((value) => value !== result);
      const subject = { ...where, record: result, ...(others.length > 0 && { others }) };
      // One result that is stored twice has the cause of any other duplicate.
      const isRepeated = outcome === "twice" && others.length === 0;
      check.fail(at, failure(outcome, observed), {
        ...subject,
        ...(isRepeated && { excusedAs: "duplicate" }),
      });
    }
  });
}
