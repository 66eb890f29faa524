/** Remembers what a topic held when it was deleted, so that the deletion does not hide an earlier loss. */
import type { KafkaShadow } from "../../../checks/invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow } from "../../../checks/invariants/shadow/partition-shadow.ts";
import type { ReplicaLog } from "../../../checks/invariants/shadow/replica-log.ts";
import { textOf } from "../../../model/clients/serializers.ts";
import { identityOf, type RecordBatch } from "../../../protocol/records.ts";
import type { Micros, Observers } from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";
import { incarnationOfKey, partitionNameOf } from "./topic-incarnations.ts";

interface LastLeader {
  /** The partition's name and the topic's incarnation. */
  readonly id: string;
  readonly broker: number;
  readonly since: Micros;
  readonly committed: ReplicaLog;
}

interface Contents {
  readonly at: Micros;
  readonly leaderSince: Micros;
  /** The values in the committed log and in the leader's. */
  readonly kept: ReadonlyMap<string, number>;
  /** The values on any replica. A deposed leader may not have truncated its own yet. */
  readonly anywhere: ReadonlyMap<string, number>;
}

/** The offset of each value's first copy. */
export function firstOffsets(batches: Iterable<RecordBatch>): Map<string, number> {
  const offsets = new Map<string, number>();
  for (const { baseOffset, records } of batches) {
    for (const [i, record] of records.entries()) {
      const value = textOf(identityOf(record) ?? "");
      if (!offsets.has(value)) offsets.set(value, baseOffset + i);
    }
  }
  return offsets;
}

export class DeletedTopics {
  readonly #leaders = new Map<PartitionShadow, LastLeader>();
  readonly #contents = new Map<string, Contents>();

  constructor(observers: Observers, shadow: KafkaShadow) {
    const topicIds = new Map<string, string[]>();
    observers.on("BecameLeader", ({ topic, partition: index, topicId, broker }, _node, since) => {
      const ids = listOf(topicIds, topic);
      if (!ids.includes(topicId)) ids.push(topicId);
      const partition = shadow.partition(topic, index);
      if (partition.deleting || partition.newestLeader?.broker !== broker) return;
      const id = `${partition.name} ${ids.indexOf(topicId) + 1}`;
      this.#leaders.set(partition, { id, broker, since, committed: partition.committed.log });
    });
    observers.on("ReplicaStopped", ({ topic, partition: index, broker, deleted }) => {
      const partition = shadow.partition(topic, index);
      if (deleted && this.#leaders.get(partition)?.broker === broker)
        this.#leaders.delete(partition);
    });
    observers.on("TopicDeletionStarted", ({ topic }, _node, at) => {
      // KRaft deletes a topic in one record, which has been applied by now.
      if (!shadow.view.topics.has(topic)) return;
      for (const partition of shadow.partitionsOf(topic)) this.#remember(partition, at);
    });
    shadow.view.onAssigned(({ topic, partition, assignment }, _before, { at }) => {
      if (assignment === null) this.#remember(shadow.partition(topic, partition), at);
    });
  }

  #remember(partition: PartitionShadow, at: Micros): void {
    const leader = this.#leaders.get(partition);
    if (leader === undefined || this.#contents.has(leader.id)) return;
    const valuesIn = (logs: readonly ReplicaLog[]): Map<string, number> =>
      firstOffsets(logs.flatMap((log) => [...log.everything()]));
    this.#contents.set(leader.id, {
      at,
      leaderSince: leader.since,
      kept: valuesIn([leader.committed, partition.replica(leader.broker).log]),
      anywhere: valuesIn(partition.replicas.flatMap((replica) => replica?.log ?? [])),
    });
  }

  /** True if a record that a leader acknowledged at `at` was already gone when its topic was deleted. */
  lacked(key: string, values: readonly string[], at: Micros): boolean {
    const contents = this.#contents.get(`${partitionNameOf(key)} ${incarnationOfKey(key)}`);
    if (contents === undefined || at >= contents.at) return false;
    const logs = at < contents.leaderSince ? [contents.kept] : [contents.kept, contents.anywhere];
    return !logs.some((log) => values.some((value) => log.has(value)));
  }
}
