/** Bit rot has hit the length of a batch. Only real Kafka reports it, because the model stores no lengths. */
export interface BatchLengthCorrupted {
  readonly kind: "BatchLengthCorrupted";
  /** The name of the log's folder, such as `orders-0`. */
  readonly log: string;
}
