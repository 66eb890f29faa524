/**
 * The transaction protocol version (KIP-890): 0, or 2, which bumps the producer epoch after every
 * transaction. Real producers learn the cluster's version from ApiVersions and signal their own
 * through the request version. Simulated producers use this field instead.
 */
import { int16 } from "./schema.ts";

export const transactionVersion = int16.simulatedOnly();

/** The lowest request versions that signal support for transaction version 2. */
export const VERSION_2_SINCE = { Produce: 12, EndTxn: 5, TxnOffsetCommit: 5 } as const;

export function transactionVersionOf(api: keyof typeof VERSION_2_SINCE, version: number): number {
  return version >= VERSION_2_SINCE[api] ? 2 : 0;
}

/**
 * True if ending a transaction bumps the epoch, and a partition is added implicitly by its first
 * record.
 */
export function raisesEpochs(version: number): boolean {
  return version >= 2;
}
