/** Places the replicas of new partitions, rack-aware if the brokers have racks [CTL-74]. */

import { ErrorCode } from "../../../protocol/errors.ts";
import {
  type AssignmentInput,
  assignReplicas,
  assignReplicasToRacks,
} from "../controller/assignment.ts";
import type { Rejection } from "./topic-validation.ts";

export interface LiveBroker {
  readonly id: number;
  readonly rack: string | null;
}

export interface PlacementInput extends Omit<AssignmentInput, "brokers"> {
  /** Ascending by id. */
  readonly brokers: readonly LiveBroker[];
}

/** Returns the replica lists of the new partitions, or an error. */
export function placeReplicas(input: PlacementInput): number[][] | Rejection {
  const { brokers, replicationFactor } = input;
  if (replicationFactor <= 0 || replicationFactor > brokers.length) {
    const message = `replication factor ${replicationFactor} with ${brokers.length} live brokers`;
    return { errorCode: ErrorCode.INVALID_REPLICATION_FACTOR, message };
  }
  const inRacks = brokers.flatMap(({ id, rack }) => (rack === null ? [] : [{ id, rack }]));
  if (inRacks.length === 0)
    return assignReplicas({ ...input, brokers: brokers.map(({ id }) => id) });
  if (inRacks.length < brokers.length) {
    const message = "not all brokers have rack information";
    return { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, message };
  }
  return assignReplicasToRacks({ ...input, brokers: inRacks });
}

/** The start index for added partitions, based on the first replica of partition 0 [CTL-73]. */
export function growthStart(brokers: readonly LiveBroker[], head: number): number {
  return Math.max(
    0,
    brokers.findIndex(({ id }) => id >= head),
  );
}
