import { expect, test } from "vitest";
import { readBrokerLine } from "./broker-lines.ts";

const ID = "E2sBNX0IQ5yCk1euFLmhCw";
const LOG = "[UnifiedLog partition=a-b-0, dir=/logs]";

test.each([
  [
    `Leader a-b-0 with topic id Some(${ID}) starts at leader epoch 2 from offset 9 ` +
      "with partition epoch 5, high watermark 7, ISR [1,3]",
    { kind: "leads", topic: "a-b", topicId: ID, partitionEpoch: 5, highWatermark: 7, isr: [1, 3] },
  ],
  [
    "Follower a-1 starts at leader epoch 3 from offset 9. Current leader is -1.",
    { kind: "follows", partition: 1, leaderEpoch: 3, leader: -1 },
  ],
  [
    `${LOG} Incremented log start offset to 12 due to leader offset increment`,
    { kind: "starts at", log: "a-b-0", offset: 12, reason: "leader" },
  ],
  [`${LOG} Truncating to offset 4`, { kind: "cuts", log: "a-b-0" }],
  [
    "DEBUG [Partition a-b-0 broker=2] High watermark updated from (offset=3, segment=[0:90]) " +
      "to (offset=12, segment=[9:70])",
    { kind: "commits", log: "a-b-0", offset: 12 },
  ],
])("%s", (line, said) => {
  expect(readBrokerLine(line)).toMatchObject(said);
});

test("a truncation that has no effect is ignored", () => {
  expect(readBrokerLine(`${LOG} Truncating to 0 has no effect`)).toBeNull();
});
