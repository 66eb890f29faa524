/**
 * A client's metadata cache: brokers, controller, and leaders with their epochs [CLI-4].
 *
 * Topic and partition entries are updated in place, so queues and positions can keep references to
 * them. The last seen leader epoch is kept even if a topic disappears from the responses.
 */

import { NO_EPOCH, NO_LEADER } from "../../../protocol/constants.ts";
import { ErrorCode, refreshesMetadata } from "../../../protocol/errors.ts";
import type { MetadataResponse, MetadataTopic } from "../../../protocol/messages/cluster.ts";
import type { LeaderIdAndEpoch } from "../../../protocol/messages/data.ts";
import type { OlderEpochReceived } from "../steps.ts";
import { METADATA, type MetadataDecisions } from "./decisions.ts";

export class PartitionMetadata {
  readonly topic: string;
  readonly partition: number;
  /** -1 if there is no leader or it is unknown. */
  leaderId: number = NO_LEADER;
  /** The newest leader epoch seen. It never decreases while the topic id stays the same. */
  leaderEpoch: number = NO_EPOCH;
  replicas: readonly number[] = [];
  isr: readonly number[] = [];
  offlineReplicas: readonly number[] = [];

  constructor(topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
  }
}

export class TopicMetadata {
  readonly name: string;
  topicId = "";
  /** True if the latest response for this topic had no error. */
  known = false;
  /** Index is the partition number. */
  readonly partitions: PartitionMetadata[] = [];
  /** Those that a recreated topic lacked, in order. Clients still refer to them, and they may return. */
  readonly removed: PartitionMetadata[] = [];

  constructor(name: string) {
    this.name = name;
  }
}

/** The effect of a Metadata response. */
export interface MetadataChange {
  /** A topic id, leader, epoch or partition count changed. */
  readonly changed: boolean;
  /** The response had errors that require another refresh. */
  readonly incomplete: boolean;
}

type ReportOlderEpoch = (step: Omit<OlderEpochReceived, "kind" | "client">) => void;

export class Metadata {
  readonly #topics = new Map<string, TopicMetadata>();
  readonly #decisions: MetadataDecisions;
  readonly #report: ReportOlderEpoch;
  brokers: readonly number[] = [];
  controllerId = -1;

  constructor(decisions: MetadataDecisions = METADATA, report: ReportOlderEpoch = () => {}) {
    this.#report = report;
    this.#decisions = decisions;
  }

  /** The topic if its partitions are known. */
  topic(name: string): TopicMetadata | null {
    const topic = this.#topics.get(name);
    return topic?.known === true ? topic : null;
  }

  partition(topic: string, partition: number): PartitionMetadata | null {
    return this.topic(topic)?.partitions[partition] ?? null;
  }

  /** The names of all known topics. */
  topicNames(): string[] {
    return [...this.#topics.values()].filter(({ known }) => known).map(({ name }) => name);
  }

  /** `complete` means that the response lists every topic. */
  update(response: MetadataResponse, complete = false): MetadataChange {
    this.brokers = response.brokers.map((broker) => broker.nodeId);
    this.controllerId = response.controllerId;
    let changed = false;
    let incomplete = false;
    for (const result of response.topics) {
      let topic = this.#topics.get(result.name);
      if (topic === undefined) {
        topic = new TopicMetadata(result.name);
        this.#topics.set(result.name, topic);
      }
      if (result.errorCode !== ErrorCode.NONE) {
        if (refreshesMetadata(result.errorCode)) incomplete = true;
        if (topic.known) changed = true;
        forget(topic);
        continue;
      }
      if (updateTopic(topic, result, this.#decisions, this.#report)) changed = true;
      for (const partition of result.partitions) {
        if (refreshesMetadata(partition.errorCode)) incomplete = true;
      }
    }
    if (complete) {
      const names = new Set(response.topics.map(({ name }) => name));
      for (const topic of this.#topics.values()) {
        if (names.has(topic.name) || !topic.known) continue;
        forget(topic);
        changed = true;
      }
    }
    return { changed, incomplete };
  }

  /** Falls back to the bootstrap servers. Only leader epochs are kept. */
  rebootstrap(): void {
    this.brokers = [];
    this.controllerId = -1;
    for (const topic of this.#topics.values()) forget(topic);
  }

  /** Applies a leader hint from a Produce or Fetch response (KIP-951). Returns true if it was newer. */
  updateLeader(partition: PartitionMetadata, hint: LeaderIdAndEpoch | null): boolean {
    if (hint === null || hint.leaderId < 0 || hint.leaderEpoch <= partition.leaderEpoch) {
      return false;
    }
    partition.leaderId = hint.leaderId;
    partition.leaderEpoch = hint.leaderEpoch;
    return true;
  }
}

function forget(topic: TopicMetadata): void {
  topic.known = false;
  for (const partition of topic.partitions) partition.leaderId = NO_LEADER;
}

function updateTopic(
  topic: TopicMetadata,
  response: MetadataTopic,
  { knowsRecreated }: MetadataDecisions,
  report: ReportOlderEpoch,
): boolean {
  const isRecreated = topic.topicId !== response.topicId;
  const recreated = isRecreated && knowsRecreated();
  let changed = !topic.known || recreated;
  topic.known = true;
  topic.topicId = response.topicId;
  const { partitions } = topic;
  for (const entry of response.partitions) {
    while (partitions.length <= entry.partitionIndex) {
      partitions.push(
        topic.removed.shift() ?? new PartitionMetadata(topic.name, partitions.length),
      );
      changed = true;
    }
    const partition = partitions[entry.partitionIndex] as PartitionMetadata;
    const [known, received] = [partition.leaderEpoch, entry.leaderEpoch];
    // Ignore stale metadata from a broker whose cache lags [CTL-99].
    if (recreated || received >= known) {
      if (partition.leaderId !== entry.leaderId || known !== received) changed = true;
      partition.leaderId = entry.leaderId < 0 ? NO_LEADER : entry.leaderId;
      partition.leaderEpoch = received;
      partition.replicas = entry.replicaNodes;
      partition.isr = entry.isrNodes;
      partition.offlineReplicas = entry.offlineReplicas;
    }
    if (received >= known) continue;
    const place = { topic: topic.name, partition: partition.partition };
    report({ ...place, isRecreated, known, received, cached: partition.leaderEpoch });
  }
  if (recreated) forgetUnlisted(topic, response);
  return changed;
}

/** A broker's cache may lack any partition of a recreated topic, and not just the last ones. */
function forgetUnlisted({ partitions, removed }: TopicMetadata, response: MetadataTopic): void {
  const listed = new Set(response.partitions.map(({ partitionIndex }) => partitionIndex));
  for (const partition of partitions) {
    if (listed.has(partition.partition)) continue;
    partition.leaderId = NO_LEADER;
    partition.leaderEpoch = NO_EPOCH;
  }
  const count = partitions.findLastIndex(({ partition }) => listed.has(partition)) + 1;
  removed.unshift(...partitions.splice(count));
}
