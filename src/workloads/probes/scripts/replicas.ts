/**
 * A script in which a partition loses a replica, rebuilds it, and is then led by it (KIP-107, KIP-320,
 * KIP-455).
 */
import type { Admin } from "../../../model/clients/api.ts";
import type { Flow } from "../../../sim/index.ts";
import { errorOf, PATIENCE_MS, select } from "./script.ts";
import type { Topic } from "./topic.ts";

const PRODUCER = { producerId: 1_000_000_002, producerEpoch: 0 };
const LAST_SEQUENCE = 2_147_483_647;

export function* replicas(topic: Topic, admin: Admin): Flow<void> {
  const { script } = topic;
  const [first, second, rebuilt] = topic.replicas;
  yield* topic.append(topic.batch("a"));
  // A broker accepts any sequence from an unknown producer. This one wraps around within the batch.
  const wrapping = topic.batch("b c d", { ...PRODUCER, baseSequence: LAST_SEQUENCE - 1 });
  yield* topic.append(wrapping);
  const topics = [{ name: topic.name, partitions: [{ partitionIndex: 0, offset: 1 }] }];
  const deletion = (broker: number): Flow<unknown> =>
    select(
      script.send(broker, "DeleteRecords", { topics, timeoutMs: 2 * PATIENCE_MS }),
      (response) => {
        const own = response.topics[0]?.partitions[0];
        return own?.errorCode === 0 ? own.lowWatermark : errorOf(own);
      },
    );
  yield* script.returns("DeleteRecords at a follower", deletion(second), "NOT_LEADER_OR_FOLLOWER");
  yield* script.returns("DeleteRecords with three replicas", deletion(first), 1);

  yield* reassign(topic, admin, [first, second]);
  for (const broker of [second, rebuilt])
    yield* script.fails(
      "Produce at a broker that does not lead",
      topic.write(topic.batch("stray"), {}, broker),
      "NOT_LEADER_OR_FOLLOWER",
    );
  yield* reassign(topic, admin, [rebuilt, second]);
  const bounds = (): Flow<unknown> =>
    select(topic.read({ fetchOffset: 1 }), (one) => [
      errorOf(one),
      one?.logStartOffset,
      one?.highWatermark,
    ]);
  yield* script.eventually("fetching the bounds of a rebuilt log", bounds, ["NONE", 1, 4]);
  yield* script.returns("retrying a batch at a new leader", topic.append(wrapping), 1);
  yield* script.fails(
    "a gap in the sequence at a new leader",
    topic.write(topic.batch("gap", { ...PRODUCER, baseSequence: 2 })),
    "OUT_OF_ORDER_SEQUENCE_NUMBER",
  );
  yield* topic.append(topic.batch("e", { ...PRODUCER, baseSequence: 1 }));
  yield* script.returns("reading a rebuilt log", topic.contents(1), ["1:b", "2:c", "3:d", "4:e"]);
  yield* script.fails(
    "Fetch in an old leader epoch",
    topic.read({ fetchOffset: 1, currentLeaderEpoch: 0 }),
    "FENCED_LEADER_EPOCH",
  );
  const diverged = yield* script.succeeds(
    "Fetch beyond the end of an epoch",
    topic.read({ fetchOffset: 5, lastFetchedEpoch: 0 }),
  );
  script.expect(
    "asking where a log diverges",
    [diverged.divergingEpoch?.epoch, diverged.divergingEpoch?.endOffset],
    [0, 4],
  );
}

/** Waits until the new replicas are in sync, and the first of them leads. */
function* reassign(topic: Topic, admin: Admin, to: readonly [number, number]): Flow<void> {
  yield* admin.alterPartitionReassignment({ topic: topic.name, partition: 0 }, to);
  topic.leader = to[0];
  const state = (): Flow<unknown> =>
    select(topic.describe(), (described) => {
      const own = described?.partitions.find(({ partitionIndex }) => partitionIndex === 0);
      return [own?.leaderId, own?.replicaNodes, own?.isrNodes.length];
    });
  yield* topic.script.eventually("describing a reassigned partition", state, [
    to[0],
    to,
    to.length,
  ]);
  yield* topic.awaitLeader(0);
}
