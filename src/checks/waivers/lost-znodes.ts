/**
 * Committed state that ZooKeeper lost. Servers fsync before they respond, so a loss needs a disk that lied
 * or was wiped [C-1g], and a majority of healthy disks must prevent it [I-15].
 *
 * The checks of the ensemble are waived until its servers agree again. Kafka is affected only if a server
 * leads without the lost transactions: the whole cluster until its brokers and controller have replaced
 * their lost znodes, and a partition whose state was rolled back until it is in sync in a new leader epoch.
 */
import type { KafkaObservation } from "../../model/kafka/observations.ts";
import type { ZooKeeperObservation } from "../../model/zookeeper/observations.ts";
import type { ForgottenTxns } from "../../observe/state/ensemble.ts";
import { brokerIdOf, eachZnodeWrite } from "../../observe/state/znodes.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { CheckName } from "../catalogue.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow, StateWrite } from "../invariants/shadow/partition-shadow.ts";
import type { Disks } from "./disks.ts";
import { isInSync } from "./divergence.ts";
import { ENSEMBLE, REPEATS, SKIPS, STALLED, UNFOUNDED } from "./groups-of-checks.ts";
import type { Waiver, WaiverRegistry } from "./registry.ts";

type ZkLogLoaded = Extract<ZooKeeperObservation, { kind: "ZkLogLoaded" }>;
type ControllerTookOver = Extract<KafkaObservation, { kind: "ControllerTookOver" }>;

const ID = "zookeeper-lost-state";
const CONTROLLER_ZNODE = /^\/controller(_epoch)?$/;
const PARTITION_ZNODE = /^\/isr_change_notification\/|^\/brokers\/topics\/.*\/state$/;
/** What clients saw of a partition that had two leaders in one epoch. */
const OF_HISTORY: readonly CheckName[] = [
  "lost-write",
  "inconsistent-offsets",
  ...SKIPS,
  ...REPEATS,
];

interface Parts {
  readonly shadow: KafkaShadow;
  readonly registry: WaiverRegistry;
  readonly disks: Disks;
}

/** A partition whose state was rolled back. */
interface RolledBack {
  /** The highest lost leader epoch. Brokers ignore states up to it. */
  readonly leaderEpoch: number;
  readonly because: string;
  readonly waiver: Waiver;
}

export class LostZnodes {
  readonly #parts: Parts;
  /** The failure of the last disk that lost transactions, or null once that is repaired. */
  #cause: string | null = null;
  readonly #clusterWide: Waiver[] = [];
  /** The servers that lost transactions. */
  readonly #servers = new Set<number>();
  /** The highest zxid that the ensemble lost, or 0. Clients that have seen it cannot connect below it. */
  #lostZxid = 0;
  /** The former length of the history. Each transaction up to it replaces a lost one. */
  #lostLength = 0;
  /** The paths of lost broker registrations, until they are created again. */
  readonly #unregistered = new Set<string>();
  #controllerEpoch = 0;
  /** True from the loss of a controller election until there is one with an epoch that is new. */
  #awaitsController = false;
  /** Kafka does not recover from losing a topic, an assignment or a setting. */
  #isRecoverable = true;
  readonly #rolledBack = new Map<PartitionShadow, RolledBack>();

  constructor(observers: Observers, parts: Parts) {
    this.#parts = parts;
    const { shadow } = parts;
    observers.on<ZkLogLoaded>("ZkLogLoaded", ({ server }, node, at) =>
      this.#loaded(server, node, at),
    );
    shadow.zooKeeper.onForgotten((forgotten) => this.#forgotten(forgotten));
    shadow.zooKeeper.onCommitted((txn, _zxid, at) => {
      if (this.#cause === null) return;
      eachZnodeWrite(txn, ({ op, path }) => {
        if (op === "create") this.#unregistered.delete(path);
      });
      this.#closeIfRecovered(at);
    });
    observers.on("ZkSnapshotInstalled", (_o, _node, at) => this.#closeIfRecovered(at));
    observers.on<ControllerTookOver>("ControllerTookOver", ({ controllerEpoch }, _node, at) => {
      if (controllerEpoch <= this.#controllerEpoch) return;
      this.#controllerEpoch = controllerEpoch;
      this.#awaitsController = false;
      this.#closeIfRecovered(at);
    });
    shadow.onStateWritten((partition, write) => this.#written(partition, write));
  }

  #loaded(server: number, node: number, at: Micros): void {
    const { shadow, registry, disks } = this.#parts;
    const { drops, forgotten } = shadow.zooKeeper;
    const drop = drops.at(-1);
    if (drop?.at !== at || drop.server !== server) return;
    const cause = disks.ofServer(server, node, drop.since);
    if (cause === null) return;
    this.#cause = cause;
    this.#servers.add(server);
    const earlier = forgotten.length;
    const isReached = (): boolean => forgotten.length > earlier;
    this.#clusterWide.push(
      registry.open(ID, { at, because: cause, checks: ENSEMBLE }),
      registry.open(ID, { at, because: () => this.#explain(cause), isReached }),
    );
  }

  #explain(cause: string): string {
    const last = this.#parts.shadow.zooKeeper.forgotten.at(-1);
    return last === undefined
      ? cause
      : `${cause}; server ${last.server} has led without it since ${time(last.at)}`;
  }

  #forgotten({ from, zxids, restored }: ForgottenTxns): void {
    if (this.#cause === null) return;
    this.#lostZxid = Math.max(this.#lostZxid, zxids.at(-1) ?? 0);
    this.#lostLength = Math.max(this.#lostLength, from + zxids.length);
    for (const server of this.#parts.shadow.zooKeeper.servers.keys()) this.#servers.add(server);
    for (const { path, znode } of restored) {
      if (brokerIdOf(path) !== null) this.#unregistered.add(path);
      else if (CONTROLLER_ZNODE.test(path)) this.#awaitsController = true;
      else if (!PARTITION_ZNODE.test(path) || (znode === null && path.endsWith("/state")))
        this.#isRecoverable = false;
    }
  }

  #closeIfRecovered(at: Micros): void {
    if (this.#cause === null || !this.#isRecoverable) return;
    if (this.#awaitsController || this.#unregistered.size > 0) return;
    const { shadow, registry } = this.#parts;
    const { zooKeeper } = shadow;
    const { lastCommitted, lastCommittedHash, leader } = zooKeeper;
    if (leader === null || lastCommitted <= this.#lostZxid) return;
    if (zooKeeper.zxids.length < this.#lostLength) return;
    for (const id of this.#servers) {
      if (zooKeeper.server(id).hashAt(lastCommitted) !== lastCommittedHash) return;
    }
    for (const waiver of this.#clusterWide.splice(0)) waiver.close(at);
    const because = this.#explain(this.#cause);
    const wasKafkaAffected = this.#lostZxid > 0;
    this.#cause = null;
    this.#lostZxid = 0;
    this.#servers.clear();
    if (!wasKafkaAffected) return;
    for (const partition of shadow.partitions) {
      if (!isInSync(partition))
        registry.open(ID, { at, because, partition, checks: UNFOUNDED, untilInSync: true });
    }
  }

  #written(partition: PartitionShadow, { state, undoes, at }: StateWrite): void {
    const { registry } = this.#parts;
    const known = this.#rolledBack.get(partition);
    if (undoes !== null && this.#cause !== null) {
      const because = this.#explain(this.#cause);
      const waiver =
        known?.waiver ?? registry.open(ID, { at, because, partition, checks: UNFOUNDED });
      const leaderEpoch = Math.max(undoes.leaderEpoch, known?.leaderEpoch ?? 0);
      this.#rolledBack.set(partition, { leaderEpoch, because, waiver });
      // Its clients wait for it, and clients of every topic wait for their coordinators.
      const isInternal = partition.topic.startsWith("__");
      const isReached = (other: PartitionShadow | null): boolean =>
        this.#rolledBack.has(partition) && (other === null || isInternal);
      registry.open(ID, { at, because, checks: STALLED, isReached });
    } else if (
      known !== undefined &&
      state.leaderEpoch > known.leaderEpoch &&
      isInSync(partition)
    ) {
      this.#rolledBack.delete(partition);
      known.waiver.close(at);
      const to = Math.max(partition.committed.end, ...partition.losses.map((loss) => loss.to));
      registry.open(ID, {
        at: known.waiver.extent.at,
        because: known.because,
        partition,
        to,
        checks: OF_HISTORY,
      });
    }
  }
}
