/** The operator's requests whose effects show in the cluster view. Types only. */
import type { TopicPartition } from "../model/clients/api.ts";

/** The reassignment of one partition. */
export interface Move {
  readonly kind: "reassign";
  readonly of: TopicPartition;
  readonly to: readonly number[];
  /** In bytes per second. */
  readonly throttle?: number;
}

export type MetadataOperation =
  | Move
  | { readonly kind: "cancel-reassignment"; readonly of: TopicPartition }
  | {
      readonly kind: "elect";
      readonly type: "preferred" | "unclean";
      /** Null selects all partitions that need an election. */
      readonly of: readonly TopicPartition[] | null;
    }
  | {
      readonly kind: "create-topic";
      readonly topic: string;
      readonly partitions: number;
      readonly replicationFactor: number;
      readonly settings: { readonly [key: string]: string };
    }
  | { readonly kind: "delete-topic"; readonly topic: string }
  | { readonly kind: "add-partitions"; readonly topic: string; readonly count: number }
  /** `controller` is a node ID in the quorum. */
  | { readonly kind: "add-voter" | "remove-voter"; readonly controller: number };

/** The operator starts one attempt, or has its outcome. */
export interface OperationAttempted {
  readonly kind: "OperationAttempted";
  /** Both steps of an attempt have the same object, which may also be of another kind. */
  readonly operation: {
    readonly kind: string;
    readonly type?: string;
    readonly broker?: number;
    readonly topic?: string;
    readonly settings?: { readonly [key: string]: unknown };
  };
  readonly description: string;
  /** The name of an error, or `NONE`. It is null at the start. */
  readonly outcome: string | null;
}

/** The operator changes a broker's dynamic settings, or leaves out a broker that is down. */
export interface BrokerConfiguring {
  readonly kind: "BrokerConfiguring";
  /** The operations that need the change. They are the objects of `OperationAttempted`. */
  readonly operations: readonly object[];
  readonly broker: number;
  readonly stage: "skipped" | "started" | "done" | "failed";
}
