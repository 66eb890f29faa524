/**
 * Resource limits that keep a trial from running forever. Reaching one ends the run with the
 * verdict `unknown`.
 */

/** The bounds of a simulation. A trial that reaches one is inconclusive. */
export interface Limits {
  /** Events dispatched in one trial. */
  readonly maxEvents: number;
  /** Events pending at one time. */
  readonly maxPending: number;
  /** Messages on one connection that are waiting for a broken path to heal. */
  readonly maxStalledMessages: number;
}

export const DEFAULT_LIMITS: Limits = {
  maxEvents: 50_000_000,
  maxPending: 2_000_000,
  maxStalledMessages: 100_000,
};

export class LimitReached extends Error {
  readonly limit: keyof Limits;
  constructor(limit: keyof Limits, value: number) {
    super(`limit reached: ${limit} = ${value}`);
    this.name = "LimitReached";
    this.limit = limit;
  }
}
