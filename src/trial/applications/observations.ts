/** The observations about clients that are not part of the model. */
import type { Bytes } from "../../protocol/records.ts";

/** An application's output and exit, for logs and reports. */
export type ApplicationObservation =
  /** An application wrote a line to its output. */
  | {
      readonly kind: "ApplicationPrinted";
      /** The line, with secrets masked. */
      readonly text: string;
      /** Whether the line went to standard output or to standard error. */
      readonly stream: "out" | "err";
    }
  /** An application's process exited. */
  | {
      readonly kind: "ApplicationExited";
      /** The exit code of the process. */
      readonly code: number;
      /** Why the process was ended, or null if it exited voluntarily. */
      readonly reason: string | null;
    };

/**
 * The equivalent of the model clients' record observations, used for record traces and waivers, but
 * not by invariants.
 */
export type ApplicationRecordObservation = {
  readonly topic: string;
  readonly partition: number;
  /** The value of the record, or null for a tombstone. */
  readonly value: string | null;
  /**
   * The name of the record in the history, such as `paid [2]`. It is set only if the value is null
   * or not unique.
   */
  readonly alias?: Bytes;
} & (
  | {
      /** An application sent a record in a Produce request. */
      readonly kind: "ApplicationSent";
      /** 1 for the first transmission of the record, and one more for each retry. */
      readonly attempt: number;
      /** True if brokers can deduplicate a retry. */
      readonly idempotent: boolean;
    }
  /** A broker acknowledged an application's record. */
  | {
      readonly kind: "ApplicationAcknowledged";
      /** The `acks` of the request: -1 (all), 0 or 1. */
      readonly acks: number;
      /** The record's offset, or -1 with acks=0. */
      readonly offset: number;
    }
  /** The connection closed before a leader had appended this record, which was sent with acks=0. */
  | { readonly kind: "ApplicationDisconnected" }
);

/** A client has enabled or requested an unclean election. */
export interface ApplicationAllowedUnclean {
  readonly kind: "ApplicationAllowedUnclean";
  /** The topic that may have an unclean election, or null for all topics. */
  readonly topic: string | null;
}

/** An external service has handled an application's request. */
export interface OutsideAsked {
  readonly kind: "OutsideAsked";
  readonly client: string;
  readonly what: string;
  readonly body: string;
  /** True if the response is lost. */
  readonly lost: boolean;
}
