/** Writes a failure file together with the copy of its predicate. */
import { removeOutput, writeOutput } from "./output-file.ts";
import { FAILURE_FILE, OWN_FILE } from "./output-kinds.ts";
import { propertyPathOf } from "./property-file.ts";

export interface SavedFailure {
  /** The text, or its parts. */
  readonly text: string | Iterable<string>;
  /** The source of the predicate or invariant that failed. Null removes an earlier copy. */
  readonly predicate?: string | null | undefined;
}

/**
 * Every failure file is written here. The caller makes sure that no edited predicate is at this place. Throws
 * OutputError.
 */
export function saveFailure(path: string, { text, predicate }: SavedFailure, shown = path): void {
  // The copy comes first, so that a killed process leaves no failure file without it.
  if (predicate === null) removeOutput(propertyPathOf(path));
  else if (predicate !== undefined) writeOutput(propertyPathOf(path), predicate, OWN_FILE);
  writeOutput(path, text, FAILURE_FILE, shown);
}
