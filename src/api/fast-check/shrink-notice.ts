/** Reports that a slow property has already failed. */

import { firstLineOf } from "../../util/first-line.ts";

/** Milliseconds of real time. They decide only whether the notice is printed. */
const PATIENCE = 3_000;

export interface Progress {
  readonly error: unknown;
  /** Null if the counterexample could not be saved. */
  readonly file: string | null;
  readonly text: string;
}

/** Returns a function that prints the notice once, on its first call after a few seconds. */
export function shrinkNotice(): (progress: Progress) => void {
  let due = performance.now() + PATIENCE;
  return ({ error, file, text }) => {
    if (performance.now() < due) return;
    due = Number.POSITIVE_INFINITY;
    const place =
      file === null
        ? `The smallest so far has no file. Its scenario is:\n${text.trimEnd().replace(/^/gm, "    ")}`
        : `The smallest so far is always in ${file}`;
    process.stderr.write(
      `kafka-trial: shrinking a counterexample. ${firstLineOf(error)}\n  ${place}\n`,
    );
  };
}
