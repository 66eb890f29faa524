/** How long a supervisor waits before it restarts a server that has exited on its own. */
import { type Micros, SECOND } from "../../sim/index.ts";

/** In seconds. A broker fails to start until its previous ZooKeeper session expires, which takes 18 s. */
const PAUSES = [1, 2, 4, 4, 4, 4, 8, 16, 32];
/** A process that exits sooner than this has failed to start. */
const STARTED = 4 * SECOND;

export interface Restart {
  readonly at: Micros;
  /** The number of consecutive restarts before it that failed. */
  readonly failed: number;
}

/** Returns the restart of a process that exits `now`, given the one that started it. */
export function nextRestart(now: Micros, last: Restart | undefined): Restart {
  const failed = last !== undefined && now - last.at < STARTED ? last.failed + 1 : 0;
  return { at: now + (PAUSES[Math.min(failed, PAUSES.length - 1)] as number) * SECOND, failed };
}
