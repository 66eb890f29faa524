/** Reports that a slow property has already failed, and keeps its failure file up to date. */

import { firstLineOf } from "../../util/first-line.ts";

/** Milliseconds of real time. They decide only when the notice is printed and the file is written. */
const PATIENCE = 3_000;
/** Saving can take a whole trial, so the search continues for at least this many times as long. */
const SEARCH_PER_SAVE = 20;

export interface Progress {
  readonly error: unknown;
  /** Null if the counterexample could not be saved. */
  readonly file: string | null;
  readonly text: string;
}

/** Returns a function that calls `save` every few seconds, and prints the notice after the first time. */
export function shrinkNotice(): (save: () => Progress) => void {
  let due = performance.now() + PATIENCE;
  let isPrinted = false;
  return (save) => {
    const start = performance.now();
    if (start < due) return;
    const { error, file, text } = save();
    const end = performance.now();
    due = end + Math.max(PATIENCE, SEARCH_PER_SAVE * (end - start));
    if (isPrinted) return;
    isPrinted = true;
    const place =
      file === null
        ? `The smallest so far has no file. Its scenario is:\n${text.trimEnd().replace(/^/gm, "    ")}`
        : `The smallest so far is saved regularly in ${file}`;
    process.stderr.write(
      `kafka-trial: shrinking a counterexample. ${firstLineOf(error)}\n  ${place}\n`,
    );
  };
}
