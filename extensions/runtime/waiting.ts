/** Records which external process the simulation is blocked on, so that a timeout blames the right one. */

let current: string | null = null;

/** A timeout terminates `wait` without unwinding, which leaves the name in place. */
export function waitingFor<T>(name: string, wait: () => T): T {
  current = name;
  try {
    return wait();
  } finally {
    current = null;
  }
}

/** Returns and clears the name of the process whose turn was interrupted. Null if there was none. */
export function takeInterruptedWait(): string | null {
  const name = current;
  current = null;
  return name;
}
