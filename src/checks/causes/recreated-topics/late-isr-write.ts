/**
 * An ISR update is conditional only on the znode version, which the recreated topic can reach too
 * [C-28, ISR-10].
 */
import type { Micros, ObservationOf, PartitionShadow, Waiver } from "../cause.ts";
import { defineCause, LACKS, mapIn, STALLED, STATES, time, topicCreatedAt } from "../cause.ts";

export const LATE_ISR_WRITE = defineCause({
  name: "late-isr-write",
  clause: "C-28",
  reason: "an ISR update of a deleted topic was applied to its successor",
  fact: "a delayed ISR update of a deleted topic was written to the recreated topic of the same name",
  reach: "the partition, until all replicas are in sync again",
  remedies: ["newer-release"],
  waives: [...STATES, "IsrChangesAuthorized", ...LACKS, ...STALLED],
  bug: {
    summary:
      "A delayed ISR update of a deleted topic can be applied to a recreated topic whose state has the same version.",
    versions: { on: ["3.9"], with: "ZooKeeper and a protocol before 2.7" },
    harm: "corrupts a partition's state; that it loses records is only suspected",
    evidence: "real",
    command: "trial compare late-isr-write --protocol 2.6",
    needs: {
      features: { kraft: false },
      releases: { to: "2.6" },
      replicas: 2,
      actions: ["delete-topic", "create-topic"],
    },
  },
  watch({ observers, shadow, waive, waives }) {
    /** Each leader's latest proposal. */
    const asked = new Map<
      PartitionShadow,
      Map<number, { proposal: ObservationOf<"IsrProposed">; at: Micros }>
    >();
    /** Stall waivers, which end when the leader receives a new state. */
    const unreported = new Map<PartitionShadow, Waiver>();
    observers.on("IsrProposed", (proposal, _node, at) => {
      const partition = shadow.partition(proposal.topic, proposal.partition);
      mapIn(asked, partition).set(proposal.broker, { proposal, at });
    });
    observers.on("BecameLeader", (o, _node, at) => {
      unreported.get(shadow.partition(o.topic, o.partition))?.close(at);
    });
    shadow.onStateWritten((partition, { state, at, fenced }) => {
      const { proposal, at: requestedAt = at } = asked.get(partition)?.get(state.leader) ?? {};
      if (fenced || proposal === undefined) return;
      const isIt =
        proposal.leaderEpoch === state.leaderEpoch &&
        proposal.partitionEpoch + 1 === state.version &&
        proposal.proposed.join() === state.isr.join();
      if (!isIt || requestedAt >= topicCreatedAt(partition, at)) return;
      const because =
        `broker ${state.leader} proposed the ISR [${state.isr.join(", ")}] for ${partition.name} at ${time(requestedAt)}, before ` +
        `the topic was deleted; the update was written at ${time(at)} to the recreated topic, ` +
        "whose state had the same version";
      const extent = { at, because, partition };
      const checks = waives.filter((check) => !STALLED.some((one) => one === check));
      waive({ ...extent, checks, untilInSync: true });
      unreported.set(partition, waive({ ...extent, checks: STALLED }));
    });
  },
});
