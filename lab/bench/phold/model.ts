/**
 * The PHOLD model shared by all implementations. There is a fixed population of pending events, and
 * handling one schedules another for a random process after a lookahead plus a random delay. It
 * uses only integers, so event order can be compared across languages by hash. `phold.cpp`,
 * `ns3.cpp`, `phold-simpy.py` and `peers.mjs` reimplement it. This file contains no queue.
 *
 * For each event: mix the time, process and kind into the hash, call the kind's handler, sample a
 * delay, a process and a kind, and schedule. Delays are exponential and come from a quantile table
 * that all implementations load from one file, because Math.log differs between languages.
 */

export const PROCESSES = 1024;
export const KINDS = 4;
export const QUANTILES = 4096;
export const SEED = 0x2545f491;

export function draw(state: number): number {
  let next = state;
  next ^= next << 13;
  next ^= next >>> 17;
  next ^= next << 5;
  return next;
}

export function mix(hash: number, value: number): number {
  const mixed = Math.imul(hash ^ value, 0x01000193);
  return mixed ^ (mixed >>> 15);
}

/** Delays, in microseconds: lookahead plus quantiles of the exponential distribution. */
export function delayTable(mean: number, lookahead: number): Int32Array {
  return Int32Array.from(
    { length: QUANTILES },
    (_, index) => lookahead + Math.floor(-Math.log((index + 0.5) / QUANTILES) * mean),
  );
}
