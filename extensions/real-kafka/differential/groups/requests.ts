/** The step types for the group subject. */
import type { RandomStep } from "../subject.ts";

/** The state of the group partition's followers: fetching, stalled, or too few in sync for a write. */
export type Followers = "following" | "stalled" | "few";

export interface Sender {
  readonly client: string;
  /** The abbreviated member ID, such as `c1.07`. */
  readonly member: string;
  readonly instance: string | undefined;
}

export interface Join extends Sender {
  readonly kind: "join";
  /** The suffix of the ID assigned to a new member. */
  readonly uuid: number;
  readonly protocols: string;
  readonly topic: string;
  readonly session: number;
  readonly rebalance: number;
  /** A client older than 2.2, which does not get MEMBER_ID_REQUIRED. */
  readonly old: boolean;
  /** The partitions that a cooperative member keeps, such as `a-0+b-1`. */
  readonly owned?: string;
}

export interface Sync extends Sender {
  readonly kind: "sync";
  readonly generation: number;
  /** The members to which the leader gives an assignment. */
  readonly assigns: string;
  /** Their partitions, if the assignments are real ones. */
  readonly gives?: string;
}

export type MemberRequest =
  | Sync
  | (Sender & { readonly generation: number } & (
        | { readonly kind: "heartbeat" | "leave" }
        | {
            readonly kind: "commit";
            readonly topic: string;
            readonly offset: number;
            readonly partition?: number;
            readonly version?: 9;
          }
      ));

export type OffsetsRequest = { readonly client: string } & (
  | { readonly kind: "fetch"; readonly memberId?: string; readonly epoch?: number }
  | { readonly kind: "deleteGroup" }
  | { readonly kind: "deleteOffset"; readonly topic: string }
);

export type GroupStep = RandomStep &
  (
    | Join
    | MemberRequest
    | OffsetsRequest
    | { readonly kind: "wait"; readonly ms: number }
    | { readonly kind: "replicas"; readonly are: Followers }
    | { readonly kind: "move" }
  );
