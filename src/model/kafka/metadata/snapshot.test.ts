import { expect, it } from "vitest";
import type { MetadataBatch, MetadataRecord } from "../../protocol/metadata-records.ts";
import { MetadataImage } from "./image.ts";
import { deltaBetween, imageOf, snapshotOf } from "./snapshot.ts";

const orders = { topicId: "A", partitionId: 0 };
const registration = { incarnationId: "b1-1", rack: null, fenced: false };
const RECORDS: readonly MetadataRecord[] = [
  { type: "LeaderChange", leaderId: 3001, voters: [3001] },
  { type: "FeatureLevel", name: "metadata.version", featureLevel: 21 },
  {
    type: "RegisterBroker",
    brokerId: 1,
    brokerEpoch: 2,
    ...registration,
    inControlledShutdown: false,
  },
  { type: "Topic", name: "orders", topicId: "A" },
  { type: "Config", resourceName: "orders", name: "min.insync.replicas", value: "2" },
  {
    type: "Partition",
    ...orders,
    replicas: [1, 2],
    isr: [1, 2],
    leader: 1,
    leaderEpoch: 0,
    partitionEpoch: 0,
  },
  { type: "PartitionChange", ...orders, replicas: [1, 3, 2], addingReplicas: [3], isr: [1] },
  { type: "PartitionChange", ...orders, leader: -1, lastKnownElr: [1] },
  { type: "ProducerIds", brokerId: 1, brokerEpoch: 2, nextProducerId: 1000 },
];

function imageAfter(count: number): MetadataImage {
  const image = new MetadataImage();
  for (const record of RECORDS.slice(0, count)) image.apply(record);
  return image;
}

function snapshotAfter(count: number) {
  const last: MetadataBatch = { baseOffset: 0, epoch: 4, records: [], prefixHash: 5 };
  return snapshotOf(imageAfter(count), last, 0);
}

it("restores the same image as the records it replaces", () => {
  for (let count = 1; count <= RECORDS.length; count++) {
    const image = imageAfter(count);
    const brokers = [...image.brokers.values()].map((broker) => {
      // A registration in a snapshot counts as being at the snapshot's last offset [BRK-8].
      return { ...broker, registeredAt: count - 1 };
    });
    const { brokers: loaded, ...others } = imageOf(snapshotAfter(count));
    expect([...loaded.values()]).toEqual(brokers);
    const { brokers: _, ...expected } = image;
    expect(others).toEqual(expected);
  }
});

it("gives a lagging broker each partition's latest state and the number of skipped changes", () => {
  const delta = deltaBetween(imageAfter(6), imageOf(snapshotAfter(8)));
  expect([...delta.partitions.keys()]).toEqual(["A"]);
  expect(delta.partitions.get("A")?.get(0)).toMatchObject({ leader: 1, partitionEpoch: 0 });
  expect(delta.skipped).toBe(1);
  expect([...delta.configuredTopics, ...delta.createdTopics, ...delta.deletedTopics]).toEqual([]);
});

it("deletes topics that it does not contain", () => {
  const delta = deltaBetween(imageAfter(8), imageOf(snapshotAfter(3)));
  expect(delta.deletedTopics.map(({ name }) => name)).toEqual(["orders"]);
});
