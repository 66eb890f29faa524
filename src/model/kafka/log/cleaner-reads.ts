/** Lets the cleaner's reads of old segments compete for a disk's rate. */
import type { ProcessContext } from "../../../sim/index.ts";
import type { LogSegment } from "./segment.ts";

/** It reads this much at a time, so a fetch never waits for a whole segment. */
const CHUNK_BYTES = 1_048_576;

/** Calls `done` once the segments that do not begin in the page cache are read, which may be at once. */
export function afterReading(
  context: ProcessContext,
  segments: readonly LogSegment[],
  done: () => void,
): void {
  const queue = segments[0]?.file.volume?.queue;
  let left = 0;
  if (queue) for (const { file, bytes } of segments) left += file.isCached(0) ? 0 : bytes;
  const next = (): void => {
    const bytes = Math.min(left, CHUNK_BYTES);
    left -= bytes;
    if (queue && bytes > 0) queue.awaitRead(context, bytes, next);
    else done();
  };
  next();
}
