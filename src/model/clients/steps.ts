/** Steps of the clients that are reported to the invariants. Types only. */

/** A consumer handled the leader's response to a validation of its position. */
export interface PositionValidated {
  readonly kind: "PositionValidated";
  readonly consumer: string;
  readonly topic: string;
  readonly partition: number;
  /** The leader's end offset for the epoch of the last consumed record, or -1 if it is unknown. */
  readonly endOffset: number;
  /** The offset that the consumer fetches next, or null if it resets or reports an error instead. */
  readonly resumesAt: number | null;
}
