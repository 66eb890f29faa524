/**
 * Selects and describes the observations that are state transitions.
 *
 * The short log prints only these. Per-record changes show up in its columns instead.
 */
import type { ThreadStalled } from "../../../faults/kinds/threads.ts";
import type { FaultObservation } from "../../../faults/observations.ts";
import type { ClientObservation } from "../../../model/clients/observations.ts";
import type { GroupObservation } from "../../../model/kafka/coordinator/observations.ts";
import { isInternal } from "../../../model/protocol/internal-topics.ts";
import { formatZxid } from "../../../model/zookeeper/txn.ts";
import type { ClusterView } from "../../../observe/state/cluster-view.ts";
import { describeQuorumEvent } from "../../../observe/state/describe-quorum-event.ts";
import type { Observation } from "../../../sim/index.ts";
import { describeFault } from "../../../trial/story/format-fault.ts";
import { describeApplicationEvent } from "./application-events.ts";
import type { Board, Known, TopicPartition } from "./board.ts";
import { describeGroupEvent } from "./group-events.ts";

export interface Transition {
  /** One character, explained in the legend. */
  readonly mark: string;
  readonly description: string;
  /** The affected partition, if there is one. */
  readonly partition: TopicPartition | null;
}

/** The meaning of each mark, for the legend. */
export const MARKS: readonly (readonly [mark: string, description: string])[] = [
  ["^", "started"],
  ["#", "killed or exited"],
  ["X", "power lost"],
  ["=", "paused"],
  [">", "resumed"],
  ["?", "looks for a leader"],
  ["/", "leads"],
  ["\\", "follows"],
  ["*", "controller"],
  ["R", "registered"],
  ["E", "session expired"],
  ["<", "log truncated"],
  ["+", "ISR grew"],
  ["-", "ISR shrank"],
  ["g", "consumer group"],
  ["!", "fault starts"],
  [";", "fault ends"],
  ['"', "application prints"],
  ["o", "anything else"],
];

function plain(mark: string, description: string): Transition {
  return { mark, description, partition: null };
}

/** Returns null if the observation is not a transition. Call this before updating the board. */
export function transitionOf(observation: Observation, { view }: Board): Transition | null {
  const fact = observation as Known | FaultObservation | ThreadStalled | ClientObservation;
  switch (fact.kind) {
    case "NodeStarted":
      return plain("^", fact.incarnation === 1 ? "started" : `restarted (${fact.incarnation})`);
    case "NodeKilled":
      return plain("#", "killed");
    case "NodeExited":
      return plain("#", "exited");
    case "NodeStopping":
      return plain("o", "shutting down");
    case "NodePoweredOff": {
      const lost = fact.losses.length;
      return plain(
        "X",
        lost === 0
          ? "power lost"
          : `power lost; ${lost} ${lost === 1 ? "file" : "files"} lost data`,
      );
    }
    case "NodePaused":
      return plain("=", "paused");
    case "NodeResumed":
      return plain(">", "resumed");
    case "NodeRecovering":
      return plain("=", "recovering its logs");
    case "NodeRecovered":
      return plain(">", "recovered its logs");
    case "ThreadStalled":
      return plain("!", `thread ${fact.thread} is held up`);
    case "FaultStarted":
      return plain("!", describeFault(fact.fault));
    case "FaultEnded":
      return plain(";", `${fact.fault.kind} of ${fact.targets.join(", ")} ends`);
    case "TruncationDetected": {
      const at = `position ${fact.position}, log diverges at ${fact.divergentOffset}`;
      return ofPartition("o", fact, `${fact.consumer} sees a truncated log: ${at}`);
    }
    case "ConsumerReset":
      return fact.from < 0
        ? null
        : ofPartition(
            "o",
            fact,
            `${fact.consumer} reset ${fact.isByTime ? "by time" : `to ${fact.strategy}`}: ${fact.from} -> ${fact.to}`,
          );
    default: {
      const group = describeGroupEvent(fact as GroupObservation | ClientObservation);
      if (group !== null) return plain("g", group);
      const words = describeQuorumEvent(observation) ?? describeApplicationEvent(observation);
      if (words !== null) return plain(...words);
      // Skip the many partitions of internal topics. Their group events are more useful.
      if ("topic" in fact && isInternal(fact.topic as string)) return null;
      return zooKeeperTransition(fact as Known) ?? brokerTransition(fact as Known, view);
    }
  }
}

function zooKeeperTransition(fact: Known): Transition | null {
  switch (fact.kind) {
    case "ZkStateChanged":
      if (fact.state === "LOOKING") return plain("?", "looks for a leader");
      return fact.state === "LEADING" ? plain("o", "is elected") : plain("\\", "follows");
    case "ZkLeaderServing":
      return plain("/", `leads epoch ${fact.epoch} from ${formatZxid(fact.lastZxid)}`);
    case "ZkTruncated":
      return plain("<", `transaction log truncated to ${formatZxid(fact.to)}`);
    case "ZkSnapshotInstalled":
      if (fact.source === "disk") return null;
      return plain("o", `installs the leader's snapshot at ${formatZxid(fact.zxid)}`);
    case "ZkSessionExpiring":
      return plain(
        "E",
        `expires session 0x${fact.session.toString(16)}, idle for ${fact.sinceTouchMs} ms`,
      );
    case "ZkClientState":
      return fact.state === "expired" ? plain("E", "learns that its session has expired") : null;
    default:
      return null;
  }
}

function brokerTransition(fact: Known, view: ClusterView): Transition | null {
  switch (fact.kind) {
    case "BrokerRegistered":
      return plain("R", `registered, broker epoch ${fact.brokerEpoch}`);
    case "BrokerStopped":
      return plain("o", "shut down gracefully");
    case "ControllerElected":
      return plain("*", `controller of epoch ${fact.controllerEpoch}`);
    case "ControllerResigned":
      return plain("o", `no longer controller (epoch ${fact.controllerEpoch})`);
    case "ReassignmentStarted": {
      if (fact.addingReplicas.length === 0 && fact.removingReplicas.length === 0) {
        const words = fact.replaces ? "reassignment canceled, back to" : "replicas reordered:";
        return ofPartition("o", fact, `${words} ${fact.replicas.join(",")}`);
      }
      const words = fact.replaces ? "reassignment replaced" : "reassignment starts";
      const moved = `adding ${fact.addingReplicas.join(",")} removing ${fact.removingReplicas.join(",")}`;
      return ofPartition("o", fact, `${words}: ${fact.replicas.join(",")}, ${moved}`);
    }
    case "ReassignmentCompleted":
      return ofPartition("o", fact, `reassigned to ${fact.replicas.join(",")}`);
    case "TopicDeletionStarted":
      return plain("o", `deletion of ${fact.topic} starts`);
    case "TopicDeletionIneligible":
      return plain("o", `deletion of ${fact.topic} waits: ${fact.reason}`);
    case "TopicDeleted":
      return plain("o", `${fact.topic} is deleted`);
    case "ControlledShutdownServed":
      return plain("o", `moved leadership off b${fact.stopping}; it still leads ${fact.remaining}`);
    case "LogLoaded":
      if (fact.droppedBatches === 0) return null;
      return ofPartition("<", fact, `recovery dropped ${fact.droppedBatches} batches`);
    case "BecameLeader":
      return ofPartition("/", fact, `leads epoch ${fact.leaderEpoch}, ISR ${fact.isr.join(",")}`);
    case "BecameFollower":
      return ofPartition(
        "\\",
        fact,
        fact.leader < 0
          ? `has no leader in epoch ${fact.leaderEpoch}`
          : `follows b${fact.leader} in epoch ${fact.leaderEpoch}`,
      );
    case "ReplicaStopped":
      return ofPartition("o", fact, fact.deleted ? "replica deleted" : "replica stopped");
    case "LogTruncated":
      if (fact.from === fact.to) return null;
      return ofPartition("<", fact, `truncated ${fact.from} -> ${fact.to} (${fact.reason})`);
    case "IsrCommitted": {
      const before = view.partition(fact.topic, fact.partition).replica(fact.broker).isr;
      if (before.length === fact.isr.length && before.every((id, i) => id === fact.isr[i])) {
        return null;
      }
      const mark = fact.isr.length < before.length ? "-" : "+";
      return ofPartition(mark, fact, `ISR ${before.join(",")} -> ${fact.isr.join(",")}`);
    }
    default:
      return null;
  }
}

function ofPartition(
  mark: string,
  { topic, partition }: TopicPartition,
  description: string,
): Transition {
  return {
    mark,
    description: `${topic}-${partition} ${description}`,
    partition: { topic, partition },
  };
}
