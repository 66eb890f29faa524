/** The steps of a group. */
import type { RandomStep } from "../subject.ts";

/** The followers of the group's partition: they fetch, they have stopped, or too few are in sync for a write. */
export type Followers = "following" | "stalled" | "few";

export interface Sender {
  readonly client: string;
  /** In brief: `c1.07`. */
  readonly member: string;
  readonly instance: string | undefined;
}

export interface Join extends Sender {
  readonly kind: "join";
  /** The end of the id that a new member gets. */
  readonly uuid: number;
  readonly protocols: string;
  readonly topic: string;
  readonly session: number;
  readonly rebalance: number;
  /** A client from before 2.2, which is not sent back for its id. */
  readonly old: boolean;
}

export type MemberRequest = Sender & { readonly generation: number } & (
    | { readonly kind: "sync"; readonly assigns: string }
    | { readonly kind: "heartbeat" | "leave" }
    | { readonly kind: "commit"; readonly topic: string; readonly offset: number }
  );

export type OffsetsRequest = { readonly client: string } & (
  | { readonly kind: "fetch" | "deleteGroup" }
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
