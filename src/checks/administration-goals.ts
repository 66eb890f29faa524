/**
 * Detects the goals for administration and disks: reassignments, deletions, requested elections,
 * retention overtaking a replica, failed log directories and mixed broker versions.
 *
 * Each function watches for one kind of situation and reports the goals it reaches. None of them is
 * a check.
 */

import type { ReassignmentStarted } from "../model/kafka/observations.ts";
import type { Micros, NodeObservation, Observers } from "../sim/index.ts";
import type { GoalName } from "./goal-descriptions.ts";
import type { KafkaShadow } from "./invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow } from "./invariants/shadow/partition-shadow.ts";

export type Reach = (name: GoalName, at: Micros) => void;

export function watchAdministration(observers: Observers, shadow: KafkaShadow, reach: Reach): void {
  watchReassignments(observers, shadow, reach);
  watchTopics(observers, shadow, reach);
  watchElectionsAndSettings(observers, shadow, reach);
  watchLastReplicas(shadow, reach);
  watchLogs(observers, shadow, reach);
}

function watchReassignments(observers: Observers, shadow: KafkaShadow, reach: Reach): void {
  /** The ongoing reassignments, by partition. */
  const running = new Map<string, ReassignmentStarted>();
  observers.on("ReassignmentStarted", (o, _node, at) => {
    const { addingReplicas: adding, removingReplicas: removing, replaces } = o;
    running.set(`${o.topic}-${o.partition}`, o);
    if (adding.length === 0 && removing.length === 0) {
      if (replaces) reach("reassignment cancelled", at);
    } else if (replaces) reach("reassignment got another target", at);
    else if (removing.length === 0) reach("replica added by a reassignment", at);
    else if (adding.length === 0) reach("replica removed by a reassignment", at);
  });
  observers.on("ReassignmentCompleted", (o, _node, at) => {
    const name = `${o.topic}-${o.partition}`;
    if ((running.get(name)?.addingReplicas.length ?? 0) > 0) reach("reassignment completed", at);
    running.delete(name);
  });
  observers.on("ControllerElected", (o, _node, at) => {
    for (const { broker } of running.values()) {
      if (broker !== o.broker) reach("controller moved during a reassignment", at);
    }
  });
  const down = (_o: NodeObservation, node: number, at: Micros) => {
    for (const { addingReplicas } of running.values()) {
      if (addingReplicas.some((id) => shadow.nodes.get(id) === node)) {
        reach("added replica failed during its reassignment", at);
      }
    }
  };
  for (const kind of ["NodeKilled", "NodePoweredOff"] as const) observers.on(kind, down);
}

function watchTopics(observers: Observers, shadow: KafkaShadow, reach: Reach): void {
  observers.on("TopicDeletionIneligible", (o, _node, at) => {
    if (o.reason === "offline replica") reach("topic deletion waited for a broker", at);
  });
  const ids = new Map<string, string>();
  observers.on("BecameLeader", (o, _node, at) => {
    const known = ids.get(o.topic);
    if (known !== undefined && known !== o.topicId) reach("deleted topic was created again", at);
    ids.set(o.topic, o.topicId);
  });
  shadow.onStateWritten((partition, { before, at }) => {
    if (before !== null || partition.partition === 0) return;
    const first = shadow.partition(partition.topic, 0);
    if (first.committed.end > 0) reach("partitions added under load", at);
  });
}

function watchElectionsAndSettings(observers: Observers, shadow: KafkaShadow, reach: Reach): void {
  /** Brokers whose new configuration takes effect at their next start. */
  const reconfigured = new Set<number>();
  observers.onStep("OperationAttempted", ({ operation, outcome }, _node, at) => {
    const { kind, type, broker } = operation;
    if (outcome === "PREFERRED_LEADER_NOT_AVAILABLE") reach("preferred election refused", at);
    if (outcome === "NONE" && type === "unclean") reach("unclean election on request", at);
    if (kind === "reconfigure" && broker !== undefined) reconfigured.add(broker);
  });
  observers.on("BrokerStarting", ({ broker }, _node, at) => {
    if (reconfigured.delete(broker)) reach("broker came back with other settings", at);
  });
  observers.on("PartitionLeaderElected", (o, _node, at) => {
    if (o.strategy === "reassigned") reach("leader moved to the target of a reassignment", at);
    if (o.strategy === "controlledShutdown") reach("leader moved by a controlled shutdown", at);
  });
  observers.on("ControlledShutdownServed", (o, _node, at) => {
    if (o.remaining > 0) reach("controlled shutdown left leaders behind", at);
  });
  observers.on("TopicConfigApplied", (o, _node, at) => {
    reach("topic settings changed at run time", at);
    for (const partition of shadow.partitions) {
      const { topic, state } = partition;
      if (topic !== o.topic || state === null || state.leader < 0) continue;
      if (state.isr.length < o.minInsyncReplicas) {
        reach("min.insync.replicas raised above the ISR", at);
      }
    }
  });
  shadow.onStateWritten((_partition, { byController, at }) => {
    if (!byController) reach("leader wrote its ISR itself", at);
  });
}

/** Watches single-member ISRs as their last replica fails and returns [CTL-51]. */
function watchLastReplicas(shadow: KafkaShadow, reach: Reach): void {
  shadow.onStateWritten((_partition, { state, previous, at }) => {
    if (previous === null || previous.isr.length !== 1 || state.isr.length !== 1) return;
    if (previous.leader >= 0 && state.leader === -1) reach("last replica of the ISR failed", at);
    const back = previous.leader === -1 && state.leader === previous.isr[0];
    if (back) reach("last replica of the ISR was elected again", at);
  });
}

function watchLogs(observers: Observers, shadow: KafkaShadow, reach: Reach): void {
  observers.on("LogStartMoved", (o, _node, at) => {
    const { reason } = o;
    if (reason !== "retention" && reason !== "deleteRecords") return;
    const partition = shadow.partition(o.topic, o.partition);
    if (partition.newestLeader?.broker !== o.broker) return;
    if (!isBehind(partition, o.logStartOffset)) return;
    if (reason === "retention") reach("retention passed a follower", at);
    else reach("records were deleted that a follower lacked", at);
  });
  observers.on("LogLoaded", (o, _node, at) => {
    const { shortenings } = shadow.partition(o.topic, o.partition).replica(o.broker);
    const last = shortenings[shortenings.length - 1];
    const lost = last?.kind === "lost" && last.at === at;
    if (lost && o.logEndOffset === 0) reach("broker came back with an empty log", at);
  });
  observers.on("LogDirectoryFailed", (o, _node, at) => {
    if (o.remaining === 0) reach("broker lost its last log directory", at);
    else if (shadow.partitions.some(({ state }) => state?.leader === o.broker)) {
      reach("leader lost one of its log directories", at);
    }
  });
  observers.on("FollowerFailed", (_o, _node, at) => {
    reach("follower gave up a partition", at);
  });
  observers.on("ConsumerReset", (o, _node, at) => {
    if (o.from >= 0 && o.from < o.to) reach("retention passed a consumer", at);
  });
}

/** True if an assigned replica has not yet replicated all of the deleted records. */
function isBehind(partition: PartitionShadow, logStartOffset: number): boolean {
  return (partition.assigned ?? []).some((broker) => {
    const replica = partition.replicas[broker];
    return replica !== undefined && replica.log.end < logStartOffset;
  });
}
