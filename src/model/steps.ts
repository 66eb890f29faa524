/** Every protocol step that the invariants and waivers can subscribe to. Types only. */

import type { ClientBackedOff, LibraryFailed, ResponseOverdue } from "./clients/observations.ts";
import type { ClientStep } from "./clients/steps.ts";
import type {
  ClusterIdMismatch,
  PartRejected,
  RegistrationRejected,
  RequestRejected,
} from "./kafka/broker/rejection-steps.ts";
import type { ControllerStep } from "./kafka/controller/steps.ts";
import type { AssignmentReceived, AssignmentSkipped } from "./kafka/coordinator/observations.ts";
import type { GroupRequestAnswered } from "./kafka/coordinator/request-steps.ts";
import type { CoordinatorStep } from "./kafka/coordinator/steps.ts";
import type { DutyStep } from "./kafka/duty-steps.ts";
import type { ControllerRejected } from "./kafka/quorum/controller-link.ts";
import type { QuorumStep } from "./kafka/quorum/steps.ts";
import type { PartitionStep } from "./kafka/steps.ts";
import type { ZkRequestSent } from "./kafka/zookeeper/access.ts";
import type { ZooKeeperStep } from "./zookeeper/steps.ts";

export type KnownStep =
  | AssignmentReceived
  | AssignmentSkipped
  | ClientStep
  | ControllerRejected
  | ControllerStep
  | CoordinatorStep
  | DutyStep
  | GroupRequestAnswered
  | LibraryFailed
  | PartitionStep
  | PartRejected
  | QuorumStep
  | RegistrationRejected
  | ClusterIdMismatch
  | RequestRejected
  | ClientBackedOff
  | ResponseOverdue
  | ZkRequestSent
  | ZooKeeperStep;
