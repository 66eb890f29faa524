/** Shows outages as summary bars, and as bands in the rows of partitions and clients. */

import { groupedOutages, shownSpans } from "../../../analysis/summary/format-outages.ts";
import type { Outage } from "../../../trial/outcome/outcome.ts";
import type { Canvas } from "./canvas.ts";
import type { FaultBar, Timeline } from "./timeline.ts";

/** Returns a bar for each span. Partitions that stalled together in the same way share their bars. */
export function outageBars({ recording }: Timeline): FaultBar[] {
  return groupedOutages(recording.trial.outcome)
    .flatMap((group) => {
      const { of, client, members } = group;
      const partitions = members.map(({ partition }) => partition).join(", ");
      const who = `${client}: no ${of} ${of === "writes" ? "to" : "from"} ${partitions}`;
      return shownSpans(group).map(({ from, to, description }) => ({
        from,
        to,
        tone: of,
        label: `${description} (${who})`,
        instant: false,
      }));
    })
    .sort((a, b) => a.from - b.from);
}

/** Selects the outages of one or several partitions, a client, or a group's partition. */
export type OutagesOf =
  | { readonly partition: string; readonly group?: string }
  | { readonly partitions: ReadonlySet<string> }
  | { readonly client: string };

function outagesOf({ recording }: Timeline, of: OutagesOf): readonly Outage[] {
  const { outages } = recording.trial.outcome;
  if ("partitions" in of) return outages.filter(({ partition }) => of.partitions.has(partition));
  return outages.filter((outage) =>
    "client" in of
      ? outage.client === of.client
      : outage.partition === of.partition && (of.group ?? outage.client) === outage.client,
  );
}

/** Returns a phrase such as `p1 could not write: the leader b1 is down`, or an empty string. */
export function outageLabelAt(timeline: Timeline, of: OutagesOf, at: number): string {
  const words = outagesOf(timeline, of)
    .filter(({ from, to }) => from <= at && at < to)
    .map((outage) => {
      const span = outage.spans.find(({ to }) => at < to);
      const verb = outage.of === "writes" ? "could not write" : "read nothing";
      const who =
        "client" in of
          ? `${verb} ${outage.of === "writes" ? "to " : "of "}${outage.partition}`
          : `${outage.client} ${verb}`;
      return span === undefined ? who : `${who}: ${span.description}`;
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
