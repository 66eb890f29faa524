import { expect, it } from "vitest";
import { Stream } from "../../testing/stream.ts";

it.each([
  [[], [3], [1, 2, 3], true],
  [[2], [3], [1, 2], true],
  [[2], [3], [1, 3], false],
  [[3], [3], [1, 2, 3], false],
  [[], [2, 3], [1], false],
])("adding %j and removing %j with ISR %j is overdue: %s", (adding, removing, isr, isOverdue) => {
  for (const kraft of [true, false]) {
    const stream = new Stream({ features: { kraft } }).committed("a");
    const data = JSON.stringify({
      version: 3,
      topic_id: stream.topicId,
      partitions: { 0: [1, 2, 3] },
      adding_replicas: { 0: adding },
      removing_replicas: { 0: removing },
    });
    stream.txn({ type: "setData", path: "/brokers/topics/orders", data, version: 1 });
    expect(stream.isr(1, 0, isr).caught.includes("ReassignmentInSync")).toBe(kraft && isOverdue);
  }
});
