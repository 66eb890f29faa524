/** Reads and words a disk's use, which `disk>85%` limits. */
import { type DiskUse, diskName } from "../../observe/disk-use.ts";
import { formatSize } from "../../util/format-size.ts";
import { briefly } from "../phrases.ts";
import type { TrialResult } from "../result.ts";

/** Reads `85%`. Returns null unless a disk can exceed it. */
export function parsePercent(text: string): number | null {
  const percent = Number(/^(\d+(?:\.\d+)?)%$/.exec(text)?.[1]);
  return percent < 100 ? percent : null;
}

/** Describes the fullest disk, which comes first, or returns null if that stayed within the limit. */
export function exceededDisk(percent: number, [fullest]: readonly DiskUse[] = []): string | null {
  const isExceeded = fullest !== undefined && 100 * fullest.bytes > percent * fullest.size;
  return isExceeded ? formatDiskUse(fullest) : null;
}

/** True if the load ended before a broker had all its replicas, whose disk would have had more to hold. */
export function hasUnfinishedCopy({
  outcome,
  actions,
  clientWork,
}: Pick<TrialResult, "outcome" | "actions" | "clientWork">): boolean {
  const isMoving = actions.some(({ moves, to }) => moves && (to ?? Infinity) > clientWork.loadEnd);
  return isMoving || outcome.resync?.afterLoad !== undefined;
}

/** The share is rounded up, so that it never seems to be within a limit that it exceeds. */
export function formatShare({ bytes, size }: DiskUse): string {
  return `${bytes >= size ? 100 : Math.min(99.9, Math.ceil((1_000 * bytes) / size) / 10)}%`;
}

export function formatDiskUse(disk: DiskUse): string {
  const { bytes, size, at } = disk;
  const use = bytes >= size ? "filled its" : `reached ${formatShare(disk)} of`;
  return `${diskName(disk)} ${use} ${formatSize(size)} at ${briefly(at)}`;
}
