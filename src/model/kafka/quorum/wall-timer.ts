/**
 * Quorum timers, in wall-clock milliseconds [KRA-8]. A forward jump expires them, and a backward
 * jump stalls them until the clock catches up.
 */
export class WallTimer {
  #deadline: number;
  /** The latest time seen. */
  #seen: number;

  constructor(now: number, delay: number) {
    this.#seen = now;
    this.#deadline = now + delay;
  }

  reset(now: number, delay: number): void {
    this.#see(now);
    this.#deadline = this.#seen + delay;
  }

  remaining(now: number): number {
    this.#see(now);
    return this.#deadline > this.#seen ? this.#deadline - this.#seen : 0;
  }

  isExpired(now: number): boolean {
    return this.remaining(now) === 0;
  }

  #see(now: number): void {
    if (now > this.#seen) this.#seen = now;
  }
}

/** In milliseconds. Drift corrections are smaller than this. */
const NOTICEABLE = 1000;

/** Detects backward jumps of a process's wall clock. */
export class BackwardJumps {
  #last = 0;
  #latest = 0;

  /**
   * Returns the milliseconds until the clock reaches the latest time seen, or 0 if it did not just
   * jump back.
   */
  look(now: number): number {
    const hasJumpedBack = this.#last - now >= NOTICEABLE;
    this.#last = now;
    this.#latest = Math.max(this.#latest, now);
    // A timer may predate an earlier backward jump.
    return hasJumpedBack ? this.#latest - now : 0;
  }
}
