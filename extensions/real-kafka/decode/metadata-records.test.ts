import { expect, it } from "vitest";
import { bytesToText } from "../../../src/protocol/bytes.ts";
import { readControlRecord, readMetadataRecord } from "./metadata-records.ts";

/** The values were written by a Kafka 4.4.0 controller. */
function record(base64: string) {
  const value = bytesToText(Buffer.from(base64, "base64"));
  return { timestamp: 0, key: "\0\0\0\u0002", value, headers: [] };
}

it.each([
  [
    "AQIAB29yZGVyc1L0l4CdzErFtgtEuS2UUpAA",
    { type: "Topic", name: "orders", topicId: "UvSXgJ3MSsW2C0S5LZRSkA" },
  ],
  [
    "AQMCAAAAAFL0l4CdzErFtgtEuS2UUpAEAAAAAgAAAAMAAAABBAAAAAIAAAADAAAAAQEBAAAAAgAAAAAAAAAABHh04BDGTu+qm5RYNewGRIJwCq49" +
      "jAKqGR9F8S3JJ0VIseIK2IgHvqgIEblvvOVhhAA=",
    {
      type: "Partition",
      partitionId: 0,
      replicas: [2, 3, 1],
      isr: [2, 3, 1],
      leader: 2,
      leaderEpoch: 0,
    },
  ],
  [
    "AREAAAAAAwAAAAAAAAALAQAB/w==",
    { type: "BrokerRegistrationChange", brokerId: 3, brokerEpoch: 11, fenced: false },
  ],
  ["AQEAAAAABAAAAAAAAAARAA==", { type: "UnregisterBroker", brokerId: 4, brokerEpoch: 17 }],
  ["AQ8AAAAAAQAAAAAAAAANAAAAAAAAA+gA", { type: "ProducerIds", brokerId: 1, nextProducerId: 1000 }],
  ["ARcAAQASEkJvb3RzdHJhcCByZWNvcmRz", { type: "NoOp" }],
])("reads %s", (value, expected) => {
  expect(readMetadataRecord(record(value))).toMatchObject(expected);
});

it("reads the quorum leader from a control record", () => {
  const leads = { type: "LeaderChange", leaderId: 3001, voters: [3001] };
  expect(readControlRecord(record("AAAAAAu5AgAAC7kAAgAAC7kAAA=="), [3001])).toEqual(leads);
});
