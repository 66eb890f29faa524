/** Translates the model's observations into the events that the playground shows. */

import type { TopicPartition } from "../../../model/clients/api.ts";
import type { ClientObservation } from "../../../model/clients/observations.ts";
import type { KafkaObservation } from "../../../model/kafka/observations.ts";
import type { NodeObservation, Observation } from "../../../sim/index.ts";
import { formatBytes } from "../../../stories/status/record-tracker.ts";
import { isUserTopic } from "./messages.ts";
import type { News, NodeStatus } from "./tape.ts";

type Fact = KafkaObservation | ClientObservation | NodeObservation;
type Untimed = News extends infer N ? (N extends News ? Omit<N, "t"> : never) : never;

const STATUSES: { readonly [kind: string]: NodeStatus } = {
  NodeStarted: "up",
  NodeResumed: "up",
  NodePaused: "paused",
  NodeKilled: "down",
  NodeExited: "down",
  NodePoweredOff: "down",
};

/** Observations that change the picture but are not shown as a message. */
const SEEN = new Set([
  "BecameFollower",
  "LogAppended",
  "LogLoaded",
  "LogStartMoved",
  "HighWatermarkMoved",
  "ReplicaStopped",
  "BrokerRegistered",
  "GenerationBegan",
  "OffsetCommitAnswered",
  "ControllerResigned",
  "TopicConfigApplied",
  "MemberReconciled",
  "RecordsPolled",
]);

export function changesPicture(fact: Observation): boolean {
  const topic = "topic" in fact ? String(fact.topic) : "";
  return SEEN.has(fact.kind) && isUserTopic(topic);
}

/** Returns null if the observation is not shown. */
export function eventOf(observation: Observation, node: string): Untimed | null {
  const fact = observation as Fact;
  const life = STATUSES[fact.kind];
  if (life !== undefined) {
    return /^(probe|operator)/.test(node) ? null : { kind: "node", node, life };
  }
  if ("topic" in fact && !isUserTopic(fact.topic)) return null;
  return clientNews(fact) ?? clusterNews(fact, node);
}

function clientNews(fact: Fact): Untimed | null {
  switch (fact.kind) {
    case "RecordSent": {
      const word = formatBytes(fact.key, fact.value);
      return { kind: "sent", word, attempt: fact.attempt, partition: nameOf(fact) };
    }
    case "RecordAcknowledged": {
      const { partition, offset, acks } = fact;
      const word = formatBytes(fact.key, fact.value);
      return { kind: "acknowledged", word, partition, offset, acks };
    }
    case "RecordFailed":
      return { kind: "failed", word: formatBytes(fact.key, fact.value), code: fact.code };
    default:
      return null;
  }
}

function clusterNews(fact: Fact, node: string): Untimed | null {
  switch (fact.kind) {
    case "BecameLeader": {
      const { broker, leaderEpoch: epoch } = fact;
      return { kind: "leads", broker, partition: nameOf(fact), epoch };
    }
    case "IsrCommitted":
      return { kind: "isr", partition: nameOf(fact), isr: fact.isr };
    case "BrokerFenced":
      return { kind: "fenced", broker: fact.broker };
    case "BrokerUnfenced":
      return { kind: "unfenced", broker: fact.broker };
    case "ControllerElected":
      return { kind: "controller", node };
    case "LogTruncated":
      if (fact.from <= fact.to) return null;
      return { kind: "truncated", ...placeOf(fact), records: fact.from - fact.to };
    case "LogStartMoved":
      return { kind: "expired", ...placeOf(fact), records: fact.logStartOffset };
    case "LogCleaned": {
      const records = fact.removed.reduce((sum, { positions }) => sum + positions.length, 0);
      return { kind: "compacted", ...placeOf(fact), records };
    }
    case "RebalanceBegan":
      return { kind: "rebalance", group: fact.group, reason: fact.reason };
    case "GroupAssigned":
      return { kind: "assigned", group: fact.group };
    default:
      return null;
  }
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

function placeOf(fact: TopicPartition & { readonly broker: number }) {
  return { broker: fact.broker, partition: nameOf(fact) };
}
