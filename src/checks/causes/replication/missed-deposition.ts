/** Leaders that were replaced and reelected without noticing [REP-20]. */
import type { OfReplica, PartitionShadow } from "../cause.ts";
import { defineCause, LACKS, mapIn, time, topicCreatedAt } from "../cause.ts";

export const MISSED_DEPOSITION = defineCause({
  name: "missed-deposition",
  clause: "C-1h",
  reason: "a leader did not notice that it had been replaced and reelected",
  fact: "a leader was replaced and reelected without noticing, and counts copies that its followers have since truncated",
  reach: "records that were uncommitted at its reelection, until all replicas are in sync again",
  remedies: ["longer-session"],
  waives: LACKS,
  bug: {
    summary:
      "A leader that is replaced and reelected without noticing commits records based on its followers' old log end offsets.",
    versions: { from: "0.10", to: "4.4" },
    harm: "loses acknowledged records",
    scenario: "scenarios/claims/C-1h-kraft.yaml",
    evidence: "real",
    command: "trial compare missed-deposition --kafka 4.4",
    needs: { features: { missedElectionsCount: false }, replicas: 3 },
  },
  watch({ observers, shadow, waive }) {
    /** By broker: the epoch in which it believes that it leads. */
    const leaders = new Map<PartitionShadow, Map<number, number>>();
    observers.on("BecameLeader", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      const leads = mapIn(leaders, partition);
      const before = leads.get(o.broker) ?? o.leaderEpoch;
      leads.set(o.broker, o.leaderEpoch);
      if (o.leaderEpoch <= before + 1) return;
      const writes = partition.writes.filter((write) => write.at >= topicCreatedAt(partition, at));
      const successor = writes.findLast(({ state: { leader, leaderEpoch } }) => {
        return (
          leader >= 0 && leader !== o.broker && before < leaderEpoch && leaderEpoch < o.leaderEpoch
        );
      });
      if (successor === undefined) return;
      const election = writes.findLast(({ state }) => state.leaderEpoch === o.leaderEpoch);
      const because =
        `broker ${o.broker} led ${partition.name} in epoch ${before}, was replaced by broker ` +
        `${successor.state.leader} and reelected at ${time(election?.at ?? at)} without noticing, so it still ` +
        "relies on its followers' old log end offsets";
      // The followers' old positions cannot be beyond the end of its own log.
      const offsets = { from: election?.committedEnd ?? 0, to: o.logEndOffset };
      waive({ at, because, partition, ...offsets, untilInSync: true });
    });
    const hears = (o: OfReplica) => {
      leaders.get(shadow.partition(o.topic, o.partition))?.delete(o.broker);
    };
    observers.on("BecameFollower", hears);
    observers.on("ReplicaStopped", hears);
    observers.on("BrokerStarting", ({ broker }) => {
      for (const leads of leaders.values()) leads.delete(broker);
    });
  },
});
