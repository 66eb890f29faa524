/** A ZooKeeper server that has applied transactions which it never logged, and then logs later ones. */
import { listOf } from "../../../util/maps.ts";
import type { Micros, Waiver } from "../cause.ts";
import { defineCause, ENSEMBLE, time, UNFOUNDED } from "../cause.ts";

/** A server left its quorum at `at`, with its log at `logged` and its tree at `zxid`. */
interface Departure {
  readonly server: number;
  readonly logged: number;
  readonly zxid: number;
  readonly at: Micros;
}

export const ZOOKEEPER_LOG_GAP = defineCause({
  name: "zookeeper-log-gap",
  clause: "C-1g",
  reason: "a ZooKeeper server left a gap in its transaction log",
  fact: "a real ZooKeeper server left its quorum with transactions that it had applied but not logged, and then continued its log after them",
  reach:
    "ZooKeeper's checks until no server has stored that gap, and the whole cluster once a server has loaded it",
  waives: [...ENSEMBLE, ...UNFOUNDED],
  bug: {
    summary:
      "A ZooKeeper server with a slow or failing disk rejoins its quorum without logging what it has applied, and lacks those transactions after its next restart (ZOOKEEPER-4882).",
    versions: { zooKeeper: ["3.8.4", "3.9.6"] },
    harm: "makes ZooKeeper servers diverge; that it loses records is only suspected",
    evidence: "real",
    scenario: "docs/finds/zookeeper-log-gap.yaml",
    command: "trial run zookeeper-log-gap --seed 1 --real",
    needs: { features: { kraft: false }, has: ["several-voters"] },
    isOnlyReal: true,
  },
  watch({ observers, shadow: { zooKeeper }, waive }) {
    /** By node. */
    const departures = new Map<number, Departure[]>();
    /** The running hashes of the histories that have such a gap. */
    const gapped = new Set<number>();
    let open: { readonly waiver: Waiver; readonly because: string } | null = null;
    observers.onStep("ZkLeftUnlogged", ({ server, zxid }, node, at) => {
      listOf(departures, node).push({
        server,
        logged: zooKeeper.server(server).lastZxid,
        zxid,
        at,
      });
    });
    observers.onStep("ZkTxnAppended", ({ zxid, prefixHash, previous }, node, at) => {
      if (gapped.has(previous.prefixHash)) gapped.add(prefixHash);
      if (!departures.has(node)) return;
      const missing = zooKeeper.predecessorOf(zxid);
      if (previous.zxid >= missing) return;
      const left = departures
        .get(node)
        ?.findLast((departure) => departure.logged <= previous.zxid && missing <= departure.zxid);
      if (left === undefined) return;
      // A later process has that gap only if it loads it, after the loss of a snapshot that covered it.
      const { loadedAt } = zooKeeper.server(left.server);
      if (left.at < loadedAt && loadedAt < at) return;
      gapped.add(prefixHash);
      const because = `ZooKeeper server ${left.server} left its quorum with unlogged transactions at ${time(left.at)}, and its log went on after a gap at ${time(at)}`;
      open ??= { waiver: waive({ at, because, checks: ENSEMBLE }), because };
      if (loadedAt === at) waive({ at, because });
    });
    // From now on, clients may act on znodes that lack those transactions.
    observers.on("ZkLogLoaded", ({ prefixHash }, _node, at) => {
      if (open !== null && gapped.has(prefixHash)) waive({ at, because: open.because });
    });
    zooKeeper.onCommitted((_txn, _zxid, at) => {
      if (
        open === null ||
        [...zooKeeper.servers.values()].some(({ hashes }) => gapped.has(hashes.at(-1) ?? 0))
      )
        return;
      open.waiver.close(at);
      open = null;
    });
  },
});
