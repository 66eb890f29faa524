/** A partition as a running cluster describes it. Its brokers are named by their IDs. */

export interface PartitionState {
  readonly partition: number;
  readonly replicas: readonly number[];
  /** Negative if the partition is offline. */
  readonly leader: number;
  readonly isr: readonly number[];
  /** The bytes of its largest replica. Only `kafka-log-dirs` gives them. */
  readonly size?: number;
}
