/**
 * Steps that say what a node has received or sent, before it decides anything. The invariants derive the
 * node's duties from them. Types only.
 */
import type { RequestFrame } from "../protocol/frame.ts";
import type { BrokerConfig } from "./config.ts";
import type { ReplicaStep } from "./steps.ts";

/** A broker's process has started with this configuration. */
export interface BrokerConfigured {
  readonly kind: "BrokerConfigured";
  readonly broker: number;
  readonly config: BrokerConfig;
}

/** A broker starts to process a request, or is done with it. */
export interface RequestHandled {
  readonly kind: "RequestHandled";
  readonly frame: RequestFrame;
  readonly isDone: boolean;
}

/** One partition of a LeaderAndIsr request whose controller epoch and broker epoch are valid. */
export interface RoleReceived extends ReplicaStep {
  readonly kind: "RoleReceived";
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  /** According to the broker's metadata cache. */
  readonly isLeaderAlive: boolean;
}

/** A replica fetcher sent a request to its leader, or no longer waits for the response. */
export interface LeaderRequested {
  readonly kind: "LeaderRequested";
  readonly leader: number;
  readonly isDone: boolean;
}

/** A follower of the metadata quorum received a successful Fetch response. */
export interface QuorumLeaderHeard {
  readonly kind: "QuorumLeaderHeard";
  readonly controller: number;
  readonly isVoter: boolean;
  readonly fetchTimeoutMs: number;
}

export type DutyStep =
  | BrokerConfigured
  | RequestHandled
  | RoleReceived
  | LeaderRequested
  | QuorumLeaderHeard;
