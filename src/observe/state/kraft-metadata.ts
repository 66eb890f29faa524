/**
 * Translates committed KRaft records into calls to metadata.ts. It works record by record, so every
 * change to a partition within a batch is reported.
 */

import { MetadataImage, type PartitionImage } from "../../model/kafka/metadata/image.ts";
import type {
  Leadership,
  ReplicaAssignment,
  TopicNode,
} from "../../model/kafka/zookeeper/znodes.ts";
import type {
  ClearElrRecord,
  MetadataBatch,
  MetadataRecord,
} from "../../model/protocol/metadata-records.ts";
import { BROKER_RESOURCE } from "../../protocol/constants.ts";
import type { Micros } from "../../sim/index.ts";
import type { Commit, Metadata } from "./metadata.ts";
import { markerOf, replayMetadata } from "./metadata-transactions.ts";
import type { QuorumView } from "./quorum-view.ts";

export class KRaftMetadata {
  readonly #quorum: QuorumView;
  readonly #metadata: Metadata;
  #image = new MetadataImage();
  /** Epoch of the quorum leader that wrote the latest record. */
  #epoch = 0;
  /** Newly created partitions whose topic has not been reported yet. */
  #made: number[] = [];

  constructor(quorum: QuorumView, metadata: Metadata) {
    this.#quorum = quorum;
    this.#metadata = metadata;
    quorum.onCommitted((batch, at) => this.#read(batch, at));
    quorum.onForgotten(({ kept, at }) => {
      this.#epoch = kept.at(-1)?.epoch ?? this.#epoch;
      this.#restore(replayMetadata(kept).records, at);
    });
  }

  #read({ baseOffset, records, epoch }: MetadataBatch, at: Micros): void {
    this.#epoch = epoch;
    const commit: Commit = { at, fenced: true, restored: false };
    for (const [index, record] of records.entries()) {
      if (markerOf(record) === "abort")
        this.#restore(replayMetadata(this.#quorum.committed, baseOffset + index + 1).records, at);
      if (record.type === "ClearElr") {
        this.#cleared(record, commit);
        continue;
      }
      const before =
        record.type === "RemoveTopic" ? this.#image.topics.get(record.topicId) : undefined;
      this.#image.apply(record);
      if (before !== undefined) this.#removed(before.name, before.partitions, commit);
      else this.#report(record, records[index + 1], commit);
    }
    this.#reportSettings(records);
  }

  /** The settings in one batch take effect together. */
  #reportSettings(records: readonly MetadataRecord[]): void {
    const { configs, brokerConfigs } = this.#image;
    const topics = new Set<string>();
    for (const record of records) {
      if (record.type === "Topic") topics.add(record.name);
      if (record.type !== "Config") continue;
      const { resourceName: name, resourceType } = record;
      if (resourceType !== BROKER_RESOURCE) topics.add(name);
      else this.#metadata.settings({ type: "broker", name }, brokerConfigs.get(name) ?? {});
    }
    for (const name of topics)
      this.#metadata.settings({ type: "topic", name }, configs.get(name) ?? {});
  }

  /** Applies a ClearElr record, which changes only partitions with a non-empty ELR. */
  #cleared(record: ClearElrRecord, commit: Commit): void {
    const topics = this.#image.clearedBy(record).map((topicId) => {
      const partitions = this.#image.topics.get(topicId)?.partitions ?? [];
      return { topicId, partitions, known: [...partitions] };
    });
    this.#image.apply(record);
    for (const { topicId, partitions, known } of topics) {
      this.#restoreTopic(topicId, partitions, known, commit);
    }
  }

  #report(record: MetadataRecord, next: MetadataRecord | undefined, commit: Commit): void {
    const metadata = this.#metadata;
    switch (record.type) {
      case "LeaderChange":
        metadata.controllerEpoch(this.#epoch, commit);
        metadata.controller(record.leaderId, commit);
        return;
      case "Partition":
        this.#made.push(record.partitionId);
        // Report the topic only after its last new partition.
        if (next?.type === "Partition" && next.topicId === record.topicId) return;
        this.#topic(record.topicId, commit);
        return;
      case "PartitionChange": {
        const partition = this.#image.partition(record.topicId, record.partitionId);
        if (partition === undefined) return;
        const { replicas, addingReplicas, removingReplicas } = record;
        if ((replicas ?? addingReplicas ?? removingReplicas) !== undefined) {
          metadata.assignment(
            partition.topic,
            partition.partition,
            assignmentOf(partition),
            commit,
          );
        }
        metadata.state(partition.topic, partition.partition, this.#stateOf(partition), commit);
        return;
      }
      case "RegisterBroker":
      case "UnregisterBroker":
      case "BrokerRegistrationChange": {
        const broker = this.#image.brokers.get(record.brokerId);
        metadata.broker(record.brokerId, broker !== undefined && !broker.fenced, commit);
        return;
      }
      default:
        return;
    }
  }

  /** Reports the assignment first, because partition states are checked against it. */
  #topic(topicId: string, commit: Commit): void {
    const topic = this.#image.topics.get(topicId);
    if (topic === undefined) return;
    this.#metadata.topic(topic.name, this.#topicNode(topicId), commit);
    const made = new Set(this.#made);
    for (const partition of topic.partitions) {
      if (!made.has(partition.partition)) continue;
      this.#metadata.state(topic.name, partition.partition, this.#stateOf(partition), commit);
    }
    this.#made = [];
  }

  /** Reports how a topic differs from its known state, which may have had more partitions. */
  #restoreTopic(
    topicId: string,
    partitions: readonly PartitionImage[],
    known: readonly PartitionImage[],
    commit: Commit,
  ): void {
    const name = this.#image.topics.get(topicId)?.name ?? "";
    this.#metadata.topic(name, this.#topicNode(topicId), commit);
    for (const partition of partitions) {
      if (known[partition.partition]?.partitionEpoch === partition.partitionEpoch) continue;
      this.#metadata.state(name, partition.partition, this.#stateOf(partition), commit);
    }
    for (const { partition } of known.slice(partitions.length)) {
      this.#metadata.state(name, partition, null, commit);
    }
  }

  #removed(name: string, partitions: readonly PartitionImage[], commit: Commit): void {
    for (const { partition } of partitions) this.#metadata.state(name, partition, null, commit);
    this.#metadata.topic(name, null, commit);
    this.#metadata.settings({ type: "topic", name }, null);
  }

  #topicNode(topicId: string): TopicNode {
    const partitions = this.#image.topics.get(topicId)?.partitions ?? [];
    return {
      topicId,
      partitions: partitions.map(assignmentOf),
    };
  }

  #stateOf(partition: PartitionImage): Leadership {
    const { leader, leaderEpoch, isr, leaderRecoveryState, partitionEpoch } = partition;
    const { eligibleLeaderReplicas: eligible, lastKnownElr } = partition;
    const state = { leader, leaderEpoch, isr, leaderRecoveryState, partitionEpoch };
    const others = eligible.length + lastKnownElr.length > 0 ? { eligible } : {};
    return { ...state, controllerEpoch: this.#epoch, ...others };
  }

  /** Rebuilds the metadata after the quorum has lost committed records, or has aborted them. */
  #restore(kept: readonly MetadataRecord[], at: Micros): void {
    const before = this.#image;
    this.#image = new MetadataImage();
    for (const record of kept) this.#image.apply(record);
    const commit: Commit = { at, fenced: false, restored: true };
    for (const { topicId, name, partitions } of before.topics.values()) {
      if (!this.#image.topics.has(topicId)) this.#removed(name, partitions, commit);
    }
    for (const [topicId, { partitions }] of this.#image.topics) {
      const known = before.topics.get(topicId)?.partitions ?? [];
      const isSame = ({ partition, partitionEpoch }: PartitionImage) =>
        known[partition]?.partitionEpoch === partitionEpoch;
      if (known.length !== partitions.length || !partitions.every(isSame)) {
        this.#restoreTopic(topicId, partitions, known, commit);
      }
    }
    for (const id of new Set([...before.brokers.keys(), ...this.#image.brokers.keys()])) {
      const broker = this.#image.brokers.get(id);
      this.#metadata.broker(id, broker !== undefined && !broker.fenced, commit);
    }
  }
}

function assignmentOf({
  replicas,
  addingReplicas,
  removingReplicas,
}: PartitionImage): ReplicaAssignment {
  return { replicas, addingReplicas, removingReplicas };
}
