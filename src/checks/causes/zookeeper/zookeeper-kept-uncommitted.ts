/** Uncommitted state that a ZooKeeper server kept in a snapshot [ZAB-24]. */
import { isCheck } from "../../catalogue.ts";
import { ZNODE_CHECK_NAMES } from "../../znodes/guarantees.ts";
import type { Micros, Waiver } from "../cause.ts";
import { defineCause, ENSEMBLE, STALLED, STATES, time } from "../cause.ts";
import { isInSync } from "../shared/divergence.ts";

const OF_KAFKA = ["EphemeralLifetime", ...STATES, ...STALLED] as const;
const OF_SERVERS = ENSEMBLE.filter(
  (check) => !isCheck(check, "ZabSingleLeaderPerEpoch") && !isCheck(check, "EphemeralLifetime"),
);

/** In the model, the logs stay comparable, so only the checks of the znodes are affected. */
const OF_TREES = ["ZabServersAgree", ...ZNODE_CHECK_NAMES] as const;

export const ZOOKEEPER_KEPT_UNCOMMITTED = defineCause({
  name: "zookeeper-kept-uncommitted",
  clause: "C-1g",
  reason: "a ZooKeeper server kept uncommitted changes in a snapshot",
  fact: "a ZooKeeper server truncated its log, and kept a snapshot with the truncated changes",
  reach:
    "the checks of the servers' znodes for good, and those of a real ensemble's logs; once that server leads or serves a client, the cluster until no server has those changes and a new controller has taken over, and then each partition until it is in sync",
  waives: [...OF_KAFKA, ...OF_SERVERS],
  bug: {
    summary:
      "A ZooKeeper server that truncates its log keeps a snapshot that contains the truncated transactions (ZOOKEEPER-1549).",
    versions: { zooKeeper: ["3.8.4", "3.9.6"] },
    harm: "makes ZooKeeper servers diverge",
    evidence: "real",
    scenario: "docs/finds/zookeeper-kept-uncommitted.yaml",
    command: "trial run zookeeper-kept-uncommitted --seed 1 --real",
    needs: { features: { kraft: false }, has: ["several-voters"] },
    isOnlyReal: true,
  },
  watch({ observers, shadow, facts, waive }) {
    /** Servers that have uncommitted znodes, and since when. */
    const astray = new Map<number, Micros>();
    /** The latest leader's entry in `astray`, which spreads to the servers that take its snapshot. */
    let ofLeader: Micros | undefined;
    let open: { readonly waiver: Waiver; readonly because: string } | null = null;
    observers.on("ZkUncommittedKept", ({ server, from, upTo }, _node, at) => {
      const isReal = facts.zooKeeperRelease !== undefined;
      // A leader that truncates committed transactions has another bug.
      const wasCommitted = shadow.zooKeeper.zxids.some((zxid) => from < zxid && zxid <= upTo);
      if (isReal && wasCommitted) return;
      astray.set(server, at);
      if (wasCommitted) return;
      const because = `ZooKeeper server ${server} truncated uncommitted transactions at ${time(at)}, and kept a snapshot that has them`;
      waive({ at, because, checks: isReal ? OF_SERVERS : OF_TREES });
    });
    observers.on("ZkSnapshotInstalled", ({ server, source }) => {
      if (source !== "leader") return;
      if (ofLeader === undefined) astray.delete(server);
      else astray.set(server, ofLeader);
    });
    const reachKafka = (server: number, action: string, at: Micros): void => {
      const since = astray.get(server);
      if (since === undefined || open !== null) return;
      const because =
        `ZooKeeper server ${server} has had a snapshot with transactions that were truncated at ${time(since)}, ` +
        `and ${action} at ${time(at)}`;
      open = { waiver: waive({ at, because, checks: OF_KAFKA }), because };
    };
    observers.on("ZkLeaderServing", ({ server }, _node, at) => {
      ofLeader = astray.get(server);
      reachKafka(server, "became leader", at);
    });
    observers.onStep("ZkClientAccepted", ({ server }, _node, at) =>
      reachKafka(server, "accepted a client", at),
    );
    // A real server does not show which clients it has.
    observers.onStep("ZkTreeServed", ({ server }, _node, at) => {
      if (facts.brokers > 0) reachKafka(server, "served", at);
    });
    // A new controller reads everything again, from servers that no longer have the uncommitted znodes.
    observers.on("ControllerTookOver", (_o, _node, at) => {
      if (open === null || astray.size > 0) return;
      open.waiver.close(at);
      for (const partition of shadow.partitions) {
        if (!isInSync(partition))
          waive({ at, because: open.because, partition, checks: OF_KAFKA, untilInSync: true });
      }
      open = null;
    });
  },
});
