/** Requests between the controller and the brokers, in both directions [CTL-32]. */
import type { PartitionErrors } from "./groups.ts";

/** Common header [CTL-32]. */
export interface ControlHeader {
  readonly controllerId: number;
  readonly controllerEpoch: number;
  readonly brokerEpoch: number;
}

/** A partition's leader, epochs, ISR and replicas, as sent by the controller [CTL-33]. */
export interface LeaderAndIsrPartitionState {
  readonly partitionIndex: number;
  readonly controllerEpoch: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  readonly partitionEpoch: number;
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
  readonly isNew: boolean;
  readonly leaderRecoveryState: number;
}
export interface LeaderAndIsrRequest extends ControlHeader {
  readonly topicStates: readonly {
    readonly topicName: string;
    readonly topicId: string;
    readonly partitionStates: readonly LeaderAndIsrPartitionState[];
  }[];
  readonly liveLeaders: readonly { readonly brokerId: number }[];
}
export interface LeaderAndIsrResponse {
  readonly errorCode: number;
  readonly topics: readonly {
    readonly topicId: string;
    readonly partitionErrors: readonly {
      readonly partitionIndex: number;
      readonly errorCode: number;
    }[];
  }[];
}
export interface UpdateMetadataPartitionState {
  readonly partitionIndex: number;
  readonly controllerEpoch: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  readonly zkVersion: number;
  readonly replicas: readonly number[];
  readonly offlineReplicas: readonly number[];
}
export interface UpdateMetadataRequest extends ControlHeader {
  readonly topicStates: readonly {
    readonly topicName: string;
    readonly topicId: string;
    readonly partitionStates: readonly UpdateMetadataPartitionState[];
  }[];
  readonly liveBrokers: readonly { readonly id: number; readonly rack: string | null }[];
}
export interface UpdateMetadataResponse {
  readonly errorCode: number;
}
export interface StopReplicaRequest extends ControlHeader {
  readonly topicStates: readonly {
    readonly topicName: string;
    readonly partitionStates: readonly {
      readonly partitionIndex: number;
      readonly leaderEpoch: number;
      readonly deletePartition: boolean;
    }[];
  }[];
}
export interface StopReplicaResponse {
  readonly errorCode: number;
  readonly partitionErrors: readonly {
    readonly topicName: string;
    readonly partitionIndex: number;
    readonly errorCode: number;
  }[];
}

// --- Broker to controller -------------------------------------------------------------------------

export interface AlterPartitionRequest {
  readonly brokerId: number;
  readonly brokerEpoch: number;
  readonly topics: readonly {
    readonly topicId: string;
    readonly partitions: readonly {
      readonly partitionIndex: number;
      readonly leaderEpoch: number;
      readonly newIsr: readonly number[];
      /** In KRaft, each member's broker epoch from its last fetch, or -1 if unknown [QCT-39]. */
      readonly isrEpochs?: readonly number[];
      readonly leaderRecoveryState: number;
      readonly partitionEpoch: number;
    }[];
  }[];
}
export interface AlterPartitionResponse {
  readonly errorCode: number;
  readonly topics: readonly {
    readonly topicId: string;
    readonly partitions: readonly {
      readonly partitionIndex: number;
      readonly errorCode: number;
      readonly leaderId: number;
      readonly leaderEpoch: number;
      readonly isr: readonly number[];
      readonly leaderRecoveryState: number;
      readonly partitionEpoch: number;
    }[];
  }[];
}
export interface ControlledShutdownRequest {
  readonly brokerId: number;
  readonly brokerEpoch: number;
}
export interface ControlledShutdownResponse {
  readonly errorCode: number;
  readonly remainingPartitions: readonly {
    readonly topicName: string;
    readonly partitionIndex: number;
  }[];
}
export interface AllocateProducerIdsRequest {
  readonly brokerId: number;
  readonly brokerEpoch: number;
}
export interface AllocateProducerIdsResponse {
  readonly errorCode: number;
  readonly producerIdStart: number;
  readonly producerIdLen: number;
}

// --- Coordinator to the leaders of partitions ---------------------------------------------------------

export interface WriteTxnMarkersRequest {
  readonly markers: readonly WritableTxnMarker[];
}

export interface WritableTxnMarker {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** True for a commit. */
  readonly transactionResult: boolean;
  readonly coordinatorEpoch: number;
  readonly transactionVersion: number;
  readonly topics: readonly {
    readonly name: string;
    readonly partitionIndexes: readonly number[];
  }[];
}

export interface WriteTxnMarkersResponse {
  readonly markers: readonly {
    readonly producerId: number;
    readonly topics: readonly PartitionErrors[];
  }[];
}

/**
 * Requests that only brokers and controllers send. They need no wire encoding, because no client
 * uses them.
 */
export interface InternalBodies {
  readonly LeaderAndIsr: readonly [LeaderAndIsrRequest, LeaderAndIsrResponse];
  readonly StopReplica: readonly [StopReplicaRequest, StopReplicaResponse];
  readonly UpdateMetadata: readonly [UpdateMetadataRequest, UpdateMetadataResponse];
  readonly ControlledShutdown: readonly [ControlledShutdownRequest, ControlledShutdownResponse];
  readonly AlterPartition: readonly [AlterPartitionRequest, AlterPartitionResponse];
  readonly AllocateProducerIds: readonly [AllocateProducerIdsRequest, AllocateProducerIdsResponse];
  readonly WriteTxnMarkers: readonly [WriteTxnMarkersRequest, WriteTxnMarkersResponse];
}
