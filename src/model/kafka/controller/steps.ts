/** Steps of the ZooKeeper-based control plane that are reported to the invariants. Types only. */
import type { RequestBody } from "../../../protocol/apis.ts";

type ControlRequest<A> = A extends "LeaderAndIsr" | "UpdateMetadata" | "StopReplica"
  ? { readonly api: A; readonly body: RequestBody[A] }
  : never;

/** A controller queued a request for a broker. */
export type ControlRequestQueued = ControlRequest<keyof RequestBody> & {
  readonly kind: "ControlRequestQueued";
  readonly to: number;
  /** True if this release keeps brokers that are down or stopping out of the ISR (since 3.3). */
  readonly checksLiveness: boolean;
};

/** A controller is done with a request and moves on to the next one for that broker. */
export interface ControlRequestDequeued {
  readonly kind: "ControlRequestDequeued";
  readonly api: string;
  readonly hasResponse: boolean;
}

/** The active controller learned that it is no longer the controller. */
export interface ControllerDeposed {
  readonly kind: "ControllerDeposed";
}

/** A broker checked the epochs of a request from a controller. */
export interface ControlRequestFenced {
  readonly kind: "ControlRequestFenced";
  readonly broker: number;
  readonly controllerEpoch: number;
  readonly brokerEpoch: number;
  readonly isAccepted: boolean;
}

/** One partition of a StopReplica request has reached a broker, which has not checked it yet. */
export interface StopReplicaArrived {
  readonly kind: "StopReplicaArrived";
  readonly broker: number;
  readonly topic: string;
  readonly partition: number;
  readonly controllerEpoch: number;
  readonly brokerEpoch: number;
  /** Negative if the request applies to any leader epoch. */
  readonly leaderEpoch: number;
}

/** A broker checked the leader epoch of one partition in a StopReplica request. */
export interface StopReplicaFenced {
  readonly kind: "StopReplicaFenced";
  readonly broker: number;
  readonly topic: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  /** The epoch of a real replica, which may be gone by the time that its broker responds. */
  readonly currentLeaderEpoch?: number;
  readonly isAccepted: boolean;
}

/** A broker is about to apply a StopReplica request that a later request has overtaken. */
export interface LateStopReplica {
  readonly kind: "LateStopReplica";
  readonly broker: number;
  readonly topic: string;
  readonly partition: number;
  /** Negative if the request applies to any leader epoch. */
  readonly leaderEpoch: number;
  readonly deletes: boolean;
}

/** A real broker's connection to ZooKeeper has ended. The model's client reports `ZkClientState`. */
export interface ZooKeeperConnectionLost {
  readonly kind: "ZooKeeperConnectionLost";
}

/** A real controller sent its own broker an UpdateMetadata request. */
export interface LiveBrokersAnnounced {
  readonly kind: "LiveBrokersAnnounced";
  readonly controllerEpoch: number;
  readonly liveBrokers: readonly number[];
}

/** A controller finished handling a change of `/brokers/ids`. */
export interface BrokerChangeHandled {
  readonly kind: "BrokerChangeHandled";
  /** When the controller started to handle it, in virtual time. */
  readonly startedAt: number;
  readonly registered: readonly { readonly id: number; readonly epoch: number }[];
  readonly cached: readonly { readonly id: number; readonly epoch: number }[];
  /** False if its ZooKeeper client has given up the session, possibly before the servers did. */
  readonly hasSession: boolean;
  /** The partitions that it leaves offline, except those of topics that are being deleted. */
  readonly offline: readonly {
    readonly topic: string;
    readonly partition: number;
    /** The members of its cached ISR that it considers online. */
    readonly candidates: readonly number[];
  }[];
}

/** A broker received a block of producer ids from either kind of controller. */
export interface ProducerIdsReceived {
  readonly kind: "ProducerIdsReceived";
  readonly broker: number;
  readonly start: number;
  readonly length: number;
}

/** Every step of the ZooKeeper-based controller, and of the brokers that it controls. */
export type ControllerStep =
  | ControlRequestQueued
  | ControlRequestDequeued
  | ControllerDeposed
  | ControlRequestFenced
  | StopReplicaFenced
  | StopReplicaArrived
  | LateStopReplica
  | ZooKeeperConnectionLost
  | LiveBrokersAnnounced
  | BrokerChangeHandled
  | ProducerIdsReceived;
