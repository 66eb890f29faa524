/** The bytes follow Kafka's AlterPartitionRequest.json. */
import { expect, test } from "vitest";
import { proposedIsrs } from "./alter-partition.ts";
import { incarnationIn } from "./controller-requests.ts";

const TOPIC = "00000000000000000000000000000001";
const TOPIC_ID = "AAAAAAAAAAAAAAAAAAAAAQ";

/** Builds a message with its length prefix. */
function message(...hex: readonly string[]): Uint8Array {
  const body = Buffer.from(hex.join("").replaceAll(" ", ""), "hex");
  const length = Buffer.alloc(4);
  length.writeInt32BE(body.length);
  return Buffer.concat([length, body]);
}

test("decodes the ISR that a leader proposes", () => {
  const bytes = message(
    "0038 0003 00000007 0002 6231 00", // key, version, correlation id, client id b1, no tags
    "00000001 0000000000000009 02", // broker, its epoch, one topic
    `${TOPIC} 02 00000000 00000004 03`, // one partition: 0, leader epoch 4, two members
    "00000001 0000000000000009 00 00000003 ffffffffffffffff 00",
    "00 00000006 00 00 00", // recovered, partition epoch 6
  );
  expect(proposedIsrs(bytes)).toMatchObject([
    {
      topicId: TOPIC_ID,
      partition: 0,
      isr: [1, 3],
      withoutEpoch: [3],
      leaderEpoch: 4,
      partitionEpoch: 6,
    },
  ]);
});

test.each([
  [0, "03 6162", "", { topic: "ab" }],
  [1, "03 6162", "00", { topic: "ab" }],
  [2, TOPIC, "00", { topicId: TOPIC_ID }],
])("decodes version %i, which has no broker epochs", (version, topic, recovery, name) => {
  const bytes = message(
    `0038 000${version} 00000007 0002 6231 00 00000001 0000000000000009 02`,
    `${topic} 02 00000005 00000004 03 00000001 00000003 ${recovery} 00000006 00 00 00`,
  );
  expect(proposedIsrs(bytes)).toMatchObject([
    { ...name, partition: 5, isr: [1, 3], withoutEpoch: [], leaderEpoch: 4, partitionEpoch: 6 },
  ]);
});

test("decodes the incarnation id of a broker registration", () => {
  const bytes = message(
    "003e 0004 00000001 0001 31 00", // the header
    `00000001 03 6162 ${TOPIC} 01 01 00`, // broker 1, cluster "ab", its incarnation, and more
  );
  expect(incarnationIn(bytes)).toBe(TOPIC_ID);
});
