/**
 * KRaft: a broker comes back with less than it had, and by metadata from before its fencing leads once more
 * in its former epoch [BRK-1, MET-1]. No client reaches it yet, but its coordinators write: a record under an
 * offset and an epoch that the others have something else for. As a follower it does not notice it.
 */
import type { BecameLeader, KafkaObservation } from "../../model/kafka/observations.ts";
import { type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaGhost } from "../invariants/kafka-ghost.ts";
import { hasDivergedReplica } from "./divergence.ts";
import { LACKS, LOGS_DIFFER } from "./groups-of-checks.ts";
import type { Ledger } from "./ledger.ts";
import type { ReplicaFacts } from "./replicas.ts";

type FollowerFailed = Extract<KafkaObservation, { kind: "FollowerFailed" }>;

export function watchStaleLeadership(
  observers: Observers,
  { ghost, ledger, replicas }: { ghost: KafkaGhost; ledger: Ledger; replicas: ReplicaFacts },
): void {
  observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
    const { broker, leaderEpoch: epochs, logEndOffset: from } = o;
    const partition = ghost.partition(o.topic, o.partition);
    const present = partition.state?.leaderEpoch ?? 0;
    if (ghost.view.quorum.voters.size === 0 || epochs >= present) return;
    const lost = replicas.lostBy(partition, broker, from);
    if (lost === null) return;
    const because =
      `${lost}; at ${time(at)} it led ${partition.name} in epoch ${epochs} again, by metadata from before epoch ` +
      `${present}`;
    const checks = [...LACKS, ...LOGS_DIFFER];
    ledger.open("stale-leadership", { at, because, partition, from, epochs, checks });
    const isReached = () => stuck.has(keyOf(o)) && hasDivergedReplica(partition);
    ledger.open("stale-leadership", { at, because, partition, checks: ["Convergence"], isReached });
  });
  // What it wrote may end within a batch of the others: it can't append that, and follows no more [LOG-15].
  const stuck = new Set<string>();
  const keyOf = (o: BecameLeader | FollowerFailed) => `${o.broker} ${o.topic} ${o.partition}`;
  observers.on<FollowerFailed>("FollowerFailed", (o) => {
    if (o.reason === "append") stuck.add(keyOf(o));
  });
}
