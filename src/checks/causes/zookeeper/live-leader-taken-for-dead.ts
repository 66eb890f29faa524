/** A replica follows only a leader that is in its broker's metadata cache. */
import { defineCause, STALLED, type Subject, time, type Waiver } from "../cause.ts";
import { IdleReplicas } from "../shared/idle-replicas.ts";
import { applied, OutdatedMetadata } from "../shared/outdated-metadata.ts";

export const LIVE_LEADER_TAKEN_FOR_DEAD = defineCause({
  name: "live-leader-taken-for-dead",
  clause: "C-36",
  reason: "a broker went back to outdated metadata",
  fact: "a delayed UpdateMetadata request removed a live broker, so a replica ignored the request to follow it, or the broker serves outdated metadata",
  reach:
    "the partition, until the controller sends its state to that replica again; the metadata cache of that process, and the partitions and new topics that it misjudges",
  remedies: ["newer-release"],
  waives: [...STALLED, "NodesMatchMetadata"],
  bug: {
    name: "stale-update-metadata",
    summary:
      "A broker applies a delayed UpdateMetadata request over a newer one, and forgets a live broker or a recreated topic.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "makes a leader reject writes",
    evidence: "real",
    command: "trial compare stale-update-metadata",
    needs: { features: { kraft: false } },
  },
  watch(context) {
    const { observers, use, waive } = context;
    const idle = use(IdleReplicas);
    new OutdatedMetadata(context);
    const outdated = new Map<number, Waiver>();
    observers.on("BrokerStarting", ({ broker }, _node, at) => outdated.get(broker)?.close(at));
    observers.onStep("LateUpdateMetadata", ({ broker }, _node, at) => {
      const because = applied(broker, at);
      const isReached = (_: unknown, finding?: Subject): boolean =>
        finding?.brokers?.[0] === broker && finding.detail === "cache";
      outdated.get(broker)?.close(at);
      outdated.set(broker, waive({ at, because, isReached, checks: ["NodesMatchMetadata"] }));
    });
    observers.on("LeaderTakenForDead", (o, _node, at) => {
      const because =
        `broker ${o.leader} was missing from the live brokers known to broker ${o.broker}, so at ` +
        `${time(at)} broker ${o.broker} ignored the request to follow it for ${o.topic}-${o.partition}`;
      idle.stall(waive, o, { at, because });
    });
  },
});
