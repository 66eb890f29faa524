/** Takes a snapshot of a trial's partition after each of its `steps`. */
import { brokerConfigOf, rackOfBroker } from "../../../cluster/backend.ts";
import { ClusterHistory } from "../../../cluster/driver/cluster-history.ts";
import { topicConfig } from "../../../model/kafka/config.ts";
import { segmentOffsets, segmentPath } from "../../../model/kafka/log/segment.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import { lastOffset, type RecordBatch } from "../../../protocol/records.ts";
import { stringify } from "../../../scenario/facts.ts";
import type { Disk, SimNode } from "../../../sim/index.ts";
import { nameOfValue, type ReplicaPicture, type WatchedTrial, watchSteps } from "../pictures.ts";
import { type Promised, promisesIn } from "../promises.ts";
import {
  byOffset,
  type PartitionSnapshot,
  type ReplicaSnapshot,
  type ToldRecord,
} from "./snapshot.ts";

/**
 * Call it before the trial starts. As in the search, a snapshot numbers the brokers from 1. Only the model's
 * disks show what has been flushed.
 */
export function watchSnapshots(
  trial: WatchedTrial & { readonly isReal?: boolean },
  onStep: (index: number, snapshot: PartitionSnapshot) => void,
): void {
  const { world, view, scenario } = trial;
  const { name: topic = "", config = {} } = scenario.topics[0] ?? {};
  const minIsr = topicConfig(brokerConfigOf(scenario), stringify(config))["min.insync.replicas"];
  const history = new ClusterHistory(world, view);
  const directories = new Map<number, string>();
  world.observers.onStep("LogOpened", (opened) => {
    if (opened.topic === topic && !trial.isReal)
      directories.set(opened.broker, `${opened.root}${topic}-0/`);
  });
  const snapshotOf = (
    { broker, isUp, leadership, highWatermark, log }: ReplicaPicture,
    index: number,
  ): ReplicaSnapshot => {
    const node = world.nodeNamed(brokerName(broker)) as SimNode;
    const records = log.length === 0 ? [] : history.records({ topic, partition: 0, broker });
    const directory = directories.get(broker);
    return {
      broker: index + 1,
      rack: rackOfBroker(scenario, broker),
      isUp,
      leaderEpoch: isUp ? (leadership?.leaderEpoch ?? null) : null,
      log: records.map(({ value }) => nameOfValue(String(value))),
      epochs: records.map(({ epoch }) => epoch),
      highWatermark: isUp ? highWatermark : null,
      flushedOffset: directory === undefined ? 0 : flushedOffset(node.disk, directory),
    };
  };
  watchSteps(trial, (index, { leader, leaderEpoch, isr, replicas }) => {
    const told = (way: Promised["how"]): ToldRecord[] =>
      byOffset(
        promisesIn(trial).flatMap(({ record, offset, how }) =>
          how === way && offset !== null ? { record, offset } : [],
        ),
      );
    const numberOf = (id: number): number => replicas.findIndex(({ broker }) => broker === id) + 1;
    onStep(index, {
      leader: leader < 0 ? null : numberOf(leader),
      leaderEpoch,
      isr: isr.map(numberOf).sort(),
      elr: view.partition(topic, 0).state?.eligible?.map(numberOf).sort() ?? [],
      assigned: view.partition(topic, 0).assignment?.replicas.map(numberOf) ?? [],
      minIsr,
      replicas: replicas.map(snapshotOf),
      acknowledged: told("acknowledged"),
      read: told("read"),
    });
  });
}

export function flushedOffset(disk: Disk, directory: string): number {
  let end = 0;
  for (const base of segmentOffsets(disk, directory)) {
    const file = disk.appendFile<RecordBatch>(segmentPath(directory, base));
    if (file.claimedLength > 0) end = lastOffset(file.get(file.claimedLength - 1)) + 1;
    if (file.claimedLength < file.length) break;
  }
  return end;
}
