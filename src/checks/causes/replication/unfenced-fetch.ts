/** A follower that has missed elections has not truncated, and its leader cannot tell without KIP-320. */
import type { FetchWithoutEpoch } from "../../../model/kafka/steps.ts";
import { type ClusterFacts, defineCause, type Micros, time } from "../cause.ts";
import { DIVERGED, waiveDiverged } from "../shared/divergence.ts";

function lacksEpochs({ features }: ClusterFacts): boolean {
  return features.truncation === "hw" || features.fetchesWithoutEpoch === true;
}

export const UNFENCED_FETCH = defineCause({
  name: "unfenced-fetch",
  ...DIVERGED,
  reason: "leaders cannot reject a fetch from an earlier leader epoch before Kafka 2.1",
  fact: "before 2.1, fetches have no leader epochs, and a leader accepted one from a follower that had missed elections and had other records",
  remedies: ["newer-release"],
  bug: {
    summary:
      "A leader accepts the fetches of a follower that has missed elections, although their logs differ.",
    versions: "before 2.1, or with an older inter.broker.protocol.version",
    harm: "loses acknowledged records",
    evidence: "upstream",
    ticket: "KAFKA-6880",
    needs: { features: [{ truncation: "hw" }, { fetchesWithoutEpoch: true }], replicas: 2 },
  },
  watch({ observers, facts, shadow, waive }) {
    const fetched = (step: Omit<FetchWithoutEpoch, "kind">, at: Micros): void => {
      const partition = shadow.partition(step.topic, step.partition);
      const leader = partition.replica(step.broker);
      const follower = partition.replica(step.replicaId);
      if (follower.leader !== step.broker || follower.leaderEpoch >= leader.leaderEpoch) return;
      const isOutOfRange =
        step.fetchOffset < leader.logStartOffset || step.fetchOffset > leader.log.end;
      if (isOutOfRange || leader.log.sharedBelow(step.fetchOffset, follower.log)) return;
      const because =
        `fetches have no leader epochs before Kafka 2.1, and at ${time(at)} broker ${leader.broker}, which led ` +
        `${partition.name} in epoch ${leader.leaderEpoch}, accepted one that broker ${follower.broker} sent in epoch ${follower.leaderEpoch}`;
      waiveDiverged(waive, { at, because, partition, from: leader.log.agreedEnd(follower.log) });
    };
    observers.onStep("FetchRead", (step, _node, at) => {
      if (lacksEpochs(facts) && step.replicaId >= 0 && step.isArrival) fetched(step, at);
    });
    observers.onStep("FetchWithoutEpoch", (step, _node, at) => fetched(step, at));
  },
});
