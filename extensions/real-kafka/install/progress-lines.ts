/** Reports the progress of an installation step where it cannot be redrawn, as in a CI log. */

const STEP_PERCENT = 25;

/** Returns a `progress` function that prints a line at the start and at every quarter. */
export function progressLines(
  say: (text: string) => void,
): (task: string, percent: number) => void {
  let shown = -1;
  return (task, percent) => {
    const step = Math.floor(percent / STEP_PERCENT);
    if (step !== shown && percent < 100) say(`${task}: ${percent}%`);
    shown = percent < 100 ? step : -1;
  };
}
