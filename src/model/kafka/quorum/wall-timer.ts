/**
 * Timers of the quorum: by the wall clock, in milliseconds [KRA-8]. A clock that jumps forward expires them;
 * one that jumps back stops them until it has caught up.
 */
export class WallTimer {
  #deadline: number;
  /** The latest time that it was shown. */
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

/** Milliseconds; a clock that drifted is corrected by less. */
const NOTICEABLE = 1000;

/** Tells when the wall clock of a process is set back. */
export class SetBacks {
  #last = 0;
  #latest = 0;

  /** Milliseconds until it shows again what the process has read of it; 0: it was not set back just now. */
  look(now: number): number {
    const isSetBack = this.#last - now >= NOTICEABLE;
    this.#last = now;
    this.#latest = Math.max(this.#latest, now);
    // A timer may be older than an earlier time that the clock was set back.
    return isSetBack ? this.#latest - now : 0;
  }
}
