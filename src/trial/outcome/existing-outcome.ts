/** What became of the topics' existing data, as plain data, and its words. */

import type { Micros } from "../../sim/index.ts";
import { formatSize } from "../../util/format-size.ts";
import type { HarmCause } from "../judge/lost-records.ts";

/** The bytes of existing data, counted for one copy. */
export interface ExistingBytes {
  /** The sum of the topics' sizes. */
  readonly bytes: number;
  /** Removed by retention or an operator. */
  readonly deleted: number;
  /** Missing at the end, and not deleted on purpose. */
  readonly lost: number;
  /** Corrupt on the leader, or in partitions that could not be read at the end. */
  readonly unreadable: number;
}

/** What became of the data that the topics had when the load started. The outcome's counts include it. */
export interface ExistingOutcome extends ExistingBytes {
  /** The parts of `lost` and `unreadable`. */
  readonly losses: readonly ExistingLoss[];
  /** Absent unless a consumer was reset past data that it had yet to read. */
  readonly skips?: readonly ExistingSkip[];
}

/** Existing data that a consumer moved past, usually because it was deleted first. */
export interface ExistingSkip {
  /** The consumer's group, or else its name. */
  readonly client: string;
  /** Such as `orders-0`. */
  readonly partition: string;
  /** Its size. */
  readonly bytes: number;
  /** The first and last offset. */
  readonly offsets: readonly [first: number, last: number];
  /** When the consumer was reset. */
  readonly at: Micros;
  /** Null if nothing that was observed explains it. */
  readonly cause: HarmCause | null;
}

/** The existing data of one partition that one cause has lost or left unreadable. */
export interface ExistingLoss {
  /** The topic's name. */
  readonly topic: string;
  /** The partition's index. */
  readonly partition: number;
  /** The figure that it counts toward. */
  readonly figure: "lost" | "unreadable";
  /** Its size. */
  readonly bytes: number;
  /** The first and last offset. */
  readonly offsets: readonly [first: number, last: number];
  /** When a leader first lacked it, or else the end of the trial. */
  readonly at: Micros;
  /** Null if nothing that was observed explains it. */
  readonly cause: HarmCause | null;
}

export function addExisting(one: ExistingBytes, sum?: ExistingBytes): ExistingBytes {
  const add = (figure: keyof ExistingBytes): number => one[figure] + (sum?.[figure] ?? 0);
  return {
    bytes: add("bytes"),
    deleted: add("deleted"),
    lost: add("lost"),
    unreadable: add("unreadable"),
  };
}

export function sumOfLosses(
  losses: readonly ExistingLoss[],
): Pick<ExistingBytes, "lost" | "unreadable"> {
  const sum = (of: ExistingLoss["figure"]): number =>
    losses.reduce((all, { figure, bytes }) => all + (figure === of ? bytes : 0), 0);
  return { lost: sum("lost"), unreadable: sum("unreadable") };
}

/** For example `2 TB at the start: none lost, 10 GB deleted as configured`. */
export function formatExisting({ bytes, deleted, lost, unreadable }: ExistingBytes): string {
  const parts = [
    lost === 0 ? "none lost" : `${formatSize(lost)} lost`,
    unreadable > 0 && `${formatSize(unreadable)} unreadable`,
    deleted > 0 && `${formatSize(deleted)} deleted as configured`,
  ];
  return `${formatSize(bytes)} at the start: ${parts.filter(Boolean).join(", ")}`;
}
