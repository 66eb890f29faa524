/** What the active controller is asked, by the names that both sides know. */

interface Asked {
  /** No honest client sends it in this state. */
  readonly strange?: boolean;
}
interface OfPartition extends Asked {
  readonly topic: string;
  readonly partition: number;
}

export type ControllerStep =
  | (Asked & {
      readonly kind: "register";
      readonly broker: number;
      /** The same registration once more, as after a lost answer. */
      readonly sameLife?: boolean;
      /** The former life ended in good order. */
      readonly clean?: boolean;
    })
  | (Asked & {
      readonly kind: "heartbeat";
      readonly broker: number;
      /** What its broker epoch is off by. */
      readonly wrongEpoch?: number;
      readonly read?: "nothing" | "registration";
      readonly wantFence?: boolean;
      readonly wantShutDown?: boolean;
    })
  | (Asked & { readonly kind: "wait"; readonly ms: number })
  /** A session's time passes, in which only these are heard of. */
  | (Asked & { readonly kind: "silence"; readonly heard: readonly number[] })
  | (Asked & {
      readonly kind: "create";
      readonly topic: string;
      /** `1,2/2,3`: a list for each partition. */
      readonly replicas: string;
      readonly "min.insync.replicas"?: string;
      readonly "unclean.leader.election.enable"?: string;
    })
  | (Asked & {
      readonly kind: "grow";
      readonly topic: string;
      readonly count: number;
      readonly replicas: readonly number[];
    })
  | (Asked & { readonly kind: "delete"; readonly topic: string })
  | (Asked & {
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
      /** What the members' broker epochs are off by; 9: not said. */
      readonly wrongEpochs?: readonly number[];
    })
  | (OfPartition & { readonly kind: "elect"; readonly type: "preferred" | "unclean" })
  /** Without replicas: the running one is cancelled. */
  | (OfPartition & { readonly kind: "reassign"; readonly replicas?: readonly number[] })
  | (Asked & { readonly kind: "balance" | "elect-missing" });
