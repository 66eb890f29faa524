/** A script for what the log cleaner keeps of tombstones, aborted records and transaction markers. */
import { type Flow, MILLISECOND } from "../../../sim/index.ts";
import type { Topic } from "./topic.ts";
import { TransactionalProducer } from "./transactional-producer.ts";

const SEGMENT_MS = 100;

export const COMPACTED = {
  "cleanup.policy": "compact",
  "segment.ms": `${SEGMENT_MS}`,
  "min.cleanable.dirty.ratio": "0.001",
  "min.compaction.lag.ms": "0",
  "delete.retention.ms": "1",
};

export function* compaction(topic: Topic): Flow<void> {
  const { script } = topic;
  const producer = new TransactionalProducer(topic, "writer", script.config["transaction.version"]);
  yield* producer.start();
  yield* topic.append(topic.batch("kept deleted replaced"));
  for (const [key, commits] of [
    ["kept", false],
    ["replaced", true],
    ["committed", true],
  ] as const) {
    yield* producer.append(key);
    yield* producer.finish(commits);
  }
  const idempotent = { producerId: 1_000_000_001, producerEpoch: 0 };
  const emptied = topic.batch("replaced", { ...idempotent, baseSequence: 0 });
  yield* topic.append(emptied);
  yield* topic.append(topic.batch("-deleted replaced"));

  // The cleaner returns to a log only if another segment has been rolled.
  function* remaining(): Flow<string[]> {
    yield* script.context.sleep(SEGMENT_MS * MILLISECOND);
    yield* topic.append(topic.batch("filler"));
    return (yield* topic.contents()).filter((one) => !one.endsWith("filler"));
  }
  yield* script.eventually("reading a compacted log", remaining, [
    "0:kept",
    "7:committed",
    "8:marker",
    "11:replaced",
  ]);
  yield* script.returns("retrying a compacted batch", topic.append(emptied), 9);
  const { records } = yield* script.succeeds(
    "Fetch of a compacted offset",
    topic.read({ fetchOffset: 9 }),
  );
  script.expect(
    "looking for a producer's emptied last batch",
    records[0]?.producerId,
    idempotent.producerId,
  );
}
