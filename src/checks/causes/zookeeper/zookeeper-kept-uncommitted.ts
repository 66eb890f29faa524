/** Uncommitted state that a ZooKeeper leader kept in a snapshot [ZAB-24]. */
import type { Micros, Waiver } from "../cause.ts";
import { defineCause, STALLED, STATES, time, usesZooKeeper } from "../cause.ts";
import { isInSync } from "../shared/divergence.ts";

export const ZOOKEEPER_KEPT_UNCOMMITTED = defineCause({
  name: "zookeeper-kept-uncommitted",
  clause: "C-1g",
  reason: "a ZooKeeper leader kept uncommitted changes in a snapshot",
  fact: "a ZooKeeper server truncated its log, kept a snapshot with the truncated changes, and became leader",
  reach:
    "the cluster until no server has those changes and a new controller has taken over, and then each partition until it is in sync",
  waives: ["EphemeralLifetime", ...STATES, ...STALLED],
  bug: {
    summary:
      "A ZooKeeper server that truncates its log keeps a snapshot that contains the truncated transactions.",
    versions: "3.9 with ZooKeeper",
    harm: "makes ZooKeeper servers diverge",
    evidence: "upstream",
    ticket: "ZOOKEEPER-1549",
    affects: usesZooKeeper,
  },
  watch({ observers, shadow, waive }) {
    /** Servers that have uncommitted znodes, and since when. */
    const astray = new Map<number, Micros>();
    /** The latest leader's entry in `astray`, which spreads to the servers that take its snapshot. */
    let ofLeader: Micros | undefined;
    let open: { readonly waiver: Waiver; readonly because: string } | null = null;
    observers.on("ZkUncommittedKept", ({ server }, _node, at) => {
      astray.set(server, at);
    });
    observers.on("ZkSnapshotInstalled", ({ server, source }) => {
      if (source !== "leader") return;
      if (ofLeader === undefined) astray.delete(server);
      else astray.set(server, ofLeader);
    });
    observers.on("ZkLeaderServing", ({ server }, _node, at) => {
      ofLeader = astray.get(server);
      if (ofLeader === undefined || open !== null) return;
      const because =
        `ZooKeeper server ${server} has had a snapshot with transactions that were truncated at ${time(ofLeader)}, ` +
        `and became leader at ${time(at)}`;
      open = { waiver: waive({ at, because }), because };
    });
    // A new controller reads everything again, from servers that no longer have the uncommitted znodes.
    observers.on("ControllerTookOver", (_o, _node, at) => {
      if (open === null || astray.size > 0) return;
      open.waiver.close(at);
      for (const partition of shadow.partitions) {
        if (!isInSync(partition))
          waive({ at, because: open.because, partition, untilInSync: true });
      }
      open = null;
    });
  },
});
