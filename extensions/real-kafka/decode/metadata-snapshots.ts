/** Reads the snapshots in the folder of a real metadata log. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Record } from "../../../src/protocol/records.ts";
import { readStoredBatches } from "./stored-batches.ts";

export interface SnapshotFile {
  readonly path: string;
  readonly endOffset: number;
  readonly epoch: number;
}

/** The oldest comes first. */
export function snapshotsIn(folder: string): SnapshotFile[] {
  return (existsSync(folder) ? readdirSync(folder) : []).sort().flatMap((name) => {
    const [, endOffset, epoch] = /^(\d{20})-(\d{10})\.checkpoint$/.exec(name) ?? [];
    if (endOffset === undefined) return [];
    return { path: join(folder, name), endOffset: Number(endOffset), epoch: Number(epoch) };
  });
}

/** Leaves out control records. A damaged batch shows as missing metadata. */
export function readSnapshot({ path }: SnapshotFile): Record[] {
  const { batches } = readStoredBatches(readFileSync(path), { skipsDamaged: true });
  return batches.flatMap(({ isControl, records }) => (isControl ? [] : records));
}
