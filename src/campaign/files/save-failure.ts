/** Writes a failure file together with the copy of its predicate. */
import { recordAsOwn, recordingAsOwn } from "../code/trust-record.ts";
import { removeOutput, writeOutput } from "./output-file.ts";
import { FAILURE_FILE, OWN_FILE } from "./output-kinds.ts";
import { propertyPathOf } from "./property-file.ts";

export interface SavedFailure {
  /** The text, or its parts. */
  readonly text: string | Iterable<string>;
  /** The source of the predicate or invariant that failed. Null removes an earlier copy. */
  readonly predicate?: string | null | undefined;
  /** True if it is derived from a file that is not trusted, so that it must not become trusted. */
  readonly isForeign?: boolean;
}

/**
 * Every failure file is written here. The caller makes sure that no edited predicate is at this place. Throws
 * OutputError.
 */
export function saveFailure(
  path: string,
  { text, predicate, isForeign = false }: SavedFailure,
  shown = path,
): void {
  for (const whole of isForeign ? [] : [text, predicate])
    if (typeof whole === "string") recordAsOwn(whole);
  const written = isForeign || typeof text === "string" ? text : recordingAsOwn(text);
  // The copy comes first, so that a killed process leaves no failure file without it.
  if (predicate === null) removeOutput(propertyPathOf(path));
  else if (predicate !== undefined) writeOutput(propertyPathOf(path), predicate, OWN_FILE);
  writeOutput(path, written, FAILURE_FILE, shown);
}
