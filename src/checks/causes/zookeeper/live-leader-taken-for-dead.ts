/** A replica follows only a leader that is in its broker's metadata cache. */
import { defineCause, STALLED, time, usesZooKeeper } from "../cause.ts";
import { IdleReplicas } from "../shared/idle-replicas.ts";

export const LIVE_LEADER_TAKEN_FOR_DEAD = defineCause({
  name: "live-leader-taken-for-dead",
  clause: "C-36",
  reason: "a follower considered its live leader dead",
  fact: "a delayed UpdateMetadata request removed a live broker, so a replica ignored the request to follow it",
  reach: "the partition, until the controller sends its state to that replica again",
  waives: STALLED,
  bug: {
    name: "stale-update-metadata",
    summary:
      "A broker applies a delayed UpdateMetadata request over a newer one, and forgets a live broker or a recreated topic.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "makes a leader reject writes",
    evidence: "real",
    command: "trial compare stale-update-metadata",
    affects: usesZooKeeper,
  },
  watch({ observers, use, waive }) {
    const idle = use(IdleReplicas);
    observers.on("LeaderTakenForDead", (o, _node, at) => {
      const because =
        `broker ${o.leader} was missing from the live brokers known to broker ${o.broker}, so at ` +
        `${time(at)} broker ${o.broker} ignored the request to follow it for ${o.topic}-${o.partition}`;
      idle.stall(waive, o, { at, because });
    });
  },
});
