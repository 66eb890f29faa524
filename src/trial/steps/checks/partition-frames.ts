/**
 * Shows one partition of an ordinary trial as a property sees it. A frame is cheap to take, because it only
 * refers to the logs. It becomes a snapshot if the property is called with it.
 */
import { brokerConfigOf, rackOf } from "../../../cluster/backend.ts";
import type { ClusterHistory } from "../../../cluster/driver/cluster-history.ts";
import type { StoredRecord } from "../../../cluster/driver/types.ts";
import { topicConfig } from "../../../model/kafka/config.ts";
import type { Leadership } from "../../../model/kafka/zookeeper/znodes.ts";
import type { PartitionView } from "../../../observe/state/partition-view.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import { brokerIds } from "../../../scenario/cluster/broker-ids.ts";
import { stringify } from "../../../scenario/facts.ts";
import type { SimNode } from "../../../sim/index.ts";
import type { TrialParts } from "../../extension.ts";
import type { RecordNames } from "./record-names.ts";
import {
  type PartitionSnapshot,
  type ReplicaSnapshot,
  sealed,
  type ToldRecord,
} from "./snapshot.ts";
import { flushedOffset } from "./watch-snapshots.ts";

/** What all partitions of a trial share. */
export interface FrameSources extends Pick<TrialParts, "cluster" | "scenario"> {
  readonly history: ClusterHistory;
  readonly names: RecordNames;
}

interface ReplicaFrame extends Omit<ReplicaSnapshot, "log" | "epochs" | "flushedOffset"> {
  /** Only its first `count` entries belong to the frame. */
  readonly records: readonly StoredRecord[];
  readonly count: number;
  readonly logStartOffset: number;
}

export interface Frame extends Omit<PartitionSnapshot, "replicas" | "acknowledged" | "read"> {
  readonly replicas: readonly ReplicaFrame[];
  /** The number of records that a consumer could read so far. */
  readonly readable: number;
}

/** Stands in a log where a replica lacks a record that nothing has deleted. */
const MISSING = { record: "", epoch: -1 };

export class PartitionFrames {
  /** By broker ID, the folder of its log. A broker that has lost its disk has null. */
  readonly directories = new Map<number, string | null>();
  readonly #sources: FrameSources;
  readonly #partition: PartitionView;
  /** The IDs of the brokers that have had a replica. A property knows them by their positions. */
  readonly #brokers: number[] = [];
  readonly #read: ToldRecord[] = [];
  /** By offset, the last record that was readable there. */
  readonly #committed: { readonly record: string; readonly epoch: number }[] = [];
  readonly #minIsr: number;
  /** The records before this one were sent to a deleted partition with the same name. */
  readonly #firstRecord: string;
  /** In a recreated partition, the brokers that have had a role. Others may still have the former log. */
  readonly #current: Set<number> | null;
  #isCompacted = false;

  constructor(sources: FrameSources, partition: PartitionView, isRecreated: boolean) {
    const { scenario } = sources;
    const { config = {} } = scenario.topics.find(({ name }) => name === partition.topic) ?? {};
    this.#sources = sources;
    this.#partition = partition;
    this.#firstRecord = isRecreated ? sources.names.nextIn(partition.name) : "";
    this.#current = isRecreated ? new Set() : null;
    this.#minIsr = topicConfig(brokerConfigOf(scenario), stringify(config))["min.insync.replicas"];
  }

  noteRole(broker: number): void {
    this.#current?.add(broker);
  }

  noteCompaction(): void {
    this.#isCompacted = true;
  }

  /** Call it when a leader's high watermark has moved. */
  noteReadable(broker: number, from: number, to: number): void {
    const records = this.#recordsOn(broker);
    const first = records.findLastIndex(({ offset }) => offset < from) + 1;
    for (const stored of records.slice(first).filter(({ offset }) => offset < to)) {
      const [record, { offset, epoch }] = [this.#nameOf(stored), stored];
      if (this.#committed[offset]?.record !== record) this.#read.push(sealed({ record, offset }));
      this.#committed[offset] = { record, epoch };
    }
  }

  /** Returns null while the partition does not exist. */
  take(state: Leadership | null = this.#partition.state): Frame | null {
    const { assignment, topic } = this.#partition;
    if (state === null || assignment === null) return null;
    const assigned = assignment.replicas.map((id) => this.#numberOf(id));
    const sorted = (ids: readonly number[] = []): number[] =>
      ids.map((id) => this.#numberOf(id)).sort((a, b) => a - b);
    return {
      leader: state.leader < 0 ? null : this.#numberOf(state.leader),
      leaderEpoch: state.leaderEpoch,
      isr: sorted(state.isr),
      elr: sorted(state.eligible),
      assigned,
      minIsr: this.#sources.cluster.view.settings.minIsrOn(state.leader, topic) ?? this.#minIsr,
      replicas: this.#brokers.map((id) => this.#frameOf(id)),
      readable: this.#read.length,
    };
  }

  /** The acknowledgments and the flushed offsets are the present ones, so call it at the next change. */
  snapshotOf({ replicas, readable, ...control }: Frame): PartitionSnapshot {
    return sealed({
      ...control,
      replicas: replicas.map((replica) => this.#snapshotOfReplica(replica)),
      acknowledged: this.#sources.names.acknowledgedIn(this.#partition.name, this.#firstRecord),
      read: this.#read.slice(0, readable).sort((a, b) => a.offset - b.offset),
    });
  }

  #numberOf(id: number): number {
    return this.#brokers.indexOf(id) + 1 || this.#brokers.push(id);
  }

  #directoryOn(broker: number): string | null | undefined {
    return this.#current?.has(broker) === false ? null : this.directories.get(broker);
  }

  #recordsOn(broker: number): StoredRecord[] {
    const { topic, partition } = this.#partition;
    if (this.#directoryOn(broker) === null) return [];
    return this.#sources.history.records({ topic, partition, broker });
  }

  #frameOf(id: number): ReplicaFrame {
    const { cluster, scenario } = this.#sources;
    const { running } = cluster.world.nodeNamed(brokerName(id)) as SimNode;
    const { role, leaderEpoch, highWatermark, logStartOffset } = this.#partition.replica(id);
    const records = this.#recordsOn(id);
    const directory = this.#directoryOn(id);
    const end = (records.at(-1)?.offset ?? logStartOffset - 1) + 1;
    return {
      broker: this.#numberOf(id),
      rack: rackOf(scenario, brokerIds(scenario.cluster).indexOf(id)),
      isUp: running,
      leaderEpoch: running && role === "leader" && directory !== null ? leaderEpoch : null,
      highWatermark: running ? Math.min(highWatermark, directory === null ? 0 : end) : null,
      records,
      count: records.length,
      logStartOffset: directory === null ? 0 : logStartOffset,
    };
  }

  /** The search has no retention or compaction, so a property still sees the records that those deleted. */
  #snapshotOfReplica({ records, count, logStartOffset, ...own }: ReplicaFrame): ReplicaSnapshot {
    const entries: (typeof MISSING)[] = [];
    const fillUpTo = (end: number): void => {
      for (let offset = entries.length; offset < end; offset++) {
        const isDeleted = offset < logStartOffset || this.#isCompacted;
        entries.push((isDeleted && this.#committed[offset]) || MISSING);
      }
    };
    for (const stored of records.slice(0, count).filter(({ offset }) => offset >= logStartOffset)) {
      fillUpTo(stored.offset);
      entries[stored.offset] = { record: this.#nameOf(stored), epoch: stored.epoch };
    }
    fillUpTo(logStartOffset);
    return {
      ...own,
      log: entries.map(({ record }) => record),
      epochs: entries.map(({ epoch }) => epoch),
      flushedOffset: Math.min(entries.length, this.#flushedOn(own.broker)),
    };
  }

  #flushedOn(number: number): number {
    const id = this.#brokers[number - 1] as number;
    const directory = this.#directoryOn(id);
    const { disk } = this.#sources.cluster.world.nodeNamed(brokerName(id)) as SimNode;
    const { logStartOffset } = this.#partition.replica(id);
    return directory ? Math.max(logStartOffset, flushedOffset(disk, directory)) : 0;
  }

  /** The markers of transactions and tombstones have no value of their own. */
  #nameOf({ key, value, offset, epoch }: StoredRecord): string {
    const isAnonymous = value === null || (key === null && /^\((commit|abort)\)$/.test(`${value}`));
    const identity = isAnonymous ? `${value} ${offset} ${epoch}` : String(value);
    return this.#sources.names.of(this.#partition.name, identity);
  }
}
