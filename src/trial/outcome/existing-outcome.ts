/** What became of the topics' existing data, as plain data, and its words. */

import type { Micros } from "../../sim/index.ts";
import { formatSize } from "../../util/format-size.ts";
import { groupBy } from "../../util/group-by.ts";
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

/** What became of the data that the topics had when the load started. */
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

interface Harmed {
  readonly existing?: ExistingBytes | undefined;
}

export function hasLostExisting({ existing }: Harmed): boolean {
  return existing !== undefined && existing.lost > 0;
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

/** Returns the outcome with only some of its losses. */
export function withLosses<Outcome extends { readonly existing?: ExistingOutcome }>(
  outcome: Outcome,
  isKept: (loss: ExistingLoss) => boolean,
): Outcome {
  const { existing } = outcome;
  if (existing === undefined) return outcome;
  const losses = existing.losses.filter(isKept);
  return { ...outcome, existing: { ...existing, ...sumOfLosses(losses), losses } };
}

export function withSkips<Outcome extends { readonly existing?: ExistingOutcome }>(
  outcome: Outcome,
  isKept: (skip: ExistingSkip) => boolean,
): Outcome {
  const { existing } = outcome;
  if (existing?.skips === undefined) return outcome;
  return { ...outcome, existing: { ...existing, skips: existing.skips.filter(isKept) } };
}

/** For example `billing skipped 1.5 GB of existing data`. Returns "" if nobody did. */
export function formatSkips(existing: ExistingOutcome | undefined): string {
  const sums = [...groupBy(existing?.skips ?? [], ({ client }) => client)].map(([client, own]) => {
    const bytes = own.reduce((sum, skip) => sum + skip.bytes, 0);
    return `${client} skipped ${formatSize(bytes)}`;
  });
  return sums.length === 0 ? "" : `${sums.join(", ")} of existing data`;
}

export function sumOfLosses(
  losses: readonly ExistingLoss[],
): Pick<ExistingBytes, "lost" | "unreadable"> {
  const sum = (of: ExistingLoss["figure"]): number =>
    losses.reduce((all, { figure, bytes }) => all + (figure === of ? bytes : 0), 0);
  return { lost: sum("lost"), unreadable: sum("unreadable") };
}

/** For example `1.5 GB of existing data was lost`. Returns "" if all of it is intact. */
export function existingDamage({ existing }: Harmed): string {
  const { lost = 0, unreadable = 0 } = existing ?? {};
  const stuck = `${formatSize(unreadable)} ${lost === 0 ? "of existing data " : ""}was unreadable at the end`;
  if (lost === 0) return unreadable === 0 ? "" : stuck;
  return `${formatSize(lost)} of existing data was lost${unreadable === 0 ? "" : `, and ${stuck}`}`;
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
