/** The step types for the log subject. */
import type { RandomStep } from "../subject.ts";

export interface Sequenced {
  /** -1, like the other fields, for a non-idempotent producer. */
  readonly producer: number;
  readonly epoch: number;
  readonly sequence: number;
}

export interface Produce extends Sequenced {
  readonly kind: "produce";
  /** One record per letter. An uppercase letter is a tombstone. */
  readonly keys: string;
  /** Milliseconds since the first record was created. */
  readonly age: number;
  readonly transactional: boolean;
  /** The batch was fetched from the leader and is not validated. */
  readonly fetched: boolean;
}

export interface Marker extends Pick<Produce, "producer" | "epoch" | "fetched"> {
  readonly kind: "marker";
  readonly commit: boolean;
  readonly coordinator: number;
}

/** A restart, with the contents of the checkpoint files. */
export interface Restart {
  readonly kind: "restart";
  readonly clean: boolean;
  readonly start: number;
  readonly recoveryPoint: number;
  readonly highWatermark: number;
  /** A power loss drops the active segment's records from this offset on. */
  readonly loses: number | undefined;
}

export type Change =
  | Restart
  | { readonly kind: "wait"; readonly ms: number }
  | { readonly kind: "lead" | "follow" | "expire" | "cleanUp" }
  | {
      readonly kind: "highWatermark" | "deleteRecords" | "truncate" | "startAt";
      readonly offset: number;
    };

export type LogStep = RandomStep &
  (
    | Produce
    | Marker
    | Change
    /**
     * The leader starts verifying with the coordinator. The result applies to the producer's next
     * batch.
     */
    | ({ readonly kind: "verify" } & Sequenced)
    | { readonly kind: "read"; readonly offset: number }
    | { readonly kind: "endOfEpoch"; readonly epoch: number }
    | { readonly kind: "offsetForTime"; readonly time: number }
  );
