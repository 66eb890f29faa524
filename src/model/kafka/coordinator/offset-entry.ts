/** A committed offset and the position of its record. */
import type { CommittedOffset } from "./offset-records.ts";

export interface OffsetEntry {
  readonly topic: string;
  readonly partition: number;
  readonly committed: CommittedOffset;
  /** The commit's offset in `__consumer_offsets`. */
  readonly appendedAt: number;
  /** The previous commit, kept while this one may be unreplicated. */
  readonly before?: OffsetEntry | undefined;
}
