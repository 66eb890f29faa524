/** Facts about how a cluster is deployed. They are not Kafka settings, but they shape an audit's incidents. */

import type { Override } from "../../src/scenario/overrides.ts";
import type { Server } from "./hosts.ts";

/** What a node is written as, if no tool derives the nodes from a count. */
export type NodeUnit = "service" | "Deployment" | "StatefulSet" | "file" | "host";

export interface Deployment {
  /** What each of Kafka's nodes is written as. */
  readonly unit?: NodeUnit;
  readonly zookeeperUnit?: NodeUnit;
  readonly isStrimzi?: boolean;
  /** True if the files create a cluster, even if none of its settings can be read. */
  readonly hasCluster?: boolean;
  /** True if a running cluster has described itself. */
  readonly isLive?: boolean;
  /** The IDs of the brokers that `kafka-log-dirs` has reached, with or without replicas. */
  readonly listedBrokers?: readonly number[];
  /** The consumer groups that it has listed. */
  readonly groups?: readonly string[];
  /** The name of an operator's `Kafka` resource. */
  readonly cluster?: string;
  /** The chart or operator that chose the release, if the files name none. */
  readonly releaseSource?: string;
  /** A replaced pod starts with an empty disk. */
  readonly isEphemeral?: boolean;
  /** True if that storage is a tmpfs, which a container loses whenever it ends. */
  readonly isInMemory?: boolean;
  /** True if some of the brokers' logs are on a persistent volume. */
  readonly hasPersistentLogs?: boolean;
  /** The same as `isEphemeral`, for ZooKeeper servers and dedicated controllers. */
  readonly isQuorumEphemeral?: boolean;
  /** The files that define the ephemeral storage. */
  readonly ephemeralIn?: readonly string[];
  /** The mount path of a volume that the brokers have, but do not write their logs to. */
  readonly missedVolume?: string;
  /** A warning about storage that is taken as persistent, but may not be. */
  readonly storageDoubt?: string;
  /** True if that is because the log directory is not known. */
  readonly isStorageGuessed?: boolean;
  /** The number of zones that Kafka knows as racks, if the platform assigns them. */
  readonly zones?: number;
  /** The zone of each broker and of each dedicated member of the quorum, if a scenario states them. */
  readonly placed?: { readonly brokers: readonly string[]; readonly quorum: readonly string[] };
  /** The provider spreads the quorum over three zones, even if the brokers use only two. */
  readonly isManaged?: boolean;
  /** The time from SIGTERM to SIGKILL. */
  readonly graceSeconds?: number;
  /** True if a broker has a setting that only one with ZooKeeper reads. */
  readonly mentionsZooKeeper?: boolean;
  /** True if that setting is more than a possible leftover: its address, or one that KRaft rejects. */
  readonly needsZooKeeper?: boolean;
  /** The host of each address in `zookeeper.connect`. */
  readonly zookeeperHosts?: readonly string[];
  /** The names of the ZooKeeper servers that the files deploy. */
  readonly zookeeperServers?: readonly string[];
  /** The host of each KRaft voter. */
  readonly controllerHosts?: readonly (string | undefined)[];
  /** The servers that ZooKeeper's own configuration lists. Empty for a standalone server. */
  readonly ensemble?: readonly Server[];
}

/** What a list of voters implies on every release, as a default that a stated level replaces. */
export function staticQuorum(from: string): Override {
  return { key: "cluster.config.kraft.version", value: "0", from, isDefault: true };
}

/** A controller without such a list has dynamic voters, also on Kafka 3.9, whose default is static ones. */
export function dynamicQuorum(from: string): Override {
  return { ...staticQuorum(from), value: "1" };
}

/** The name of the note on racks that `run` and `campaign` assume. */
export const RACKS_NOTE = "racks";

export const EPHEMERAL_QUORUM = "the quorum's ephemeral storage is not simulated in an audit";
export const RACKS_WARNING =
  "the platform assigns the racks, so three are assumed. To name them, set cluster.racks";
/** Platforms that assign racks usually have this many zones. */
export const USUAL_ZONES = 3;
/** The names of zones that the files only count. */
export const ZONE_NAMES: readonly string[] = ["a", "b", "c"];

export const SOME_RACKS_WARNING =
  "only some brokers have a rack, so an audit gives each of the others a zone of its own, and other trials have no racks";
/** Starts the name of such a zone. */
export const NO_RACK = "no-rack-";
