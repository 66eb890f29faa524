/** The steps of a log. */
import type { RandomStep } from "../subject.ts";

export interface Sequenced {
  /** -1, like the others: not idempotent. */
  readonly producer: number;
  readonly epoch: number;
  readonly sequence: number;
}

export interface Produce extends Sequenced {
  readonly kind: "produce";
  /** A record for each letter; a capital is a tombstone. */
  readonly keys: string;
  /** Milliseconds since the first record was made. */
  readonly age: number;
  readonly transactional: boolean;
  /** It comes from the leader, and is not checked. */
  readonly fetched: boolean;
}

export interface Marker extends Pick<Produce, "producer" | "epoch" | "fetched"> {
  readonly kind: "marker";
  readonly commit: boolean;
  readonly coordinator: number;
}

/** With what the checkpoint files say. */
export interface Restart {
  readonly kind: "restart";
  readonly clean: boolean;
  readonly start: number;
  readonly recoveryPoint: number;
  readonly highWatermark: number;
  /** A power failure takes the active segment from this offset on. */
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
    /** The leader begins to ask the coordinator; the producer's next batch goes by that. */
    | ({ readonly kind: "verify" } & Sequenced)
    | { readonly kind: "read"; readonly offset: number }
    | { readonly kind: "endOfEpoch"; readonly epoch: number }
    | { readonly kind: "offsetForTime"; readonly time: number }
  );
