/** Measures how long a real broker has been free to run its periodic tasks. */
import { MILLISECOND, type Micros } from "../../../src/sim/index.ts";

/** The process may have been paused between two turns, so at most this much of a gap counts. */
const LONGEST_GAP = 250 * MILLISECOND;

export class WorkingTime {
  #elapsed: Micros = 0;
  #turnEndedAt: Micros = 0;
  #wasBlocked = true;
  #hasEnded = false;

  get elapsed(): Micros {
    return this.#elapsed;
  }

  /** A thread that is held up may be the scheduler's, or may hold a lock that a task needs. */
  turnEnded(now: Micros, isBlocked: boolean): void {
    if (!this.#wasBlocked && !this.#hasEnded) {
      this.#elapsed += Math.min(now - this.#turnEndedAt, LONGEST_GAP);
    }
    this.#turnEndedAt = now;
    this.#wasBlocked = isBlocked;
  }

  /** Called when the process starts to shut down, or when its clock is no longer reliable. */
  end(): void {
    this.#hasEnded = true;
  }
}
