/** Plain-data types that describe lost and damaged records, and their causes. */

import type { Micros } from "../../sim/index.ts";
import type { HarmedRecord, RecordFigure } from "../outcome/harm-names.ts";
import type { Status } from "../status.ts";
import type { Volume } from "../volume.ts";

/** The records that one cause lost. */
export interface Loss {
  /** The name of a violated check, a known bug or a waiver. */
  readonly cause: string;
  readonly status: Exclude<Status, "passed">;
  /** A short explanation of the cause. */
  readonly reason: string;
  readonly records: number;
  /** The part of `records` that is existing data or of a `throughput`. Absent if there is none. */
  readonly volume?: Volume | undefined;
}

/** Why some records, or a client, came to harm. */
export interface HarmCause extends Pick<Loss, "status" | "reason"> {
  /** The name of a violated check, a known bug, a waiver, an error, or what a group did. */
  readonly name: string;
}

/** The records of one partition that one cause harmed in one way. */
export interface HarmedRecords {
  /** The partition's name, such as `orders-0`. */
  readonly partition: string;
  readonly records: number;
  /** The part of `records` that is existing data or of a `throughput`. Absent if there is none. */
  readonly volume?: Volume | undefined;
  /** The first and last offset, or null if the client never learned the offsets. */
  readonly offsets: readonly [first: number, last: number] | null;
  /** When the first and last of them were acknowledged. */
  readonly acknowledged: readonly [from: Micros, to: Micros] | null;
  /** The figure of the outcome that they count toward. */
  readonly figure: RecordFigure;
  /** Null if nothing that was observed explains it. */
  readonly cause: HarmCause | null;
  /** The first of them. */
  readonly first: HarmedRecord;
}
