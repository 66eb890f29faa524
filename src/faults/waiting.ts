/** How an operator waits. Rollouts and a scenario's faults and actions share this. */
import { type Micros, SECOND } from "../sim/index.ts";

/** How often the operator looks at the cluster. */
export const POLL: Micros = SECOND / 10;
/** The metadata may not show a restart yet, so the operator lets this pass before looking. */
export const RESTART_PAUSE: Micros = SECOND;
export const DEFAULT_PATIENCE: Micros = 60 * SECOND;

/** Work that is resumed at each poll. It yields what it waits for, or null during a deliberate pause. */
export type Task<Obstacle> = Generator<Obstacle | null, void>;

interface Clock {
  readonly now: Micros;
}

export function* waitFor<Obstacle>(pending: () => Obstacle | null): Task<Obstacle> {
  for (let obstacle = pending(); obstacle !== null; obstacle = pending()) yield obstacle;
}

export function* pauseUntil(clock: Clock, end: Micros): Task<never> {
  while (clock.now < end) yield null;
}

/** Tracks for how long a task has been held up without a break. */
export class Patience<Obstacle> {
  /** What the task yielded last. */
  obstacle: Obstacle | null = null;
  readonly #limit: Micros;
  #movedAt: Micros = 0;
  #advancedAt: Micros = 0;

  constructor(limit: Micros) {
    this.#limit = limit;
  }

  /** How long the present wait may last in all. */
  get limit(): Micros {
    return this.#limit + Math.max(0, this.#advancedAt - this.#movedAt);
  }

  /** Takes what the task yielded at a poll. */
  note(obstacle: Obstacle | null, now: Micros): void {
    this.obstacle = obstacle;
    if (obstacle === null) this.renew(now);
  }

  renew(now: Micros): void {
    this.#movedAt = now;
  }

  /** Does not count the wait until this time, because what the task waits for was advancing. */
  excuseUntil(time: Micros): void {
    this.#advancedAt = time;
  }

  hasRunOut(now: Micros): boolean {
    return this.obstacle !== null && now - this.#movedAt > this.limit;
  }

  /** True if the present wait would be over, had none of it been excused. */
  isOverdue(now: Micros): boolean {
    return this.obstacle !== null && now - this.#movedAt > this.#limit;
  }
}
