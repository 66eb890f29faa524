/** The origin of a leader's append, which determines how it is validated [PID-6]. */
import type { VerificationGuard } from "./verifications.ts";

export interface Appender {
  readonly isCoordinator: boolean;
  /** True if a batch that opens a transaction needs a verification guard [TXN-50]. */
  readonly needsGuard: boolean;
  /** null if the transaction was not verified with the coordinator. */
  readonly guard: VerificationGuard | null;
  /** The transaction version, for markers and batches that open a transaction. */
  readonly transactionVersion: number;
}

export const CLIENT: Appender = Object.freeze({
  isCoordinator: false,
  needsGuard: true,
  guard: null,
  transactionVersion: 0,
});
