/** The phrases that checks, stories and screens share. */

import { formatTime, type Micros, SECOND } from "../sim/index.ts";
import type { MemberOutage, Outage, StuckClient } from "./outcome/outcome.ts";
import { formatAmount } from "./volume.ts";

/** Formats a duration to two or three digits: `1.5ms`, `2.6s`, `131s`. */
export function briefly(duration: Micros): string {
  if (duration >= 100 * SECOND) return `${Math.round(duration / SECOND)}s`;
  if (duration >= SECOND) return `${(duration / SECOND).toFixed(1)}s`;
  const ms = duration / 1000;
  return `${ms >= 10 ? Math.round(ms) : ms.toFixed(1)}ms`;
}

export function formatOffsets(first: number, last: number): string {
  return first === last ? `offset ${first}` : `offsets ${first} to ${last}`;
}

/** For example `p1 cannot write orders-0`. */
export function formatStuckState({
  client,
  of,
  partition,
  unread = 0,
  volume,
}: StuckClient): string {
  if (of === "transactions") return `${client} cannot complete a transaction`;
  if (of === "commits") return `${client} cannot commit its offsets`;
  if (of === "writes") return `${client} cannot write ${partition}`;
  const left =
    unread === 0
      ? ""
      : `, and left ${formatAmount({ records: unread, volume })} unread in all its partitions`;
  return `${client} did not finish reading ${partition}${left}`;
}

export function formatMemberOutage({ of, client, group, from, to }: MemberOutage): string {
  const what = of === "commits" ? "commit offsets" : `join ${group}`;
  return `${client} could not ${what} for ${briefly(to - from)}`;
}

export function describeOutage({ client, of, partition, from, to }: Outage): string {
  return `${client} could not ${of === "writes" ? "write" : "read"} ${partition} from ${formatTime(from)} to ${formatTime(to)}`;
}
