import { expect, it } from "vitest";
import type { MetadataRecord } from "../../model/protocol/metadata-records.ts";
import { type Observation, Observers } from "../../sim/index.ts";
import { ClusterView } from "./cluster-view.ts";

it("reports partitions added to a topic once, without repeating the existing ones", () => {
  const observers = new Observers();
  const view = new ClusterView(observers);
  const reported: string[] = [];
  view.onState(({ topic, partition }) => reported.push(`${topic}-${partition}`));
  let end = 0;
  const commit = (...records: MetadataRecord[]) => {
    const batch = { baseOffset: end, epoch: 1, records, prefixHash: end };
    end += records.length;
    const committed = { controller: 3001, epoch: 1, highWatermark: end, batches: [batch] };
    observers.emit({ kind: "MetadataCommitted", ...committed } as Observation, 0, end);
  };
  const made = (partitionId: number): MetadataRecord => {
    const state = { isr: [1, 2], leader: 1, leaderEpoch: 0, partitionEpoch: 0 };
    return { type: "Partition", topicId: "id", partitionId, replicas: [1, 2], ...state };
  };
  commit({ type: "Topic", name: "orders", topicId: "id" }, made(0), made(1));
  expect(reported).toEqual(["orders-0", "orders-1"]);
  commit(made(2), made(3));
  expect(reported.slice(2)).toEqual(["orders-2", "orders-3"]);
});
