/** The order in which fetches serve partitions, which must be as if nothing idle were ever skipped. */
import { expect, it } from "vitest";
import { RandomStreams } from "../../../sim/index.ts";
import { seeds } from "../../../util/testing/samples.ts";
import { batch, fetchRequest, TestCluster } from "./testing/cluster.ts";

const BATCH = batch("a").sizeInBytes;

/** Kafka's rule. `order` maps partitions to fetch offsets, and `ends` has their numbers of batches. */
function serve(order, ends, maxBytes, partitionMaxBytes, isIncremental) {
  const served = [];
  let left = maxBytes;
  for (const [partition, offset] of [...order]) {
    const available = (ends[partition] - offset) * BATCH;
    const limit = Math.max(Math.min(left, partitionMaxBytes), served.length === 0 ? BATCH : 0);
    const bytes = Math.min(available, limit);
    if (bytes < BATCH) continue;
    served.push([partition, Math.floor(bytes / BATCH)]);
    left = Math.max(0, left - bytes);
    if (isIncremental && order.delete(partition)) order.set(partition, offset);
  }
  return served;
}

it.each(seeds(12, 500))("a session serves its partitions in Kafka's order (seed %i)", (seed) => {
  const random = new RandomStreams(String(seed)).stream("order");
  const count = random.pick([3, 9, 60]);
  const cluster = new TestCluster({ brokers: 1, partitions: count });
  cluster.elect(1);
  cluster.run(100);
  const ends = Array(count).fill(0);
  const append = (partition, batches) => {
    ends[partition] += batches;
    cluster.produce(1, Array(batches).fill("a").join(" "), 1, partition);
  };
  for (let partition = 0; partition < count; partition++)
    if (random.chance(2, 3)) append(partition, random.between(1, 30));
  const maxBytes = random.between(BATCH, 8 * BATCH);
  const partitionMaxBytes = random.between(BATCH, 3 * BATCH);
  const order = new Map();
  let changed = new Map(ends.map((_, partition) => [partition, 0]));
  let sessionId = 0;
  let total = 0;
  for (let sessionEpoch = 0; sessionEpoch < 80; sessionEpoch++) {
    const other = random.between(1, count - 1);
    const forgotten = order.has(other) && !changed.has(other) && random.chance(1, 8) ? [other] : [];
    if (!order.has(other)) changed.set(other, 0);
    for (const [partition, offset] of changed) order.set(partition, offset);
    for (const partition of forgotten) order.delete(partition);
    const partitions = [...changed].map(
      ([partition, fetchOffset]) =>
        fetchRequest({ partition, fetchOffset, partitionMaxBytes }, -1, 0).topics[0].partitions[0],
    );
    const request = {
      ...fetchRequest({}, -1, 5),
      sessionId,
      sessionEpoch,
      maxBytes,
      // Such a fetch is parked, and reads its partitions twice.
      minBytes: random.pick([1, 1, 100 * BATCH]),
      topics: [{ topic: "t", topicId: "", partitions }],
      forgottenTopicsData: [{ topic: "t", topicId: "", partitions: forgotten }],
    };
    let response = null;
    cluster.manager(1).fetch(request, (sent) => {
      response = sent;
    });
    cluster.run(10);
    const served = response.responses
      .flatMap((topic) => topic.partitions)
      .filter(({ records }) => records.length > 0)
      .map(({ partitionIndex, records }) => [partitionIndex, records.length]);
    expect(served).toEqual(serve(order, ends, maxBytes, partitionMaxBytes, sessionEpoch > 0));
    total += served.length;
    sessionId = response.sessionId;
    changed = new Map(served.map(([index, batches]) => [index, order.get(index) + batches]));
    for (let i = random.between(0, 3); i > 0; i--) append(random.between(0, count - 1), 1);
  }
  expect(total).toBeGreaterThan(40);
});

it("waiting fetches are answered in the order in which they arrived, whichever session is older", () => {
  const cluster = new TestCluster({ brokers: 1 });
  cluster.elect(1);
  cluster.run(100);
  const open = () => {
    let id = 0;
    cluster.manager(1).fetch({ ...fetchRequest({}, -1, 0), sessionEpoch: 0 }, ({ sessionId }) => {
      id = sessionId;
    });
    return id;
  };
  const [first, second, third] = [open(), open(), open()];
  const answered = [];
  for (const sessionId of [third, first, second]) {
    const request = { ...fetchRequest({}, -1, 500), sessionId, sessionEpoch: 1, topics: [] };
    cluster.manager(1).fetch(request, () => answered.push(sessionId));
  }
  cluster.produce(1, "a");
  cluster.run(10);
  expect(answered).toEqual([third, first, second]);
});
