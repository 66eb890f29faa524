/**
 * A leader that forgets its proposal does not wait for the new member, although the controller may
 * have added it to the ISR. That member may lack what is committed until the next metadata update
 * arrives [MET-6].
 */
import type { Micros, ObservationOf, OfReplica, PartitionShadow, Waiver } from "../cause.ts";
import { defineCause, LACKS, time } from "../cause.ts";

export const PROPOSAL_FORGOTTEN = defineCause({
  name: "proposal-forgotten",
  clause: "K-20",
  reason: "a leader forgot a pending ISR expansion",
  fact: "a leader replayed a partition state that it already knew and forgot the replica that it had proposed for the ISR",
  reach:
    "records committed before the leader gets a newer state, until all replicas are in sync again",
  waives: LACKS,
  bug: {
    summary:
      "A leader that replays a partition epoch it already knows forgets its pending ISR expansion, and commits without the new member.",
    versions: { from: "3.3", to: "4.4", with: "KRaft" },
    harm: "loses acknowledged records",
    scenario: "scenarios/claims/K-20.yaml",
    evidence: "real",
    command: "trial compare proposal-forgotten --kafka 4.4",
    needs: { features: { kraft: true, knownStateIsNoNews: false }, replicas: 3 },
  },
  watch({ observers, shadow, waive }) {
    const open = new Map<
      string,
      { readonly proposal: ObservationOf<"IsrProposed">; readonly from: number }
    >();
    const keyOf = (o: OfReplica) => `${o.broker} ${o.topic}-${o.partition}`;
    observers.on("IsrProposed", (proposal) => {
      if (!shadow.view.isKRaft) return;
      const { highWatermark: from } = shadow
        .partition(proposal.topic, proposal.partition)
        .replica(proposal.broker);
      open.set(keyOf(proposal), { proposal, from });
    });
    /** Leaders that have forgotten a proposal and heard of nothing newer, by partition. */
    const forgetful = new Map<
      PartitionShadow,
      { readonly waiver: Waiver; readonly epoch: number }
    >();
    // Until it gets a newer state, the leader commits with the old ISR. Afterward, only those records
    // are at risk.
    const hears = (partition: PartitionShadow, at: Micros) => {
      const { waiver } = forgetful.get(partition) ?? {};
      if (waiver === undefined) return;
      forgetful.delete(partition);
      waiver.close(at);
      const { because, from = 0 } = waiver.extent;
      const to = partition.committed.end;
      if (from < to) waive({ at, because, partition, from, to, untilInSync: true });
    };
    observers.on("BecameLeader", (o, _node, at) => {
      hears(shadow.partition(o.topic, o.partition), at);
    });
    observers.on("IsrCommitted", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      if (o.partitionEpoch > (forgetful.get(partition)?.epoch ?? Number.POSITIVE_INFINITY))
        hears(partition, at);
      const known = open.get(keyOf(o));
      open.delete(keyOf(o));
      if (known === undefined || o.partitionEpoch !== known.proposal.partitionEpoch) return;
      if (forgetful.has(partition)) return;
      const { isr, proposed } = known.proposal;
      // Forgetting a proposed shrink is harmless: the leader then waits for more replicas, not fewer.
      if (proposed.every((id) => isr.includes(id))) return;
      const because =
        `broker ${o.broker}, the leader of ${partition.name}, had proposed the ISR [${proposed.join(", ")}]; at ${time(at)} ` +
        "it replayed a state that it already knew and forgot the proposal";
      const waiver = waive({ at, because, partition, from: known.from });
      forgetful.set(partition, { waiver, epoch: o.partitionEpoch });
    });
  },
});
