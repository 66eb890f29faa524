/** Reports the progress of an installation step where it cannot be redrawn, as in a CI log. */
import { progressLog } from "../../../src/cli/progress-line.ts";

/** Returns a `progress` function that prints a line at the start, and then at most every ten seconds. */
export function progressLines(
  say: (text: string) => void,
): (task: string, percent: number) => void {
  const log = progressLog({
    terminal: false,
    err: (text) => say(text.trimEnd()),
    now: () => performance.now(),
  });
  return (task, percent) => {
    if (percent < 100) log(`${task}: ${percent}%`);
  };
}
