/**
 * The checkers' input (`Evidence`), their output (`Finding`), and the collector for it. All
 * findings are counted, but only the first few of each anomaly are kept, because a broken cluster
 * can produce one per op.
 */

import type { AnomalyName } from "./anomaly.ts";
import type { IndexedHistory } from "./indexed-history.ts";
import type { HiddenBelow } from "./reader-view.ts";
import { type KeyOrder, type VersionOrders, valuesAt } from "./version-order.ts";

export interface Evidence {
  readonly history: IndexedHistory;
  /** One flag per row of `history.sends`, set if that send must have committed. */
  readonly committed: Uint8Array;
  readonly orders: VersionOrders;
  readonly hiddenBelow: HiddenBelow | null;
}

/** One occurrence of an anomaly, with the ops that prove it. */
export interface Finding {
  readonly key: string;
  /** Indexes of the ops that prove it, in the order in which `observed` mentions them. */
  readonly ops: readonly number[];
  readonly offsets: readonly number[];
  readonly values: readonly string[];
  /** One sentence that describes the occurrence. */
  readonly observed: string;
  /** The distance between two records, counted in known records. The correct value is 1. */
  readonly delta?: number;
  /** The first few values that were skipped. */
  readonly skipped?: readonly string[];
  /** The total number of values involved, if `values` lists only the first few. */
  readonly count?: number;
  /** Why Kafka's guarantee does not cover this occurrence, for example because of acks=1. */
  readonly outside?: string;
}

/** One anomaly's finding count, and its first few findings. */
export interface FindingList {
  /** The total number of findings. `outsideCount` of them are exempt. */
  readonly count: number;
  readonly outsideCount: number;
  readonly kept: readonly Finding[];
}

/** The maximum number of values and ops listed in one finding. */
export const NAMED_AT_MOST = 32;

export class FindingCollector {
  readonly #lists = new Map<
    AnomalyName,
    { count: number; outsideCount: number; kept: Finding[] }
  >();
  readonly #keptAtMost: number;

  constructor(keptAtMost: number) {
    this.#keptAtMost = keptAtMost;
  }

  /** Records a finding. `describe` is expensive, so it is called only for findings that are kept. */
  report(
    name: AnomalyName,
    describe: () => Omit<Finding, "outside">,
    outside: string | null = null,
  ): void {
    let list = this.#lists.get(name);
    if (list === undefined) {
      list = { count: 0, outsideCount: 0, kept: [] };
      this.#lists.set(name, list);
    }
    // Violations and exempt findings have separate limits, so that neither crowds out the other.
    const before = outside === null ? list.count - list.outsideCount : list.outsideCount;
    list.count++;
    if (outside !== null) list.outsideCount++;
    if (before >= this.#keptAtMost) return;
    list.kept.push(outside === null ? describe() : { ...describe(), outside });
  }

  /** Returns how many more findings would be kept, for checkers that gather evidence in one pass. */
  remainingCapacity(name: AnomalyName): number {
    return this.#keptAtMost - (this.#lists.get(name)?.kept.length ?? 0);
  }

  lists(): ReadonlyMap<AnomalyName, FindingList> {
    return this.#lists;
  }
}

/** Returns the first few values strictly between two indexes that are visible to the reader. */
export function skippedValues(
  history: IndexedHistory,
  order: KeyOrder,
  between: { after: number; before: number; isHidden?: (index: number) => boolean },
): string[] {
  const skipped: string[] = [];
  for (let index = between.after + 1; index < between.before; index++) {
    if (between.isHidden?.(index) === true) continue;
    for (const value of valuesAt(order, index)) {
      if (skipped.length === NAMED_AT_MOST) return skipped;
      skipped.push(history.values.textOf(value));
    }
  }
  return skipped;
}

/**
 * Returns the exemption for an op sent with acks=0 or 1, or null. Unknown `acks` is treated as all,
 * so that an incomplete history cannot exempt a loss.
 */
export function weakAcks(history: IndexedHistory, position: number): string | null {
  const acks = history.ops.acksAt(position);
  if (acks === 0) return "acks=0: the producer does not wait for any replica";
  if (acks === 1) return "acks=1: only the leader had stored it when it was acknowledged";
  return null;
}

/** The exemption for anomalies that only read_uncommitted consumers saw. */
export const READS_UNCOMMITTED = "read_uncommitted polls open and aborted transactions";

/** "1 record" or "3 records". */
export function plural(count: number, noun: string): string {
  return count === 1 ? `1 ${noun}` : `${count} ${noun}s`;
}

export const processName = (process: number): string => `process ${process}`;
