/**
 * What the view of the cluster does not keep, and a story prints: the records of each replica, also of a
 * broker that is down, every state that was written, and the znodes.
 */
import { segmentOffsets } from "../model/kafka/log/segment.ts";
import type { KafkaObservation } from "../model/kafka/observations.ts";
import type { Leadership } from "../model/kafka/zookeeper/znodes.ts";
import { readMarker } from "../model/protocol/transaction-marker.ts";
import type { ClusterView } from "../observe/state/cluster-view.ts";
import { eachZnodeWrite } from "../observe/state/znodes.ts";
import { isRemoved, lastOffset, type RecordBatch } from "../protocol/records.ts";
import type { NodeObservation, PowerLoss, World } from "../sim/index.ts";

export interface LedgerRecord {
  readonly offset: number;
  readonly epoch: number;
  readonly value: string;
}

/** With the topic, the partition and the base offset. */
const SEGMENT_PATH = /([^/]+)-(\d+)\/(\d{20})\.log$/;

type Of<K extends KafkaObservation["kind"]> = Extract<KafkaObservation, { kind: K }>;
type Replica = { readonly broker: number; readonly topic: string; readonly partition: number };

export class Ledger {
  /** Every state that was written, in words, by partition name [A.1]. */
  readonly states = new Map<string, string[]>();
  /** Broker epochs of a broker's registrations, in order. */
  readonly brokerEpochs = new Map<number, number[]>();
  /** What ZooKeeper has committed. */
  readonly znodes = new Map<string, string>();
  readonly #records = new Map<string, LedgerRecord[]>();

  constructor(world: World, view: ClusterView) {
    const { observers } = world;
    view.onState(({ name, state }, _before, { restored }) => {
      if (state !== null && !restored) listIn(this.states, name).push(stateWords(state));
    });
    view.ensemble.onCommitted((txn) =>
      eachZnodeWrite(txn, (write) => {
        if (write.op === "delete") this.znodes.delete(write.path);
        else this.znodes.set(write.path, write.data);
      }),
    );
    observers.on<Of<"BrokerRegistered">>("BrokerRegistered", ({ broker, brokerEpoch }) => {
      listIn(this.brokerEpochs, broker).push(brokerEpoch);
    });
    observers.on<Extract<NodeObservation, { kind: "NodePoweredOff" }>>(
      "NodePoweredOff",
      ({ losses }, node) => this.#lostPower(world, view, node, losses),
    );
    const keep = (replica: Replica, kept: (offset: number) => boolean) => {
      const records = this.records(replica).filter(({ offset }) => kept(offset));
      this.#records.set(keyOf(replica), records);
    };
    observers.on<Of<"LogAppended">>("LogAppended", (o) => addRecords(this.records(o), o.batch));
    observers.on<Of<"LogLoaded">>("LogLoaded", (o) => keep(o, (offset) => offset < o.logEndOffset));
    observers.on<Of<"LogTruncated">>("LogTruncated", (o) => keep(o, (offset) => offset < o.to));
    observers.on<Of<"ReplicaStopped">>("ReplicaStopped", (o) => keep(o, () => !o.deleted));
    observers.on<Of<"LogCleaned">>("LogCleaned", (o) => {
      const gone = o.removed.flatMap(({ batch, positions }) =>
        positions.map((position) => batch.baseOffset + position),
      );
      keep(o, (offset) => !gone.includes(offset));
    });
  }

  /** What is left on the disk of a machine that lost power: the next start finds no more. */
  #lostPower(world: World, view: ClusterView, node: number, losses: readonly PowerLoss[]): void {
    const { disk, name } = world.node(node);
    const broker = Number(name.slice(1));
    for (const { path } of losses) {
      const [, topic, number, base] = SEGMENT_PATH.exec(path) ?? [];
      if (topic === undefined) continue;
      const file = disk.appendFile<RecordBatch>(path);
      const { intactLength } = file;
      const end = intactLength === 0 ? Number(base) : lastOffset(file.get(intactLength - 1)) + 1;
      const directory = path.slice(0, path.lastIndexOf("/") + 1);
      const next = segmentOffsets(disk, directory).find((offset) => offset > Number(base));
      const partition = Number(number);
      const left = this.records({ broker, topic, partition }).filter(
        ({ offset }) => offset < end || (next !== undefined && offset >= next),
      );
      this.#records.set(keyOf({ broker, topic, partition }), left);
      // The broker says so itself only when it starts.
      const replica = view.partition(topic, partition).replica(broker);
      if (next === undefined) replica.logEndOffset = end;
      replica.highWatermark = Math.min(replica.highWatermark, replica.logEndOffset);
    }
  }

  /** What a replica holds, in order of offset. */
  records(replica: Replica): LedgerRecord[] {
    return listIn(this.#records, keyOf(replica));
  }
}

/** `leader/leader epoch/partition epoch [ISR]`. */
export function stateWords({ leader, leaderEpoch, partitionEpoch, isr }: Leadership): string {
  return `${leader}/${leaderEpoch}/${partitionEpoch} [${isr.join(",")}]`;
}

function keyOf({ broker, topic, partition }: Replica): string {
  return `${topic}-${partition}/${broker}`;
}

function listIn<K, V>(lists: Map<K, V[]>, key: K): V[] {
  let list = lists.get(key);
  if (list === undefined) {
    list = [];
    lists.set(key, list);
  }
  return list;
}

function addRecords(records: LedgerRecord[], batch: RecordBatch): void {
  batch.records.forEach(({ key, value }, i) => {
    if (isRemoved(batch, i)) return;
    const offset = batch.baseOffset + i;
    const word = batch.isControl ? markerWord(batch) : wordOf(key, value);
    records.push({ offset, epoch: batch.partitionLeaderEpoch, value: word });
  });
}

/** The end of a transaction on this partition. */
export function markerWord(batch: RecordBatch): string {
  return readMarker(batch)?.committed === true ? "(commit)" : "(abort)";
}

/** `a`: a value without key. `k:a`: with key k. `k:~`: no value, a tombstone. */
export function keyAndValue(word: string): { key: string | null; value: string | null } {
  const colon = word.indexOf(":");
  if (colon < 0) return { key: null, value: word };
  const value = word.slice(colon + 1);
  return { key: word.slice(0, colon), value: value === "~" ? null : value };
}

/** As `keyAndValue` takes it. */
export function wordOf(key: string | null, value: string | null): string {
  return key === null ? (value ?? "null") : `${key}:${value ?? "~"}`;
}
