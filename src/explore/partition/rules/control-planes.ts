/**
 * The controller's state in the small partition, and the atomic changes that either kind of controller
 * makes.
 */

import type { ReplicaAssignment } from "../../../model/kafka/zookeeper/znodes.ts";
import type { Metadata, PartitionState, Proposal, Registration } from "./messages.ts";

export interface Controller {
  leader: number;
  leaderEpoch: number;
  partitionEpoch: number;
  isr: readonly number[];
  leaderRecoveryState: number;
  elr: readonly number[];
  lastKnownElr: readonly number[];
  assignment: ReplicaAssignment;
  /** The number of reassignments that have started so far. */
  reassignments: number;
  /** The replica that the first of them has replaced, or NONE. */
  firstReplaced: number;
  /** With ZooKeeper, true if a reassignment has left the partition Online without a leader. */
  isOnlineWithoutLeader: boolean;
  /** By broker ID minus one, like `queues`. */
  brokers: Registration[];
  /** With ZooKeeper, the LeaderAndIsr and StopReplica requests that each broker has not received yet. */
  queues: (readonly PartitionState[])[];
  /** With ZooKeeper, the request that is on its way to each broker, and the one of a former controller. */
  inFlight: (Metadata | null)[];
  late: (Metadata | null)[];
  /** The brokers that metadata does not reach. All others with a session get it at once. */
  delayed: readonly number[];
  /** The broker that has restarted within a session that has not ended yet, or NONE. */
  restarted: number;
  /** The brokers that stay cut off from the other replicas, and those whose disks hang for good. */
  cutOff: readonly number[];
  hung: readonly number[];
  /** The number of `check-isr` steps so far. */
  isrChecks: number;
}

export interface ControlPlane {
  sessionEnded(controller: Controller, broker: number): void;
  /** The broker's controlled shutdown, up to the end of its session. */
  shutDown(controller: Controller, broker: number): void;
  /** A new incarnation registers, before its session begins. */
  register(controller: Controller, broker: number, wasCleanShutdown: boolean): void;
  sessionBegan(controller: Controller, broker: number): void;
  electPreferred(controller: Controller): void;
  /** A new controller starts from what the former one has committed. */
  takeOver(controller: Controller): void;
  /** Returns an error code. */
  alterIsr(controller: Controller, proposal: Proposal): number;
  /** Called after the response to a proposal that has changed the ISR. */
  isrChanged(controller: Controller): void;
  /** These two return false if the controller rejects the request. */
  reassign(controller: Controller, target: readonly number[]): boolean;
  cancelReassignment(controller: Controller): boolean;
}

export function registrationOf({ brokers }: Controller, broker: number): Registration {
  return brokers[broker - 1] as Registration;
}

export function stateOf({
  leader,
  leaderEpoch,
  partitionEpoch,
  isr,
  assignment,
}: Controller): PartitionState {
  return { leader, leaderEpoch, partitionEpoch, isr, replicas: assignment.replicas };
}

export function setActive(controller: Controller, broker: number, isActive: boolean): void {
  controller.brokers[broker - 1] = { isActive, epoch: registrationOf(controller, broker).epoch };
}
