/** Chooses the partition and the record that a report opens on. */
import { groupedOutages } from "../../../analysis/summary/format-outages.ts";
import type { Recording } from "../recording/format.ts";
import type { Timeline } from "./timeline.ts";

/** Prefers the partition of the finding, then that of a loss, then that of the longest outage. */
export function mainPartition({ trial, finding, lost, partitions }: Recording): number {
  const candidates = [
    partitions.indexOf(`${finding?.topic}-${finding?.partition}`),
    lost[0]?.partition ?? -1,
    partitions.indexOf(groupedOutages(trial.outcome)[0]?.partition ?? ""),
  ];
  return candidates.find((index) => index >= 0) ?? 0;
}

export interface MainRecord {
  readonly offset: number;
  readonly reason: string;
}

/** Returns null if nothing was written to the partition. */
export function mainRecord(timeline: Timeline, partition: number): MainRecord | null {
  const { finding, lost, sends, partitions, strings } = timeline.recording;
  const trail = timeline.trail(partition);
  const written = new Set(trail.offsets);
  const [first] = lost.filter((write) => write.partition === partition);
  // With acks=0, only the log knows the offset.
  const firstLost =
    first && (first.offset >= 0 ? first.offset : trail.offsetOf(strings[first.value] ?? ""));
  let slowest = -1;
  sends.took.forEach((took, row) => {
    const isStored = sends.partition[row] === partition && written.has(sends.offset[row] as number);
    if (isStored && took > (sends.took[slowest] ?? -1)) slowest = row;
  });
  const isNamed = `${finding?.topic}-${finding?.partition}` === partitions[partition];
  const named = {
    offset: (isNamed ? finding?.offset : -1) ?? -1,
    reason: finding?.harm
      ? `the first record with this harm (${finding.harm})`
      : `the offset at which ${finding?.check} failed`,
  };
  const candidates = [
    ...(finding?.harm === "loss" || finding?.kind === "waived" ? [] : [named]),
    { offset: firstLost ?? -1, reason: "the first lost record in the log" },
    named,
    {
      offset: sends.offset[slowest] ?? -1,
      reason: "the record that took longest to be acknowledged",
    },
    { offset: written.values().next().value ?? -1, reason: "the first record" },
  ];
  return candidates.find(({ offset }) => written.has(offset)) ?? null;
}
