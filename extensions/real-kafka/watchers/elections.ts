/** Derives the elections of partition leaders on real Kafka from the committed partition states. */
import type { PartitionLeaderElected } from "../../../src/model/kafka/observations.ts";
import type { Leadership, ReplicaAssignment } from "../../../src/model/kafka/zookeeper/znodes.ts";
import type { ClusterView } from "../../../src/observe/state/cluster-view.ts";
import { isElectable } from "../../../src/observe/state/partition-view.ts";
import { RECOVERING } from "../../../src/protocol/constants.ts";
import { Observers } from "../../../src/sim/index.ts";
import { nodeOf } from "./reassignment-watcher.ts";

/**
 * Returns the elections on a channel of their own. Among the world's observations, they would fire
 * triggers and change the fingerprints of stored trials.
 */
export function watchElections(observers: Observers, view: ClusterView): Observers {
  const elections = new Observers();
  const stopping = new Set<number>();
  observers.on("NodeStopping", (_, node) => stopping.add(node));
  for (const kind of ["NodeExited", "NodeKilled", "NodePoweredOff"] as const)
    observers.on(kind, (_, node) => stopping.delete(node));
  view.onState(({ topic, partition, state, assignment }, before, { at, restored }) => {
    if (restored || before === null || state === null || assignment === null) return;
    const { leader, leaderEpoch, isr } = state;
    if (leader < 0 || leader === before.leader) return;
    const isStopping = stopping.has(view.brokers[before.leader]?.node ?? -1);
    const broker = view.controller ?? -1;
    const election: PartitionLeaderElected = {
      kind: "PartitionLeaderElected",
      broker,
      topic,
      partition,
      strategy: strategyOf(before, state, assignment, isStopping),
      leader,
      leaderEpoch,
      isr,
    };
    elections.emit(election, nodeOf(view, broker), at);
  });
  return elections;
}

/** Kafka does not store why it elected a leader, but each strategy treats the former leader differently. */
function strategyOf(
  before: Leadership,
  after: Leadership,
  { replicas, removingReplicas }: ReplicaAssignment,
  isStopping: boolean,
): PartitionLeaderElected["strategy"] {
  const former = before.leader;
  if (after.leaderRecoveryState === RECOVERING && after.isr.length === 1) return "unclean";
  // In KRaft, one record can add the new leader to the ISR and complete a reassignment.
  if (former >= 0 && !replicas.includes(former)) return "reassigned";
  // Releases before 3.2 have no recovery state.
  if (!isElectable(before, after.leader)) return "unclean";
  if (after.isr.includes(former))
    return removingReplicas.includes(former) ? "reassigned" : "preferred";
  return isStopping ? "controlledShutdown" : "offline";
}
