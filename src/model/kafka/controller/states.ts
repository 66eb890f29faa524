/** The controller's partition and replica states, and their legal transitions. */

export type PartitionStatus = "NonExistent" | "New" | "Online" | "Offline";

/** The permitted predecessors of each state [CTL-20]. */
export const PARTITION_PREDECESSORS: {
  readonly [target in PartitionStatus]: readonly PartitionStatus[];
} = {
  NonExistent: ["Offline"],
  New: ["NonExistent"],
  Online: ["New", "Online", "Offline"],
  Offline: ["New", "Online", "Offline"],
};

export type ReplicaStatus =
  | "NonExistentReplica"
  | "NewReplica"
  | "OnlineReplica"
  | "OfflineReplica"
  | "DeletionStarted"
  | "DeletionSuccessful"
  | "DeletionIneligible";

/** The permitted predecessors of each state [CTL-21]. */
export const REPLICA_PREDECESSORS: {
  readonly [target in ReplicaStatus]: readonly ReplicaStatus[];
} = {
  NewReplica: ["NonExistentReplica"],
  OnlineReplica: ["NewReplica", "OnlineReplica", "OfflineReplica", "DeletionIneligible"],
  OfflineReplica: ["NewReplica", "OnlineReplica", "OfflineReplica", "DeletionIneligible"],
  DeletionStarted: ["OfflineReplica"],
  DeletionSuccessful: ["DeletionStarted"],
  DeletionIneligible: ["OfflineReplica", "DeletionStarted"],
  NonExistentReplica: ["DeletionSuccessful"],
};
