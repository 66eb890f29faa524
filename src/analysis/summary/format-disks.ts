/** Formats how full the brokers' disks were, and which were saturated. */
import { type DiskUse, diskName, type SaturatedDisk } from "../../observe/disk-use.ts";
import { formatDiskUse } from "../../trial/conditions/disk-use.ts";
import type { Outcome } from "../../trial/outcome/outcome.ts";
import { briefly } from "../../trial/phrases.ts";
import { plural } from "../../util/numbers.ts";
import { formatSaturation } from "./format-load.ts";

const DISKS_NAMED = 3;

/** For example `b1's disk reached 87% of 500 GB at 42.0s`. The fullest comes first in `disks`. */
export function formatFullest(disks: readonly DiskUse[] = []): string {
  const [fullest, ...others] = disks;
  if (fullest === undefined) return "";
  const filled = others.filter(({ bytes, size }) => bytes >= size).length;
  const rest = filled === 0 ? "" : `, and ${plural(filled, "other disk")} filled too`;
  return `${formatDiskUse(fullest)}${rest}`;
}

/** One line for the networks, and one for the disks. */
export function saturationLines({ saturated, saturatedDisks }: Outcome): string[] {
  return [formatSaturation(saturated), formatSaturatedDisks(saturatedDisks)].filter(Boolean);
}

/** For example `b1's disk for 41.0s`. */
function formatSaturatedDisks(disks: readonly SaturatedDisk[] = []): string {
  const named = disks
    .slice(0, DISKS_NAMED)
    .map((disk) => `${diskName(disk)} for ${briefly(disk.time)}`);
  const others = disks.length - named.length;
  return `${named.join(", ")}${others > 0 ? `, and ${plural(others, "other disk")}` : ""}`;
}
