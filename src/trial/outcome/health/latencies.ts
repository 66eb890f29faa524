/** A log-scale latency histogram that can be merged across trials. Percentiles are accurate to 3%. */
import type { Micros } from "../../../sim/index.ts";
import type { Latency } from "../outcome.ts";

/** Each doubling is split into 2^STEPS buckets. */
const STEPS = 5;
const CLASSES = (32 - STEPS) << STEPS;
const LONGEST = 0x7fff_ffff;

export class Latencies {
  readonly #counts = new Float64Array(CLASSES);
  #count = 0;
  #max: Micros = 0;

  add(duration: Micros, count = 1): void {
    this.#counts[classOf(duration)] = (this.#counts[classOf(duration)] as number) + count;
    this.#count += count;
    if (duration > this.#max) this.#max = duration;
  }

  /** Adds the latencies of another trial. */
  merge({ classes, max }: Latency): void {
    for (const [from, count] of classes) this.add(from, count);
    if (max > this.#max) this.#max = max;
  }

  summary(): Latency {
    const classes: [Micros, number][] = [];
    this.#counts.forEach((count, index) => {
      if (count > 0) classes.push([lowerBound(index), count]);
    });
    const percentile = (share: number): Micros => {
      let left = Math.ceil(this.#count * share);
      for (const [from, count] of classes) {
        left -= count;
        if (left <= 0) return from;
      }
      return 0;
    };
    return {
      count: this.#count,
      p50: percentile(0.5),
      p90: percentile(0.9),
      p99: percentile(0.99),
      max: this.#max,
      classes,
    };
  }
}

function classOf(duration: Micros): number {
  const value = Math.min(duration, LONGEST);
  const shift = Math.max(0, 31 - Math.clz32(value) - STEPS);
  return (shift << STEPS) + (value >>> shift);
}

function lowerBound(index: number): Micros {
  const shift = Math.max(0, (index >>> STEPS) - 1);
  return (index - (shift << STEPS)) << shift;
}
