/** Uncommitted state that a ZooKeeper leader kept in a snapshot [ZAB-24]. */
import type { ZooKeeperObservation } from "../../model/zookeeper/observations.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { WaiverRegistry } from "./registry.ts";

type Of<K extends ZooKeeperObservation["kind"]> = Extract<ZooKeeperObservation, { kind: K }>;

export function watchZooKeeper(observers: Observers, registry: WaiverRegistry): void {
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
    registry.open("zookeeper-kept-uncommitted", { at, because });
  });
}
