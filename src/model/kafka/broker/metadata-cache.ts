/**
 * The metadata cache of a broker [CTL-99]: filled by UpdateMetadata only, so it may lag arbitrarily.
 */

import { LEADER_DURING_DELETE, NO_LEADER } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type {
  MetadataPartition,
  MetadataResponse,
  MetadataTopic,
} from "../../../protocol/messages/cluster.ts";
import type {
  UpdateMetadataPartitionState,
  UpdateMetadataRequest,
} from "../../../protocol/messages/control.ts";
import type { MetadataView } from "../contracts.ts";

interface CachedTopic {
  readonly name: string;
  readonly topicId: string;
  /** By partition number. Missing states leave holes. */
  readonly partitions: (UpdateMetadataPartitionState | undefined)[];
}

export interface CachedMetadata {
  readonly topics: ReadonlyMap<string, CachedTopic>;
  readonly alive: ReadonlySet<number>;
}

/** The cached part of a broker registration [MET-9, MET-12]. */
export interface RegisteredBroker {
  readonly epoch: number;
  readonly fenced: boolean;
  readonly inControlledShutdown: boolean;
}

export class MetadataCache implements MetadataView {
  readonly #topics = new Map<string, CachedTopic>();
  readonly #alive = new Set<number>();
  /** Ascending by id. */
  #brokers: UpdateMetadataRequest["liveBrokers"] = [];
  /** Sender of the last update; -1 before the first. */
  controllerId = -1;
  removals = 0;
  /**
   * In KRaft, all registered brokers with their epochs. null with ZooKeeper, where only live
   * brokers are known.
   */
  registered: ReadonlyMap<number, RegisteredBroker> | null = null;
  readonly #updated: (cache: CachedMetadata) => void;

  constructor(updated: (cache: CachedMetadata) => void) {
    this.#updated = updated;
  }

  /** Replaces the live brokers and merges the partition states [CTL-34]. */
  update(request: UpdateMetadataRequest): void {
    this.controllerId = request.controllerId;
    this.#brokers = request.liveBrokers;
    this.#alive.clear();
    for (const { id } of request.liveBrokers) this.#alive.add(id);
    for (const { topicName, topicId, partitionStates } of request.topicStates) {
      let topic = this.#topics.get(topicName);
      if (topic === undefined || topic.topicId !== topicId) {
        topic = { name: topicName, topicId, partitions: [] };
        this.#topics.set(topicName, topic);
      }
      for (const state of partitionStates) {
        const deleted = state.leader === LEADER_DURING_DELETE;
        topic.partitions[state.partitionIndex] = deleted ? undefined : state;
        if (deleted) this.removals++;
      }
      if (topic.partitions.every((state) => state === undefined)) this.#topics.delete(topicName);
    }
    this.#updated({ topics: this.#topics, alive: this.#alive });
  }

  isAlive(brokerId: number): boolean {
    return this.#alive.has(brokerId);
  }

  rackOf(brokerId: number): string | null {
    return this.#brokers.find(({ id }) => id === brokerId)?.rack ?? null;
  }

  isKnown(brokerId: number): boolean {
    return this.registered?.has(brokerId) ?? this.#alive.has(brokerId);
  }

  get hasBrokerEpochs(): boolean {
    return this.registered !== null;
  }

  /**
   * True if a broker may join an ISR: it is unfenced and fetched with its current broker epoch
   * [MET-9].
   */
  mayJoin(brokerId: number, brokerEpoch: number, hasFetched: boolean): boolean {
    if (this.registered === null) return this.#alive.has(brokerId);
    if (!hasFetched) return false;
    const broker = this.registered.get(brokerId);
    if (broker === undefined || broker.fenced || broker.inControlledShutdown) return false;
    return brokerEpoch === -1 || brokerEpoch === broker.epoch;
  }

  isEarlierIncarnation(brokerId: number, brokerEpoch: number): boolean {
    const broker = this.registered?.get(brokerId);
    if (broker === undefined || broker.fenced || brokerEpoch === -1) return false;
    return brokerEpoch < broker.epoch;
  }

  /** Ascending by id. */
  liveBrokers(): UpdateMetadataRequest["liveBrokers"] {
    return this.#brokers;
  }

  contains(topic: string, partition: number): boolean {
    return this.#topics.get(topic)?.partitions[partition] !== undefined;
  }

  topicIdOf(topic: string): string | null {
    return this.#topics.get(topic)?.topicId ?? null;
  }

  topicNames(): string[] {
    return [...this.#topics.keys()].sort();
  }

  partitionCount(topic: string): number {
    return this.#topics.get(topic)?.partitions.length ?? 0;
  }

  containsTopic(topic: string): boolean {
    return this.#topics.has(topic);
  }

  /** The partition's leader (-1 if it has none) and epoch; null if the partition is unknown. */
  leaderOf(topic: string, partition: number): { leaderId: number; leaderEpoch: number } | null {
    const state = this.#topics.get(topic)?.partitions[partition];
    return state === undefined ? null : { leaderId: state.leader, leaderEpoch: state.leaderEpoch };
  }

  /** True when partitions 0 to `count` - 1 of a topic all have a leader [CTL-70]. */
  hasLeaders(topic: string, count: number): boolean {
    const partitions = this.#topics.get(topic)?.partitions;
    if (partitions === undefined || partitions.length < count) return false;
    for (let index = 0; index < count; index++) {
      const state = partitions[index];
      if (state === undefined || state.leader < 0) return false;
    }
    return true;
  }

  /** Builds a Metadata response. null requests all topics. */
  describe(names: readonly string[] | null, unknown: (topic: string) => number): MetadataResponse {
    const wanted = names ?? this.topicNames();
    return {
      brokers: this.#brokers.map(({ id, rack }) => ({ nodeId: id, rack })),
      controllerId: this.#alive.has(this.controllerId) ? this.controllerId : -1,
      topics: wanted.map((name): MetadataTopic => {
        const topic = this.#topics.get(name);
        if (topic === undefined) {
          return { errorCode: unknown(name), name, topicId: "", partitions: [] };
        }
        const states = topic.partitions.filter((state) => state !== undefined);
        return {
          errorCode: ErrorCode.NONE,
          name,
          topicId: topic.topicId,
          partitions: states.map((state) => this.#describePartition(state)),
        };
      }),
    };
  }

  #describePartition(state: UpdateMetadataPartitionState): MetadataPartition {
    const led = this.isKnown(state.leader);
    return {
      errorCode: led ? ErrorCode.NONE : ErrorCode.LEADER_NOT_AVAILABLE,
      partitionIndex: state.partitionIndex,
      leaderId: led ? state.leader : NO_LEADER,
      leaderEpoch: state.leaderEpoch,
      replicaNodes: state.replicas,
      isrNodes: state.isr,
      offlineReplicas: state.offlineReplicas,
    };
  }
}
