/** Counts what the runs of a property exercised. */

import { REACHED_EVENTS } from "../../trial/outcome/health/reach.ts";
import type { Outcome } from "../../trial/outcome/outcome.ts";
import type { TrialResult } from "../../trial/result.ts";
import { plural } from "../../util/numbers.ts";
import type { Attempt } from "./effectiveness.ts";

/**
 * Collects what the passing runs of a property exercised, in the manner of `fc.statistics`. Discarded runs and
 * shrinking attempts do not count.
 *
 * @example
 * const statistics = new TrialStatistics();
 * await fc.assert(trialProperty({}, (result) => result.outcome.lost === 0, { statistics }));
 * console.log(statistics.toString());
 */
export class TrialStatistics {
  #runs = 0;
  /** The events are listed even if no run had them, because that is worth knowing. */
  readonly #counts = new Map<string, number>(REACHED_EVENTS.map((label) => [label, 0]));
  readonly #situations = new Map<string, string | null>();

  get runs(): number {
    return this.#runs;
  }

  /** The number of runs with each label, such as `"leader election"` or `"fault: kill"`. */
  get counts(): ReadonlyMap<string, number> {
    return this.#counts;
  }

  /** For each situation that was drawn, null if a run played it, or else why it did not apply. */
  get situations(): ReadonlyMap<string, string | null> {
    return this.#situations;
  }

  /** Counts one run that had these labels, and for which these situations were drawn. */
  add(labels: Iterable<string>, situations: ReadonlyMap<string, string | null> = new Map()): void {
    for (const [name, reason] of situations) {
      if (this.#situations.get(name) !== null) this.#situations.set(name, reason);
    }
    this.#runs++;
    for (const label of new Set(labels)) {
      this.#counts.set(label, (this.#counts.get(label) ?? 0) + 1);
    }
  }

  /** Formats one line per label, with the share of the runs that had it. */
  toString(): string {
    const rows = [...this.#counts].sort(([a, m], [b, n]) => n - m || (a < b ? -1 : 1));
    const width = Math.max(...rows.map(([label]) => label.length)) + 2;
    const lines = rows.map(([label, count]) => {
      const share = ((100 * count) / Math.max(1, this.#runs)).toFixed(1);
      return `${label.padEnd(width, ".")}${share.padStart(5, ".")}%`;
    });
    return [plural(this.#runs, "run"), ...lines].join("\n");
  }
}

const DAMAGE: { readonly [label: string]: (outcome: Outcome) => number } = {
  outage: ({ outages }) => outages.length,
  "failed send": ({ refused, indeterminate }) => refused + indeterminate,
  "lost record": ({ lost }) => lost,
  "duplicated record": ({ duplicated }) => duplicated,
  "reordered record": ({ outOfOrder }) => outOfOrder,
  "reprocessed record": ({ reprocessed }) => reprocessed,
};

/** The labels of what clients can suffer. */
export const DAMAGE_LABELS: readonly string[] = Object.keys(DAMAGE);

/** Returns the labels that follow from a finished trial. */
export function labelsOf({ outcome }: TrialResult, attempts: readonly Attempt[]): string[] {
  return [
    ...Object.entries(DAMAGE).flatMap(([label, count]) => (count(outcome) > 0 ? label : [])),
    ...attempts.map(
      ({ type, kind, problem, hasFired }) =>
        `${type}${problem || !hasFired ? " without effect" : ""}: ${kind}`,
    ),
  ];
}
