/** The controller takes a znode that its own first attempt created for another writer's. */
import type { Micros, Observers, PartitionShadow, Waiver } from "../cause.ts";
import { defineCause, STALLED, time } from "../cause.ts";

export const FIRST_STATE_UNANSWERED = defineCause({
  name: "first-state-unanswered",
  clause: "C-26",
  reason: "the controller never announced a new partition's leader",
  fact: "the controller lost the response to its first write of a partition's state and never announced the leader",
  reach: "the partition, until its leader is told or a later state has a leader",
  remedies: ["newer-release"],
  waives: STALLED,
  bug: {
    name: "zookeeper-write-retried",
    summary:
      "When the controller loses ZooKeeper's response to a write, the retry fails and the controller treats the successful write as failed.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "leaves a new partition offline",
    evidence: "real",
    command: "trial compare zookeeper-write-retried",
    needs: { features: { kraft: false } },
  },
  watch({ observers, shadow, waive }) {
    /** These end with the next state that has a leader, or when the leader is told. */
    const first = new Map<PartitionShadow, Waiver>();
    /** Nodes that have lost their connection to ZooKeeper since they were last elected controller. */
    const disconnected = new Set<number>();
    observers.on("ControllerElected", (_o, node) => void disconnected.delete(node));
    onDisconnected(observers, (node) => disconnected.add(node));
    observers.on("FirstElectionFailed", (o, node, at) => {
      if (!disconnected.has(node)) return;
      const partition = shadow.partition(o.topic, o.partition);
      // The partition stays new to this controller, which starts each later election by creating the znode.
      const effect =
        (partition.state?.version ?? 0) > 0
          ? "it still took the partition for a new one, so it could not elect another leader"
          : "its retry found the znode already there, so it never announced the leader";
      const because = `the controller wrote the first state of ${partition.name} and lost its connection to ZooKeeper; at ${time(at)} ${effect}`;
      first.get(partition)?.close(at);
      first.set(partition, waive({ at, because, partition }));
    });
    shadow.onStateWritten((partition, { state, at }) => {
      if (state.version > 0 && state.leader >= 0) first.get(partition)?.close(at);
    });
    observers.on("BecameLeader", (o, _node, at) => {
      first.get(shadow.partition(o.topic, o.partition))?.close(at);
    });
  },
});

/** Calls `listener` when a node's connection to ZooKeeper breaks. */
export function onDisconnected(
  observers: Observers,
  listener: (node: number, at: Micros) => void,
): void {
  observers.on("ZkClientState", ({ state }, node, at) => {
    if (state === "disconnected") listener(node, at);
  });
  observers.onStep("ZooKeeperConnectionLost", (_o, node, at) => listener(node, at));
}
