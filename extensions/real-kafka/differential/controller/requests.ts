/** Requests to the active controller, with names shared by both sides. */

interface BaseStep {
  /** A well-behaved client would not send this in the current state. */
  readonly strange?: boolean;
}
interface OfPartition extends BaseStep {
  readonly topic: string;
  readonly partition: number;
}

export type ControllerStep =
  | (BaseStep & {
      readonly kind: "register";
      readonly broker: number;
      /** Repeats the same registration, as after a lost response. */
      readonly sameLife?: boolean;
      /** The previous incarnation shut down gracefully. */
      readonly clean?: boolean;
    })
  | (BaseStep & {
      readonly kind: "heartbeat";
      readonly broker: number;
      /** An offset added to its broker epoch to make it wrong. */
      readonly wrongEpoch?: number;
      readonly read?: "nothing" | "registration";
      readonly wantFence?: boolean;
      readonly wantShutDown?: boolean;
    })
  | (BaseStep & { readonly kind: "wait"; readonly ms: number })
  /** One session timeout passes, during which only these brokers send heartbeats. */
  | (BaseStep & { readonly kind: "silence"; readonly heard: readonly number[] })
  | (BaseStep & {
      readonly kind: "create";
      readonly topic: string;
      /** A replica list per partition, such as `1,2/2,3`. */
      readonly replicas: string;
      readonly "min.insync.replicas"?: string;
      readonly "unclean.leader.election.enable"?: string;
    })
  | (BaseStep & {
      readonly kind: "grow";
      readonly topic: string;
      readonly count: number;
      readonly replicas: readonly number[];
    })
  | (BaseStep & { readonly kind: "delete"; readonly topic: string })
  | (BaseStep & {
      readonly kind: "configure";
      readonly topic: string;
      readonly key: string;
      readonly value?: string;
    })
  | (OfPartition & {
      readonly kind: "alter-partition";
      readonly broker: number;
      readonly wrongEpoch?: number;
      readonly leaderEpoch: number;
      readonly partitionEpoch: number;
      readonly leaderRecoveryState?: number;
      readonly newIsr: readonly number[];
      /** Offsets added to the members' broker epochs. 9 means that the epoch is omitted. */
      readonly wrongEpochs?: readonly number[];
    })
  | (OfPartition & { readonly kind: "elect"; readonly type: "preferred" | "unclean" })
  /** Without `replicas`, cancels the reassignment in progress. */
  | (OfPartition & { readonly kind: "reassign"; readonly replicas?: readonly number[] })
  | (BaseStep & { readonly kind: "balance" | "elect-missing" });
