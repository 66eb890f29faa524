/** Uncommitted state that a ZooKeeper leader kept in a snapshot [ZAB-24]. */
import type { ZooKeeperObservation } from "../../model/zookeeper/observations.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import { isInSync } from "./divergence.ts";
import type { Waiver, WaiverRegistry } from "./registry.ts";

type Of<K extends ZooKeeperObservation["kind"]> = Extract<ZooKeeperObservation, { kind: K }>;

const ID = "zookeeper-kept-uncommitted";

export function watchZooKeeper(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  /** Servers that have uncommitted znodes, and since when. */
  const astray = new Map<number, Micros>();
  /** The latest leader's entry in `astray`, which spreads to the servers that take its snapshot. */
  let ofLeader: Micros | undefined;
  let open: { readonly waiver: Waiver; readonly because: string } | null = null;
  observers.on<Of<"ZkUncommittedKept">>("ZkUncommittedKept", ({ server }, _node, at) => {
    astray.set(server, at);
  });
  observers.on<Of<"ZkSnapshotInstalled">>("ZkSnapshotInstalled", ({ server, source }) => {
    if (source !== "leader") return;
    if (ofLeader === undefined) astray.delete(server);
    else astray.set(server, ofLeader);
  });
  observers.on<Of<"ZkLeaderServing">>("ZkLeaderServing", ({ server }, _node, at) => {
    ofLeader = astray.get(server);
    if (ofLeader === undefined || open !== null) return;
    const because =
      `ZooKeeper server ${server} has had a snapshot with transactions that were truncated at ${time(ofLeader)}, ` +
      `and became leader at ${time(at)}`;
    open = { waiver: registry.open(ID, { at, because }), because };
  });
  // A new controller reads everything again, from servers that no longer have the uncommitted znodes.
  observers.on("ControllerTookOver", (_o, _node, at) => {
    if (open === null || astray.size > 0) return;
    open.waiver.close(at);
    for (const partition of shadow.partitions) {
      if (!isInSync(partition))
        registry.open(ID, { at, because: open.because, partition, untilInSync: true });
    }
    open = null;
  });
}
