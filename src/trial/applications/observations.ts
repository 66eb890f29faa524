/** The observations about clients that are not part of the model. */
import type { Bytes } from "../../protocol/records.ts";

/** An application's output and exit, for logs and reports. */
export type ApplicationObservation =
  /** An application wrote a line to its output. */
  | { readonly kind: "ApplicationPrinted"; readonly text: string; readonly stream: "out" | "err" }
  /** An application's process exited. */
  | { readonly kind: "ApplicationExited"; readonly code: number; readonly reason: string | null };

/**
 * The equivalent of the model clients' record observations, used for record traces and waivers, but
 * not by invariants.
 */
export type ApplicationRecordObservation = {
  readonly topic: string;
  readonly partition: number;
  readonly value: string | null;
  readonly alias?: Bytes;
} & (
  | {
      /** An application sent a record in a Produce request. */
      readonly kind: "ApplicationSent";
      readonly attempt: number;
      /** True if brokers can deduplicate a retry. */
      readonly idempotent: boolean;
    }
  /** A broker acknowledged an application's record. */
  | { readonly kind: "ApplicationAcknowledged"; readonly acks: number; readonly offset: number }
  /** The connection closed before a leader had appended this record, which was sent with acks=0. */
  | { readonly kind: "ApplicationDisconnected" }
);

/** A client has enabled or requested an unclean election. */
export interface ApplicationAllowedUnclean {
  readonly kind: "ApplicationAllowedUnclean";
  /** Null for all topics. */
  readonly topic: string | null;
}
