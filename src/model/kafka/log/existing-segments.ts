/**
 * Gives a new log the segments of its partition's existing data.
 *
 * A trial cannot write them before the boot, because the controller decides where the replicas are. It leaves
 * a description on each assigned broker's disk instead, which the broker uses up when it creates the log.
 */
import { existingEnd, existingRange } from "../../../protocol/existing-data.ts";
import type { ExistingData } from "../../../protocol/records.ts";
import type { Disk } from "../../../sim/index.ts";
import { chainHash, type TracedBatch } from "../../protocol/traced.ts";
import type { EpochEntry } from "./leader-epoch-cache.ts";
import { LogSegment } from "./segment.ts";

export interface StagedData {
  readonly data: ExistingData;
  readonly batchesPerSegment: number;
}

export const STAGING_DIRECTORY = "<existing data>/";

export function stageExistingData(disk: Disk, partition: string, staged: StagedData): void {
  disk.cell<StagedData>(STAGING_DIRECTORY + partition).stage(staged);
}

/** The segments before the active one are full, except for the oldest, which has the remainder. */
function baseOffsetsOf({ data, batchesPerSegment }: StagedData): number[] {
  const bases: number[] = [];
  for (let base = data.activeFrom; base > 0; base -= batchesPerSegment) bases.push(base);
  return [0, ...bases.reverse()];
}

/** Writes the staged data of a partition as synced segments. Returns all of it, or null if there is none. */
export function writeExistingSegments(
  disk: Disk,
  partition: string,
  directory: string,
): TracedBatch | null {
  const path = STAGING_DIRECTORY + partition;
  const staged = disk.exists(path) ? disk.cell<StagedData>(path).read() : null;
  if (staged === null) return null;
  disk.remove(path);
  const { data } = staged;
  const end = existingEnd(data);
  let hash = 0;
  const bases = baseOffsetsOf(staged);
  for (const [i, from] of bases.entries()) {
    const range = existingRange(data, from, bases[i + 1] ?? end);
    const { file } = LogSegment.create(disk, directory, from, hash);
    // This is not a write of the broker, so it is neither cached nor waiting for writeback.
    file.splice(0, 0, [range], ({ sizeInBytes }) => sizeInBytes);
    hash = chainHash(hash, range, from);
  }
  const epochs = disk.cell<readonly EpochEntry[]>(`${directory}leader-epoch-checkpoint`);
  epochs.write([{ epoch: 0, startOffset: 0 }]);
  return existingRange(data, 0, end);
}
