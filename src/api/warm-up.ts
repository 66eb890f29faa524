/** Notifies the package's loader when the model has run, so that its code cache can include the model. */

/** By then, trials have usually covered both control planes and the common faults. */
const WARM_AFTER = 8;

let trials = 0;
let listener: (() => void) | undefined;

export function onceWarm(callback: () => void): void {
  listener = callback;
}

export function countTrial(): void {
  if (++trials === WARM_AFTER) listener?.();
}
