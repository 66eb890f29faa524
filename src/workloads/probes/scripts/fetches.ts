/** Scripts for requests with several partitions, waiting fetches and fetch sessions (KIP-74, KIP-227). */
import type { ResponseBody } from "../../../protocol/apis.ts";
import { type Flow, MILLISECOND } from "../../../sim/index.ts";
import { errorOf, PATIENCE_MS, select } from "./script.ts";
import { type Fetch, keysOf, type Position, type Topic } from "./topic.ts";

/** A fetch that waits this long outlasts the script's patience. */
const FOREVER = { maxWaitMs: 2 * PATIENCE_MS };

export function* fetches(topic: Topic): Flow<void> {
  yield* severalPartitions(topic);
  yield* waits(topic);
  yield* session(topic);
}

/** Returns the response's error, or else the records or the error of each partition. */
function summary(response: ResponseBody["Fetch"]): unknown {
  if (response.errorCode !== 0) return errorOf(response);
  const all = response.responses.flatMap(({ partitions }) => partitions);
  return Object.fromEntries(
    all.map((one) => [
      one.partitionIndex,
      one.errorCode === 0 ? keysOf(one.records).join(" ") : errorOf(one),
    ]),
  );
}

function* severalPartitions(topic: Topic): Flow<void> {
  const { script } = topic;
  const absent = "UNKNOWN_TOPIC_OR_PARTITION";
  const all = yield* topic.produce({
    0: topic.batch("a"),
    1: topic.batch("x"),
    9: topic.batch("z"),
  });
  script.expect("Produce with one unknown partition", all.map(errorOf), ["NONE", "NONE", absent]);
  const some = yield* topic.produce({
    0: topic.batch("b"),
    1: { ...topic.batch("y"), baseOffset: 5 },
  });
  script.expect("Produce with one invalid batch", some.map(errorOf), ["NONE", "INVALID_RECORD"]);
  const cases: [string, Partial<Position>[], Partial<Fetch>, unknown][] = [
    ["one unknown partition", [{ partition: 9 }, {}], {}, { 0: "0:a 1:b", 9: absent }],
    [
      "one future epoch",
      [{ currentLeaderEpoch: 9 }, { partition: 1 }],
      {},
      { 0: "UNKNOWN_LEADER_EPOCH", 1: "0:x" },
    ],
    [
      "one offset out of range",
      [{ fetchOffset: 9 }, { partition: 1, fetchOffset: 1 }],
      FOREVER,
      { 0: "OFFSET_OUT_OF_RANGE", 1: "" },
    ],
    // Only the first batch of a response may exceed the limits.
    ["room for one byte", [{}, { partition: 1 }], { maxBytes: 1 }, { 0: "0:a", 1: "" }],
    [
      "room for one byte after an empty partition",
      [{ fetchOffset: 2 }, { partition: 1 }],
      { maxBytes: 1 },
      { 0: "", 1: "0:x" },
    ],
    [
      "no room in the second partition",
      [{ partition: 1 }, { partitionMaxBytes: 1 }],
      {},
      { 0: "", 1: "0:x" },
    ],
    ["no minimum size", [{ fetchOffset: 2 }], { ...FOREVER, minBytes: 0 }, { 0: "" }],
  ];
  for (const [what, positions, fields, expected] of cases)
    script.expect(`Fetch with ${what}`, summary(yield* topic.fetch(positions, fields)), expected);
}

function* waits(topic: Topic): Flow<void> {
  const { script } = topic;
  const [first, second] = [topic.batch("c"), topic.batch("d")];
  const waiting = (minBytes: number): Flow<unknown> =>
    select(topic.fetch([{ fetchOffset: 2 }], { ...FOREVER, minBytes }), summary);
  const [forOne, forTwo] = [waiting(1), waiting(Math.floor(1.5 * first.sizeInBytes))];
  yield* script.context.sleep(20 * MILLISECOND);
  yield* topic.append(first);
  yield* script.returns("a Fetch that waits for any record", forOne, { 0: "2:c" });
  yield* topic.append(second);
  yield* script.returns("a Fetch that waits for two batches", forTwo, { 0: "2:c 3:d" });
  const expired = topic.fetch([{ fetchOffset: 3 }], { maxWaitMs: 50, minBytes: 10_000 });
  script.expect("a Fetch whose wait ends", summary(yield* expired), { 0: "3:d" });
}

function* session(topic: Topic): Flow<void> {
  const { script } = topic;
  const { sessionId } = yield* topic.fetch([{ fetchOffset: 4 }, { partition: 1, fetchOffset: 1 }], {
    sessionEpoch: 0,
  });
  script.expect(
    "asking for a fetch session",
    sessionId === 0 ? "no session" : "a session",
    "a session",
  );
  const next = (
    sessionEpoch: number,
    positions: Partial<Position>[] = [],
    fields: Partial<Fetch> = {},
  ): Flow<unknown> =>
    select(topic.fetch(positions, { sessionId, sessionEpoch, ...fields }), summary);
  yield* script.returns("an incremental Fetch without new records", next(1), {});
  for (const epoch of [1, 3])
    yield* script.returns(
      "Fetch in a wrong session epoch",
      next(epoch),
      "INVALID_FETCH_SESSION_EPOCH",
    );
  yield* topic.append(topic.batch("e"));
  for (const epoch of [2, 3])
    yield* script.returns("an incremental Fetch with new records", next(epoch), { 0: "4:e" });
  yield* script.returns(
    "an incremental Fetch from new offsets",
    next(4, [{ fetchOffset: 5 }, { partition: 1 }]),
    { 1: "0:x" },
  );
  const forgottenTopicsData = [{ topicId: "", topic: topic.name, partitions: [1] }];
  yield* script.returns(
    "a Fetch that forgets a partition",
    next(5, [], { forgottenTopicsData }),
    {},
  );
  yield* script.returns(
    "a Fetch that adds a partition",
    next(6, [{ partition: 1, fetchOffset: 1 }]),
    { 1: "" },
  );
  yield* script.returns("a Fetch that closes its session", next(-1), {});
  yield* script.returns("Fetch in a closed session", next(7), "FETCH_SESSION_ID_NOT_FOUND");
}
