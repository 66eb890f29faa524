/** The parts of a cluster on which dense faults concentrate. */
import type { ControllerApi } from "../model/protocol/controller-service.ts";
import type { QuorumMessage } from "../model/zookeeper/quorum-messages.ts";
import type { Micros } from "../sim/index.ts";

/** The layers that dense faults can target. */
export const LAYER_NAMES = ["quorum", "partition", "coordinators"] as const;
/** ZooKeeper's servers or KRaft's controllers, the brokers of one partition, or the coordinators with their clients. */
export type LayerName = (typeof LAYER_NAMES)[number];

/** All that the generator of dense faults knows of a system. Nodes are target expressions. */
export interface Layer {
  /** Most faults hit one of these. */
  readonly members: readonly string[];
  /** A few faults hit one of these, which depend on the members or serve them. */
  readonly neighbors: readonly string[];
  /** The other side of a network fault, unless that is one member or every node. */
  readonly groups: readonly string[];
  /** All members together, or null if they must not be named as one target. */
  readonly whole: string | null;
  readonly messageTypes: readonly string[];
  /** Some faults last just less, and some just more, than one of these. */
  readonly timeouts: readonly Micros[];
}

const bothWays = (apis: readonly string[]): string[] =>
  apis.flatMap((api) => [`${api}.request`, `${api}.response`]);

// biome-ignore format: a table
const ZAB: readonly QuorumMessage["type"][] = [
  "followerInfo", "leaderInfo", "ackEpoch", "diff", "trunc", "snap", "newLeader", "ackNewLeader", "upToDate",
  "proposal", "ack", "commit", "request", "revalidate", "revalidated", "ping", "pong",
];
const RAFT: readonly ControllerApi[] = [
  "Vote",
  "BeginQuorumEpoch",
  "EndQuorumEpoch",
  "FetchMetadata",
];
const MEMBERSHIP: readonly ControllerApi[] = ["BrokerRegistration", "BrokerHeartbeat"];
const REPLICATION = ["Produce", "Fetch", "AlterPartition", "OffsetForLeaderEpoch", "Metadata"];
// biome-ignore format: a table
const COORDINATION = [
  "FindCoordinator", "JoinGroup", "SyncGroup", "Heartbeat", "ConsumerGroupHeartbeat", "OffsetCommit",
  "OffsetFetch", "InitProducerId", "AddPartitionsToTxn", "EndTxn", "WriteTxnMarkers", "Produce", "Fetch",
];

export function messageTypesOf(layer: LayerName, isKRaft: boolean): string[] {
  if (layer === "coordinators") return bothWays(COORDINATION);
  if (layer === "quorum") {
    return isKRaft
      ? bothWays([...RAFT, ...MEMBERSHIP])
      : [...ZAB, "notification", "connect", "reply", "event"];
  }
  const control = isKRaft
    ? [...MEMBERSHIP, "FetchMetadata"]
    : ["LeaderAndIsr", "UpdateMetadata", "StopReplica", "ControlledShutdown"];
  return bothWays([...REPLICATION, ...control]);
}
