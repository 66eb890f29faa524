import { expect, test } from "vitest";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { readReport } from "./probe-reports.ts";

test.each(["[3,1]", "Set(3,1)"])("reads a replica whose ISR is printed as %s", (isr) => {
  expect(readReport(`replica my-orders-12 null 3 4 5 ${isr} 9 6 7 8 2 1 6`)).toEqual({
    kind: "replica",
    lastStableOffset: 6,
    ...{ topic: "my-orders", partition: 12, topicId: "" },
    ...{ leader: 3, leaderEpoch: 4, partitionEpoch: 5, isr: [3, 1], isrUpdates: 9 },
    ...{ logStartOffset: 6, highWatermark: 7, logEndOffset: 8, activeSegment: 2, recoveryPoint: 1 },
  });
});

test("a replica without a role differs from one without a leader", () => {
  expect(readReport("replica a-0 x -2 -1 0 [] 1 0 0 0 0")).toMatchObject({ leader: null, isr: [] });
  expect(readReport("replica a-0 x -1 3 3 [] 1 0 0 0 0")).toMatchObject({ leader: -1 });
});

test("a missing field stops the trial and is named", () => {
  const read = () => readReport("missing kafka.cluster.Partition has no field leaderEpoch");
  expect(read).toThrow(CannotRunKafka);
  expect(read).toThrow("kafka.cluster.Partition has no field leaderEpoch");
});
