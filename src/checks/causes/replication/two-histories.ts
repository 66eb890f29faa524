/** Without leader epochs nothing ever reconciles the logs. They stall only while they really differ. */
import { defineCause, LACKS, LOGS_DIFFER, type OffsetsReached, STALLED, time } from "../cause.ts";
import { hasDivergedReplica } from "../shared/divergence.ts";
import { Losses } from "../shared/losses.ts";
import { Replicas } from "../shared/replicas.ts";
import { CUT_TO_HIGH_WATERMARK } from "./cut-to-high-watermark.ts";

export const TWO_HISTORIES = defineCause({
  name: "two-histories",
  clause: "C-17",
  reason: "replicas cannot detect diverging logs before Kafka 0.11",
  fact: "before 0.11, replicas have no leader epochs and can keep different records at the same offsets",
  reach:
    "the partition from the first lost or differing offset, until all replicas are in sync and have the same log",
  remedies: ["newer-release", "clean-elections"],
  waives: [...LACKS, ...LOGS_DIFFER, ...STALLED],
  bug: CUT_TO_HIGH_WATERMARK.bug,
  watch({ observers, facts, shadow, use, waive }) {
    const open = (extent: OffsetsReached): void => {
      const differ = (): boolean => hasDivergedReplica(extent.partition);
      const span = { ...extent, untilInSync: true, persists: differ };
      waive({ ...span, checks: [...LACKS, ...LOGS_DIFFER] });
      waive({ ...span, checks: STALLED, isReached: differ });
    };
    use(Replicas).damaged.listen((partition, { kind, at, from }, { cause }) => {
      const because = `replicas have no leader epochs before Kafka 0.11, and ${cause}`;
      if (kind !== "hole") open({ at, because, partition, from });
    });
    // A follower that has missed elections has not truncated, and its leader cannot tell without KIP-320.
    observers.onStep("FetchRead", (step, _node, at) => {
      if (facts.features.truncation === "epoch" || step.replicaId < 0 || !step.isArrival) return;
      const partition = shadow.partition(step.topic, step.partition);
      const [leader, follower] = [
        partition.replica(step.broker),
        partition.replica(step.replicaId),
      ];
      if (follower.leader !== step.broker || follower.leaderEpoch >= leader.leaderEpoch) return;
      if (step.isOutOfRange || leader.log.sharedBelow(step.fetchOffset, follower.log)) return;
      const because =
        `fetches have no leader epochs before Kafka 0.11, and at ${time(at)} broker ${leader.broker}, which led ` +
        `${partition.name} in epoch ${leader.leaderEpoch}, accepted one that broker ${follower.broker} sent in epoch ${follower.leaderEpoch}`;
      open({ at, because, partition, from: leader.log.agreedEnd(follower.log) });
    });
    use(Losses).waived.listen(({ partition, loss, root }) => {
      open({ ...root, partition, from: loss.from });
    });
  },
});
