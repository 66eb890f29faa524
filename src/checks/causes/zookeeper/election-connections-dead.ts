/**
 * ZooKeeper keeps one election connection to each peer, which has no timeout. If that connection is half
 * open, votes go into it until TCP gives up. Healing leaves dead connections dead, so the fault lasts.
 */
import {
  defineCause,
  recoveryTime,
  SECOND,
  STALLED,
  type Subject,
  time,
  type Waiver,
} from "../cause.ts";

/** TCP gives up at its first retransmission after 924 seconds, and votes are resent every minute. */
const NOTICED_WITHIN = (924 + 120 + 60) * SECOND;

export const ELECTION_CONNECTIONS_DEAD = defineCause({
  name: "election-connections-dead",
  clause: "C-27",
  reason: "ZooKeeper cannot elect or find a leader over half-open connections",
  fact: "half-open connections leave no ZooKeeper server connected to a majority, or keep one from finding the leader",
  reach:
    "whatever needs ZooKeeper, until a restart or a reset replaces the connections, a leader is elected, or TCP gives up; with a leader, only the server that cannot find it",
  remedies: ["more-voters"],
  waives: [...STALLED, "DualWriteKeepsUp", "RolloutCompletes"],
  watch({ observers, effectsOf, shadow, facts, waive }) {
    const { planes, ensemble } = shadow.view;
    const servers = (): string[] => facts.zookeeperServers.map((id) => `zk${id}`);
    /** The pairs of servers with a dead connection. */
    const dead = new Map<string, readonly string[]>();
    const open: Waiver[] = [];
    const isCutOff = (server: string): boolean =>
      [...dead.values()].filter((pair) => pair.includes(server)).length * 2 >= servers().length;
    const close = (at: number): void => {
      for (const waiver of open.splice(0)) waiver.close(at + recoveryTime(facts));
    };
    const needsZooKeeper = (): boolean => planes.inCharge !== "kraft" || planes.isHybrid;
    /** To join a running ensemble, a server needs the votes of a majority that includes the leader. */
    const isLeftOut = (_: unknown, finding?: Subject): boolean => {
      if (finding?.detail !== "not-serving") return false;
      const unheard = [...dead.values()].filter((pair) =>
        pair.includes(`zk${finding.brokers?.[0]}`),
      );
      const lacksLeader = unheard.some((pair) => pair.includes(`zk${ensemble.leader?.id}`));
      return lacksLeader || (unheard.length > 0 && 2 * (unheard.length + 1) >= servers().length);
    };
    observers.on("FaultStarted", ({ fault, targets }, _node, at) => {
      const hindrance = effectsOf(fault).link?.hindrance;
      if (hindrance !== "dead-path" && hindrance !== "reset") return;
      const peers = ("peers" in fault ? fault.peers : null)?.split(", ") ?? servers();
      const pairs = servers().flatMap((a, i, all) => all.slice(0, i).map((b) => [a, b] as const));
      const joins = (a: string, b: string): boolean => targets.includes(a) && peers.includes(b);
      const hit = pairs.filter(([a, b]) => joins(a, b) || joins(b, a));
      for (const pair of hit) {
        if (hindrance === "reset") dead.delete(`${pair}`);
        else dead.set(`${pair}`, pair);
      }
      if (!servers().every(isCutOff)) close(at);
      else if (hindrance === "dead-path" && hit.length > 0) {
        const because = `half-open connections left no ZooKeeper server connected to a majority at ${time(at)}`;
        const span = { at, because, until: at + NOTICED_WITHIN };
        open.push(
          waive({ ...span, checks: ["DualWriteKeepsUp", "metadata-not-copied"] }),
          waive({ ...span, checks: STALLED, isReached: needsZooKeeper }),
        );
      }
      if (hindrance === "dead-path" && hit.length > 0) {
        const because = `half-open connections left a ZooKeeper server unable to find the leader at ${time(at)}`;
        waive({
          at,
          because,
          until: at + NOTICED_WITHIN,
          checks: ["Convergence"],
          isReached: isLeftOut,
        });
      }
    });
    observers.on("NodeStarted", (_, node, at) => {
      if (dead.size === 0) return;
      const id = facts.zookeeperServers.find((id) => ensemble.servers.get(id)?.node === node);
      for (const [key, pair] of dead) if (pair.includes(`zk${id}`)) dead.delete(key);
      if (!servers().every(isCutOff)) close(at);
    });
    observers.on("ZkLeaderServing", (_, _node, at) => close(at));
  },
});
