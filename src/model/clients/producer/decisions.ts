/** The decision points of a producer. Variants override them. */
import type { Replaced } from "../../decisions.ts";
import { METADATA } from "../network/decisions.ts";

export const PRODUCER = {
  ...METADATA,

  /** True if too many requests in flight are an error even if idempotence is only a default [PRD-10]. */
  rejectsManyInFlight: (): boolean => false,

  /** True if records without a key stay in a partition for `batch.size` bytes [PRD-22]. */
  sticksByBytes: (): boolean => true,

  /** True if the round-robin partitioner takes another turn for a record that starts a batch [PRD-23]. */
  skipsWithNewBatch: (): boolean => false,

  /** True if InitProducerId is retried after a retriable error [PRD-11]. */
  asksAgainForId: (): boolean => true,

  /** True if a transaction coordinator that has moved is rediscovered [TXN-60]. */
  looksForCoordinator: (): boolean => true,

  /** True if an error or disconnect triggers a metadata refresh [CLI-4]. */
  looksForLeader: (): boolean => true,

  /** How often a batch may be sent again [PRD-7]. */
  retriesOf: (configured: number): number => configured,

  /** True if the sender wakes up when a batch's retry backoff ends [PRD-6]. */
  wakesForRetries: (): boolean => true,

  /** True if a batch that is waiting or in flight fails after `delivery.timeout.ms` [PRD-9]. */
  expiresBatches: (): boolean => true,

  /** True if idle partitions also restart at sequence 0 in a new epoch [PRD-12]. */
  restartsIdle: (): boolean => true,

  /** True if a retried batch keeps its sequence and its place in the queue [PRD-8]. */
  keepsSequence: (): boolean => true,

  /** True if a batch that failed after being sent is reported as definitely not written [PRD-6]. */
  assumesNotWritten: (): boolean => false,

  /** True if a failed batch forces its transaction to abort [TXN-61]. */
  failsWithBatch: (): boolean => true,
};

export type ProducerDecisions = typeof PRODUCER;

/** A variant's overrides of these decisions. */
export type ReplacedInProducer = Replaced<{ readonly producer: ProducerDecisions }>;
