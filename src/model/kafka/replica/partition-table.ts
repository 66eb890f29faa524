/** The partitions that a broker hosts, and the errors for those that it does not [REP-10]. */

import { ErrorCode } from "../../../protocol/errors.ts";
import type { LeaderIdAndEpoch } from "../../../protocol/messages/data.ts";
import type { MetadataView } from "../contracts.ts";
import type { Partition } from "./partition.ts";

export class PartitionTable {
  readonly #metadata: MetadataView;
  /** Topics are never removed. */
  readonly #byTopic = new Map<string, (Partition | undefined)[]>();
  /** Caches the last topic, since a request looks up the same one repeatedly. */
  #lastTopic = "";
  /** The partitions of `#lastTopic`. */
  #lastPartitions: readonly (Partition | undefined)[] = [];
  /** In order of creation, for iteration. */
  readonly #all: Partition[] = [];

  constructor(metadata: MetadataView) {
    this.#metadata = metadata;
  }

  get all(): readonly Partition[] {
    return this.#all;
  }

  get(topic: string, index: number): Partition | undefined {
    if (topic !== this.#lastTopic) {
      const partitions = this.#byTopic.get(topic);
      if (partitions === undefined) return undefined;
      this.#lastPartitions = partitions;
      this.#lastTopic = topic;
    }
    return this.#lastPartitions[index];
  }

  add(partition: Partition): void {
    let partitions = this.#byTopic.get(partition.topic);
    if (partitions === undefined) {
      partitions = [];
      this.#byTopic.set(partition.topic, partitions);
    }
    partitions[partition.index] = partition;
    this.#all.push(partition);
  }

  remove(partition: Partition): void {
    const partitions = this.#byTopic.get(partition.topic);
    if (partitions !== undefined) partitions[partition.index] = undefined;
    this.#all.splice(this.#all.indexOf(partition), 1);
  }

  /**
   * False until UpdateMetadata has listed the partition. Until then even its leader rejects
   * produce, fetch and DeleteRecords requests [REP-10]. The result is cached until the metadata
   * cache removes something.
   */
  isListed(partition: Partition): boolean {
    const { removals } = this.#metadata;
    if (partition.listedSince === removals) return true;
    if (!this.#metadata.contains(partition.topic, partition.index)) return false;
    partition.listedSince = removals;
    return true;
  }

  /** The error for a partition that is not hosted here, or not listed. */
  missing(topic: string, index: number): number {
    return this.#metadata.contains(topic, index)
      ? ErrorCode.NOT_LEADER_OR_FOLLOWER
      : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }

  /** The same for a request with a topic id. An empty id means that it has none. */
  missingOfId(topic: string, topicId: string, index: number): number {
    if (topicId !== "" && this.#metadata.topicIdOf(topic) !== topicId) {
      return ErrorCode.UNKNOWN_TOPIC_ID;
    }
    return this.missing(topic, index);
  }

  /**
   * The error for a partition hosted under a different topic id. The topic was re-created, and
   * either this broker or the client does not know yet.
   */
  otherTopic(topic: string, topicId: string): number {
    return this.#metadata.topicIdOf(topic) === topicId
      ? ErrorCode.INCONSISTENT_TOPIC_ID
      : ErrorCode.UNKNOWN_TOPIC_ID;
  }

  /**
   * The current leader, for errors that a client resolves by going there; null if unknown
   * (KIP-951).
   */
  leaderHint(topic: string, index: number, errorCode: number): LeaderIdAndEpoch | null {
    if (
      errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER &&
      errorCode !== ErrorCode.FENCED_LEADER_EPOCH
    ) {
      return null;
    }
    const partition = this.get(topic, index);
    if (partition !== undefined && partition.leaderId >= 0) {
      return { leaderId: partition.leaderId, leaderEpoch: partition.leaderEpoch };
    }
    return this.#metadata.leaderOf(topic, index);
  }
}
