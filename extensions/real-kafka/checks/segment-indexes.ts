/** Verifies the offset index and the time index of a segment that has been rolled, which trims them. */
import { existsSync, readFileSync, statSync } from "node:fs";

export interface IndexedBatch {
  readonly position: number;
  readonly from: number;
  /** Exclusive. */
  readonly to: number;
  readonly maxTimestamp: number;
}

const OFFSET_ENTRY = 8;
const TIME_ENTRY = 12;

/** `segment` is the path of the `.log` file. Before 4.0, one entry can stand for several batches. */
export function offsetIndexProblem(
  segment: string,
  base: number,
  batches: readonly IndexedBatch[],
): string | null {
  const entries = entriesOf(segment, ".index", OFFSET_ENTRY, batches.length);
  if (entries === null) return "more offset index entries than batches";
  for (const entry of entries) {
    const [offset, position] = [base + entry.readInt32BE(0), entry.readInt32BE(4)];
    const isFound = batches.some((one) => one.position === position && one.from <= offset);
    if (!isFound || !batches.some(({ from, to }) => from <= offset && offset < to))
      return `an index entry that puts offset ${offset} at byte ${position}`;
  }
  return null;
}

/** Each entry has the largest timestamp up to its offset, and the last one that of the segment. */
export function timeIndexProblem(
  segment: string,
  base: number,
  batches: readonly IndexedBatch[],
): string | null {
  const entries = entriesOf(segment, ".timeindex", TIME_ENTRY, batches.length);
  if (entries === null) return "more time index entries than batches";
  const largestUpTo = (offset: number): number =>
    batches.reduce(
      (most, one) => (one.from <= offset ? Math.max(most, one.maxTimestamp) : most),
      -1,
    );
  let timestamp = -1;
  for (const entry of entries) {
    const offset = base + entry.readInt32BE(8);
    timestamp = Number(entry.readBigInt64BE(0));
    if (timestamp !== largestUpTo(offset))
      return `a time index entry with ${timestamp} instead of ${largestUpTo(offset)} for offset ${offset}`;
  }
  const isComplete = timestamp === largestUpTo(Number.POSITIVE_INFINITY);
  return isComplete || !existsSync(pathOf(segment, ".timeindex"))
    ? null
    : "a time index without the largest timestamp";
}

/** Returns null if there are more than `most`. Kafka creates an index when it first needs it. */
function entriesOf(segment: string, suffix: string, size: number, most: number): Buffer[] | null {
  const path = pathOf(segment, suffix);
  const length = Math.floor((statSync(path, { throwIfNoEntry: false })?.size ?? 0) / size);
  if (length === 0 || length > most) return length === 0 ? [] : null;
  const bytes = readFileSync(path);
  return Array.from({ length }, (_, i) => bytes.subarray(i * size, (i + 1) * size));
}

function pathOf(segment: string, suffix: string): string {
  return segment.replace(/\.log$/, suffix);
}
