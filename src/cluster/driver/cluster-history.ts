/**
 * History that the cluster view does not keep and a driver can be asked for: the records of each replica
 * (even on a broker that is down), every committed partition state, and the znodes.
 */
import { segmentOffsets } from "../../model/kafka/log/segment.ts";
import type { Leadership } from "../../model/kafka/zookeeper/znodes.ts";
import { readMarker } from "../../model/protocol/transaction-marker.ts";
import type { ClusterView, ReplicaView } from "../../observe/state/cluster-view.ts";
import { eachZnodeWrite } from "../../observe/state/znodes.ts";
import { isIntact, readBatchHeader, splitBatches } from "../../protocol/record-batch.ts";
import { isRemoved, lastOffset, type RecordBatch } from "../../protocol/records.ts";
import type { Disk, NodeObservation, PowerLoss, World } from "../../sim/index.ts";
import { listOf } from "../../util/maps.ts";
import type { StoredRecord } from "./types.ts";

/** Captures the topic, the partition and the base offset. */
const SEGMENT_PATH = /([^/]+)-(\d+)\/(\d{20})\.log$/;

type Replica = { readonly broker: number; readonly topic: string; readonly partition: number };

export class ClusterHistory {
  /** Every committed state, by partition name. [A.1] */
  readonly states = new Map<string, Leadership[]>();
  /** The broker epochs of each broker's registrations, oldest first. */
  readonly brokerEpochs = new Map<number, number[]>();
  /** The committed znodes, by path. */
  readonly znodes = new Map<string, string>();
  readonly #records = new Map<string, StoredRecord[]>();
  /** Log end offsets after a power loss. The view learns them only when the broker restarts. */
  readonly #survivingEnds = new Map<string, number>();
  readonly #view: ClusterView;

  constructor(world: World, view: ClusterView) {
    this.#view = view;
    const { observers } = world;
    view.onState(({ name, state }, _before, { restored }) => {
      if (state !== null && !restored) listOf(this.states, name).push(state);
    });
    view.ensemble.onCommitted((txn) =>
      eachZnodeWrite(txn, (write) => {
        if (write.op === "delete") this.znodes.delete(write.path);
        else this.znodes.set(write.path, write.data);
      }),
    );
    observers.on("BrokerRegistered", ({ broker, brokerEpoch }) => {
      listOf(this.brokerEpochs, broker).push(brokerEpoch);
    });
    observers.on<Extract<NodeObservation, { kind: "NodePoweredOff" }>>(
      "NodePoweredOff",
      ({ losses }, node) => this.#lostPower(world, node, losses),
    );
    const keep = (replica: Replica, kept: (offset: number) => boolean) => {
      const records = this.records(replica).filter(({ offset }) => kept(offset));
      this.#records.set(keyOf(replica), records);
    };
    observers.on("LogAppended", (o) => {
      this.records(o).push(...recordsOf(o.batch));
    });
    observers.on("LogLoaded", (o) => {
      this.#survivingEnds.delete(keyOf(o));
      keep(o, (offset) => offset < o.logEndOffset);
    });
    observers.on("LogTruncated", (o) => keep(o, (offset) => offset < o.to));
    observers.on("ReplicaStopped", (o) => keep(o, () => !o.deleted));
    observers.on("LogCleaned", (o) => {
      const gone = o.removed.flatMap(({ batch, positions }) =>
        positions.map((position) => batch.baseOffset + position),
      );
      keep(o, (offset) => !gone.includes(offset));
    });
  }

  /** Drops the records that a power loss removed from the disk. */
  #lostPower(world: World, node: number, losses: readonly PowerLoss[]): void {
    const { disk, name } = world.node(node);
    const broker = Number(name.slice(1));
    for (const { path } of losses) {
      const [, topic, number, base] = SEGMENT_PATH.exec(path) ?? [];
      if (topic === undefined) continue;
      const { segments, end = Number(base) } = remainsOf(disk, path);
      const next = segments.find((offset) => offset > Number(base));
      const partition = Number(number);
      const left = this.records({ broker, topic, partition }).filter(
        ({ offset }) => offset < end || (next !== undefined && offset >= next),
      );
      this.#records.set(keyOf({ broker, topic, partition }), left);
      if (next === undefined) this.#survivingEnds.set(keyOf({ broker, topic, partition }), end);
    }
  }

  /** The records of a replica, in offset order. */
  records(replica: Replica): StoredRecord[] {
    return listOf(this.#records, keyOf(replica));
  }

  /** The observed state of a replica, limited to what has survived on its disk. */
  replica(id: Replica): Omit<ReplicaView, "begin" | "end"> {
    const replica = this.#view.partition(id.topic, id.partition).replica(id.broker);
    const end = this.#survivingEnds.size === 0 ? undefined : this.#survivingEnds.get(keyOf(id));
    if (end === undefined) return replica;
    const logEndOffset = Math.min(end, replica.logEndOffset);
    return { ...replica, logEndOffset, highWatermark: Math.min(end, replica.highWatermark) };
  }
}

/** Returns the base offsets of a log's segments, and the end of this one unless it is empty. */
function remainsOf(disk: Disk, path: string): { segments: readonly number[]; end?: number } {
  const external = disk.readExternal(path);
  if (external === null) {
    const segments = segmentOffsets(disk, path.slice(0, path.lastIndexOf("/") + 1));
    const file = disk.appendFile<RecordBatch>(path);
    const { intactLength } = file;
    return intactLength === 0
      ? { segments }
      : { segments, end: lastOffset(file.get(intactLength - 1)) + 1 };
  }
  const segments = external.siblings
    .filter((name) => name.endsWith(".log"))
    .map((name) => Number.parseInt(name, 10))
    .sort((a, b) => a - b);
  const batches = splitBatches(external.bytes);
  const torn = batches.findIndex((batch) => !isIntact(batch));
  const last = batches[(torn < 0 ? batches.length : torn) - 1];
  if (last === undefined) return { segments };
  const { baseOffset, lastOffsetDelta } = readBatchHeader(last).fields;
  return { segments, end: baseOffset + lastOffsetDelta + 1 };
}

function keyOf({ broker, topic, partition }: Replica): string {
  return `${topic}-${partition}/${broker}`;
}

/** The records of a batch, without those that compaction removed. */
export function recordsOf(batch: RecordBatch): StoredRecord[] {
  return batch.records.flatMap(({ key, value, alias }, i) => {
    if (isRemoved(batch, i)) return [];
    const position = { offset: batch.baseOffset + i, epoch: batch.partitionLeaderEpoch };
    if (!batch.isControl) return { ...position, key, value, ...(alias !== undefined && { alias }) };
    return { ...position, key: null, value: readMarker(batch)?.committed ? "(commit)" : "(abort)" };
  });
}
