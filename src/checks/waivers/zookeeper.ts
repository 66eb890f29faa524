/**
 * Committed state that the ZooKeeper ensemble lost, and uncommitted state that a leader kept
 * [ZAB-24]. Servers fsync before they respond, so a loss needs a disk that lied or was wiped
 * [C-1g], and a majority of healthy disks must prevent it [I-15].
 */
import type { ZooKeeperObservation } from "../../model/zookeeper/observations.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/kafka-shadow.ts";
import type { Disks } from "./disks.ts";
import { ENSEMBLE } from "./groups-of-checks.ts";
import type { Ledger } from "./ledger.ts";

type Of<K extends ZooKeeperObservation["kind"]> = Extract<ZooKeeperObservation, { kind: K }>;

export function watchZooKeeper(
  observers: Observers,
  { shadow, ledger, disks }: { shadow: KafkaShadow; ledger: Ledger; disks: Disks },
): void {
  /** True if some server's disk has lost committed transactions. */
  let isLost = false;
  observers.on<Of<"ZkLogLoaded">>("ZkLogLoaded", ({ server }, node, at) => {
    const drop = shadow.zooKeeper.drops.at(-1);
    if (drop?.at !== at || drop.server !== server) return;
    const because = disks.ofServer(server, node, drop.since);
    if (because === null) return;
    ledger.open("zookeeper-lost-state", { at, because, checks: ENSEMBLE });
    if (isLost) return;
    isLost = true;
    // Kafka's state rolls back only when a server leads without those transactions.
    const { forgotten } = shadow.zooKeeper;
    const reported = () => {
      const { server: leader, at: since } = forgotten[0] ?? { server, at };
      return `${because}; server ${leader} has led without it since ${time(since)}`;
    };
    const isReached = () => forgotten.length > 0;
    ledger.open("zookeeper-lost-state", { at, because: reported, isReached });
  });

  /** Servers that have uncommitted znodes, and since when. */
  const astray = new Map<number, Micros>();
  observers.on<Of<"ZkUncommittedKept">>("ZkUncommittedKept", ({ server }, _node, at) => {
    astray.set(server, at);
  });
  observers.on<Of<"ZkSnapshotInstalled">>("ZkSnapshotInstalled", ({ server, source }) => {
    if (source === "leader") astray.delete(server);
  });
  observers.on<Of<"ZkLeaderServing">>("ZkLeaderServing", ({ server }, _node, at) => {
    const since = astray.get(server);
    if (since === undefined) return;
    const because =
      `ZooKeeper server ${server} truncated its log at ${time(since)} but kept a snapshot with the truncated ` +
      `transactions, and became leader at ${time(at)}`;
    ledger.open("zookeeper-kept-uncommitted", { at, because });
  });
}
