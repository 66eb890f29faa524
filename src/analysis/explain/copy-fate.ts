/** Decides what became of one copy of a record, in agreement with the trial's own count of losses. */
import { State } from "../../trial/outcome/records/records.ts";

/**
 * `kept`: the final leader has the copy. `deleted`: retention, compaction or an operator removed it.
 * `lost`: it was committed or acknowledged, and the record is gone. `dropped`: the copy is gone, but no
 * acknowledged record is lost with it.
 */
export type Fate = "kept" | "lost" | "dropped" | "deleted";

export interface Copy {
  readonly isKept: boolean;
  /** True if retention, DeleteRecords or compaction removed it from a replica. */
  readonly isDeleted: boolean;
  /** True if it was committed or acknowledged. */
  readonly isPromised: boolean;
  /** The kinds of event in its trace. */
  readonly kinds: ReadonlySet<string>;
  /** The trial's `State` of the record, whichever copy decided it. Undefined if no client's history has it. */
  readonly state: number | undefined;
}

export function fateOf({ isKept, isDeleted, isPromised, kinds, state }: Copy): Fate {
  if (isKept) return "kept";
  if (isDeleted) return "deleted";
  if (!isPromised) return "dropped";
  // Without one of these events, the copy went with its topic.
  const wasDiscarded = kinds.has("truncated") || kinds.has("not-recovered");
  if (state === State.Deleted || state === State.Compacted)
    return wasDiscarded ? "dropped" : "deleted";
  const isUnacknowledged = kinds.has("sent") && !kinds.has("acknowledged");
  return state === State.Stored || isUnacknowledged ? "dropped" : "lost";
}
