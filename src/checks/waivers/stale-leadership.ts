/**
 * In KRaft, a broker that restarts with fewer records can briefly lead in its old epoch while it
 * replays old metadata [BRK-1, MET-1]. Clients cannot reach it yet, but its coordinators can write.
 * Their records have the same offset and epoch as different records on other replicas, which it
 * does not detect as a follower.
 */
import type { BecameLeader, KafkaObservation } from "../../model/kafka/observations.ts";
import { type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/kafka-shadow.ts";
import { hasDivergedReplica } from "./divergence.ts";
import { LACKS, LOGS_DIFFER } from "./groups-of-checks.ts";
import type { Ledger } from "./ledger.ts";
import type { ReplicaFacts } from "./replicas.ts";

type FollowerFailed = Extract<KafkaObservation, { kind: "FollowerFailed" }>;

export function watchStaleLeadership(
  observers: Observers,
  { shadow, ledger, replicas }: { shadow: KafkaShadow; ledger: Ledger; replicas: ReplicaFacts },
): void {
  observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
    const { broker, leaderEpoch: epochs, logEndOffset: from } = o;
    const partition = shadow.partition(o.topic, o.partition);
    const present = partition.state?.leaderEpoch ?? 0;
    if (shadow.view.quorum.voters.size === 0 || epochs >= present) return;
    const lost = replicas.lostBy(partition, broker, from);
    if (lost === null) return;
    const because =
      `${lost}; at ${time(at)} it replayed old metadata and led ${partition.name} in epoch ${epochs} again, although the current epoch was ` +
      `${present}`;
    const checks = [...LACKS, ...LOGS_DIFFER];
    ledger.open("stale-leadership", { at, because, partition, from, epochs, checks });
    const isReached = () => stuck.has(keyOf(o)) && hasDivergedReplica(partition);
    ledger.open("stale-leadership", { at, because, partition, checks: ["Convergence"], isReached });
  });
  // Its log may now end in the middle of one of the leader's batches, so it cannot append and stops
  // fetching [LOG-15].
  const stuck = new Set<string>();
  const keyOf = (o: BecameLeader | FollowerFailed) => `${o.broker} ${o.topic} ${o.partition}`;
  observers.on<FollowerFailed>("FollowerFailed", (o) => {
    if (o.reason === "append") stuck.add(keyOf(o));
  });
}
