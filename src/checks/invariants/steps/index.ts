/**
 * Step rules: invariants that check each protocol decision when it is made, whether or not it does
 * damage later. Most need steps that only the model reports. real-kafka/unobservable.ts lists those.
 */

import { DUTIES } from "../duties/index.ts";
import type { Invariants } from "../invariant.ts";
import { LOG_RESTARTS } from "../restarts/logs.ts";
import { QUORUM_RESTARTS } from "../restarts/quorum.ts";
import { ZOOKEEPER_RESTARTS } from "../restarts/zookeeper.ts";
import { ASSIGNMENT_STEPS } from "./assignments.ts";
import { BROKER_EPOCH_STEPS } from "./broker-epochs.ts";
import { CLIENT_METADATA_STEPS } from "./client-metadata.ts";
import { CONSUMER_STEPS } from "./consumer.ts";
import { CONTROL_FENCING_STEPS } from "./control-fencing.ts";
import { COORDINATOR_LOG_STEPS } from "./coordinator-logs.ts";
import { FOLLOWER_STEPS } from "./follower.ts";
import { GROUP_COORDINATOR_STEPS } from "./group-coordinator.ts";
import { GROUP_EFFECT_STEPS } from "./group-effects.ts";
import { ISR_UPKEEP_STEPS } from "./isr-upkeep.ts";
import { LEADER_STEPS } from "./leader.ts";
import { LOG_RECOVERY } from "./log-recovery.ts";
import { LOG_STATE } from "./log-state.ts";
import { PARTITION_STATE_STEPS } from "./partition-states.ts";
import { QUORUM_CONTROLLER_STEPS } from "./quorum-controller.ts";
import { RAFT_STEPS } from "./raft.ts";
import { RETENTION_STEPS } from "./retention.ts";
import { SERVED_OFFSETS } from "./served-offsets.ts";
import { TRANSACTION_COORDINATOR_STEPS } from "./transaction-coordinator.ts";
import { TRANSACTION_TIMEOUT_STEPS } from "./transaction-timeouts.ts";
import { ZAB_STEPS } from "./zab.ts";
import { ZNODE_STEPS } from "./znodes.ts";
import { ZOOKEEPER_CONTROLLER_STEPS } from "./zookeeper-controller.ts";

export const STEP_RULES = [
  LOG_RECOVERY,
  LOG_STATE,
  RETENTION_STEPS,
  LEADER_STEPS,
  ISR_UPKEEP_STEPS,
  SERVED_OFFSETS,
  FOLLOWER_STEPS,
  ZAB_STEPS,
  ZNODE_STEPS,
  PARTITION_STATE_STEPS,
  ZOOKEEPER_CONTROLLER_STEPS,
  CONTROL_FENCING_STEPS,
  RAFT_STEPS,
  QUORUM_CONTROLLER_STEPS,
  BROKER_EPOCH_STEPS,
  GROUP_COORDINATOR_STEPS,
  GROUP_EFFECT_STEPS,
  ASSIGNMENT_STEPS,
  COORDINATOR_LOG_STEPS,
  TRANSACTION_COORDINATOR_STEPS,
  TRANSACTION_TIMEOUT_STEPS,
  CONSUMER_STEPS,
  CLIENT_METADATA_STEPS,
  ZOOKEEPER_RESTARTS,
  QUORUM_RESTARTS,
  LOG_RESTARTS,
  ...DUTIES,
] satisfies readonly Invariants[];
