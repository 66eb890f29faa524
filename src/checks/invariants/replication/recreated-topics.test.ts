/** Leaders of a deleted topic whose name has been reused [C-28]. */
import { expect, it } from "vitest";
import { Stream } from "../../testing/stream.ts";

const DELETION = { kind: "TopicDeletionStarted", broker: 3, topic: "orders" } as const;
const PATH = "/brokers/topics/orders";

/**
 * After the deletion, broker 2 becomes leader of the old topic in epoch 3. Broker 1 leads the new
 * one.
 */
function story(late: "amid" | "before" | "after" | "never"): Stream {
  const stream = new Stream().committed("a");
  stream.state(DELETION);
  for (const broker of [1, 2, 3]) {
    const place = { topic: "orders", partition: 0 };
    stream.state({ kind: "ReplicaStopped", broker, ...place, deleted: true }).load(broker, 0);
  }
  stream.txn({ type: "delete", path: `${PATH}/partitions/0/state` });
  // The partition is deleted, but the topic is not yet.
  if (late === "amid") stream.lead(2, 3);
  stream.txn({ type: "delete", path: PATH });
  if (late === "before") stream.lead(2, 3);
  stream.topicId = "another";
  stream.assign(1, 2, 3).isr(1, 0, [1, 3], { version: 0 }).lead(1, 0, [1, 3]).follow(3, 1, 0);
  if (late === "after") {
    stream.topicId = "id";
    stream.lead(2, 0);
    stream.topicId = "another";
  }
  return stream.write(1, "x").fetch(3, 1).commit(1, 1).answer(1, 0);
}

it("depose no leader and cause no loss, whatever their epoch", () => {
  for (const late of ["amid", "before", "after", "never"] as const) {
    const stream = story(late);
    const partition = stream.invariants.shadow.partition("orders", 0);
    expect([late, partition.losses, partition.committed.end]).toEqual([late, [], 1]);
    expect(partition.replica(2).stray).toBe(late !== "never");
    expect(stream.caught).toEqual([]);
    // A leader of the new topic that lacks its records has lost them.
    stream.kill(1).isr(2, 1, [2, 3]).lead(2, 1, [2, 3]);
    expect(partition.losses).toHaveLength(1);
  }
});

it("are also ignored if another controller had to restart the deletion", () => {
  const stream = new Stream().committed("a").state(DELETION).delete(1).delete(2).delete(3);
  stream.txn({ type: "delete", path: `${PATH}/partitions/0/state` });
  // The controller fails before it has deleted the topic's own znode.
  stream.state(DELETION).txn({ type: "delete", path: PATH });
  stream.topicId = "another";
  stream.load(1, 0).load(2, 0).load(3, 0).assign(1, 2, 3).isr(1, 0, [1, 3], { version: 0 });
  stream.lead(1, 0, [1, 3]).follow(3, 1, 0).write(1, "x").fetch(3, 1).commit(1, 1).answer(1, 0);
  const partition = stream.invariants.shadow.partition("orders", 0);
  expect([partition.losses, partition.committed.end]).toEqual([[], 1]);
  stream.kill(1).isr(2, 1, [2, 3]).lead(2, 1, [2, 3]);
  expect(partition.losses).toMatchObject([{ from: 0, to: 1, leader: 2 }]);
  expect(partition.committed.end).toBe(0);
});
