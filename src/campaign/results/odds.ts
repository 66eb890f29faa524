/**
 * Statistics for intermittent failures: their rate, and how many passing seeds show that one is
 * fixed.
 */

export interface Rate {
  readonly shown: number;
  readonly seeds: number;
  /** The 95% Clopper-Pearson confidence interval of the rate. */
  readonly low: number;
  readonly high: number;
}

/** Probability outside the interval on each side. */
const TAIL = 0.025;
const HALVINGS = 60;

export function rateOf(shown: number, seeds: number): Rate {
  const low = shown === 0 ? 0 : solve((p) => 1 - atMost(shown - 1, seeds, p) > TAIL);
  const high = shown === seeds ? 1 : solve((p) => atMost(shown, seeds, p) < TAIL);
  return { shown, seeds, low, high };
}

/** Finds the smallest probability for which `holds` is true, by bisection. */
function solve(holds: (p: number) => boolean): number {
  let [from, to] = [0, 1];
  for (let i = 0; i < HALVINGS; i++) {
    const middle = (from + to) / 2;
    if (holds(middle)) to = middle;
    else from = middle;
  }
  return (from + to) / 2;
}

/** The binomial probability of at most `most` successes in `trials`. */
function atMost(most: number, trials: number, p: number): number {
  if (p <= 0) return 1;
  if (p >= 1) return most >= trials ? 1 : 0;
  // Use logarithms, because the first terms underflow when there are many trials.
  let term = trials * Math.log1p(-p);
  const step = Math.log(p) - Math.log1p(-p);
  let sum = 0;
  for (let i = 0; i <= most; i++) {
    sum += Math.exp(term);
    term += Math.log(trials - i) - Math.log(i + 1) + step;
  }
  return Math.min(1, sum);
}

/**
 * Returns how many consecutive passing seeds show, with `certainty`, that a failure with this rate
 * is gone.
 */
export function quietSeeds(rate: number, certainty: number): number {
  return Math.ceil(Math.log1p(-certainty) / Math.log1p(-Math.min(rate, 1 - Number.EPSILON)));
}

/** The rule of three: after n trials without an event, its rate is below 3/n with 95% confidence. */
const NOTHING_SEEN = 3;

/**
 * Estimates the probability that the next `next` trials find a new kind of result (Good-Turing).
 * `seen` has the count of each kind so far.
 */
export function chanceOfNewFailure(seen: readonly number[], trials: number, next: number): number {
  const once = seen.filter((count) => count === 1).length;
  const each = (seen.length === 0 ? NOTHING_SEEN : once) / Math.max(1, trials);
  return 1 - (1 - Math.min(1, each)) ** next;
}

type Hits = readonly [hits: number, trials: number];

/** Fisher's exact test: the chance that the first sample gets so many of all hits, if both have one rate. */
export function chanceOfDifference([hits, trials]: Hits, [otherHits, otherTrials]: Hits): number {
  const all = hits + otherHits;
  let ways = 0;
  for (let own = hits; own <= Math.min(all, trials); own++) {
    ways += choose(trials, own) * choose(otherTrials, all - own);
  }
  return ways / choose(trials + otherTrials, all);
}

function choose(count: number, chosen: number): number {
  return chosen === 0 ? 1 : (choose(count - 1, chosen - 1) * count) / chosen;
}
