/** Shows outages as summary bars, and as bands in the rows of partitions and clients. */
import type { Outage } from "../../../trial/outcome/outcome.ts";
import { groupedOutages } from "../../../trial/summary/format-outages.ts";
import { formatCause } from "../../../trial/summary/format-outcome.ts";
import type { Canvas } from "./canvas.ts";
import type { FaultBar, Timeline } from "./timeline.ts";

/**
 * Returns one bar for each set of clients and partitions that stalled together for the same
 * reasons.
 */
export function outageBars({ recording }: Timeline): FaultBar[] {
  return groupedOutages(recording.trial.outcome)
    .map(({ of, from, to, causes, members }) => {
      const clients = [...new Set(members.map(({ client }) => client))];
      const partitions = [...new Set(members.map(({ partition }) => partition))];
      const who = `${clients.join(", ")}: no ${of} ${of === "writes" ? "to" : "from"}`;
      const why = causes.map(formatCause).join(", then ");
      const label = `${who} ${partitions.join(", ")}: ${why}`;
      return { from, to, tone: of, label, instant: false };
    })
    .sort((a, b) => a.from - b.from);
}

/** Selects the outages of a partition, a client, or a group's partition. */
export type OutagesOf =
  | { readonly partition: string; readonly group?: string }
  | { readonly client: string };

function outagesOf({ recording }: Timeline, of: OutagesOf): readonly Outage[] {
  return recording.trial.outcome.outages.filter((outage) =>
    "client" in of
      ? outage.client === of.client
      : outage.partition === of.partition && (of.group ?? outage.client) === outage.client,
  );
}

/** Returns a phrase such as `p1 could not write: b1 was down: ...`, or an empty string. */
export function outageLabelAt(timeline: Timeline, of: OutagesOf, at: number): string {
  const words = outagesOf(timeline, of)
    .filter(({ from, to }) => from <= at && at < to)
    .map((outage) => {
      const cause = outage.causes.find(({ to }) => at < to);
      const verb = outage.of === "writes" ? "could not write" : "read nothing";
      const who =
        "client" in of
          ? `${verb} ${outage.of === "writes" ? "to " : "of "}${outage.partition}`
          : `${outage.client} ${verb}`;
      return cause === undefined ? who : `${who}: ${formatCause(cause)}`;
    });
  return words.length === 0 ? "" : `; ${[...new Set(words)].join("; ")}`;
}

/** Underlines a row for the duration of each outage. */
export function drawOutages(
  { context, palette, left, width }: Canvas,
  timeline: Timeline,
  of: OutagesOf,
  row: { readonly y: number; readonly height: number },
  x: (at: number) => number,
): void {
  context.fillStyle = palette.bad;
  for (const { from, to } of outagesOf(timeline, of)) {
    const a = Math.max(left, x(from));
    const b = Math.min(width, x(to));
    if (b > a) context.fillRect(a, row.y + row.height - 4, Math.max(1, b - a), 3);
  }
}
