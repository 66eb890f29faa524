/** Emits the start and the end of each reassignment on real Kafka, from the committed assignments. */
import { haveSameMembers } from "../../../src/checks/invariants/steps/step-rule.ts";
import type {
  ReassignmentCompleted,
  ReassignmentStarted,
} from "../../../src/model/kafka/observations.ts";
import type { ReplicaAssignment } from "../../../src/model/kafka/zookeeper/znodes.ts";
import type { ClusterView } from "../../../src/observe/state/cluster-view.ts";
import type { World } from "../../../src/sim/index.ts";

type Place = "broker" | "topic" | "partition";
type Step = Omit<ReassignmentStarted, Place> | Omit<ReassignmentCompleted, Place>;

/**
 * Returns a function to call after each commit. It emits the observations then, because one record can
 * change both the assignment and the ISR.
 */
export function watchReassignments(world: World, view: ClusterView): () => void {
  const pending: (ReassignmentStarted | ReassignmentCompleted)[] = [];
  view.onAssigned(({ topic, partition, assignment }, before, { restored }) => {
    if (restored || before === null || assignment === null) return;
    const place = { broker: view.controller ?? -1, topic, partition };
    for (const step of stepsBetween(before, assignment)) pending.push({ ...step, ...place });
  });
  return () => {
    for (const step of pending.splice(0)) world.observe(step, nodeOf(view, step.broker));
  };
}

export function stepsBetween(before: ReplicaAssignment, after: ReplicaAssignment): Step[] {
  const lists = ["replicas", "addingReplicas", "removingReplicas"] as const;
  if (lists.every((list) => haveSameMembers(before[list], after[list]))) return [];
  const replaces = isMoving(before);
  const started = { kind: "ReassignmentStarted", ...after, replaces } as const;
  if (isMoving(after)) return [started];
  const completed = { kind: "ReassignmentCompleted", replicas: after.replicas } as const;
  if (replaces) {
    const isReached = haveSameMembers(
      after.replicas,
      without(before.replicas, before.removingReplicas),
    );
    // Otherwise it was canceled.
    return isReached ? [completed] : [started, completed];
  }
  // One record has started and completed it.
  const addingReplicas = without(after.replicas, before.replicas);
  const removingReplicas = without(before.replicas, after.replicas);
  const replicas = [...after.replicas, ...removingReplicas];
  return [{ ...started, replicas, addingReplicas, removingReplicas }, completed];
}

function isMoving({ addingReplicas, removingReplicas }: ReplicaAssignment): boolean {
  return addingReplicas.length + removingReplicas.length > 0;
}

function without(ids: readonly number[], others: readonly number[]): number[] {
  return ids.filter((id) => !others.includes(id));
}

export function nodeOf({ quorum, brokers }: ClusterView, controller: number): number {
  return quorum.voters.get(controller)?.node ?? brokers[controller]?.node ?? -1;
}
