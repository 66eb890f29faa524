/** The searches behind the rows of an answer. */

import { faultsIn, type Step } from "../../scenario/steps/steps.ts";
import { getOrCreate } from "../../util/maps.ts";
import { DAMAGES, type Damage } from "../engine/answer.ts";
import { type Bound, type Harmful, type Progress, Search, type State } from "../engine/search.ts";
import { isBeyondSaving } from "./beyond-saving.ts";
import type { HarmRule } from "./harms/harm-rule.ts";
import { LOSS } from "./harms/record-harms.ts";
import { destroysData, type Reason, reasonsOf } from "./reasons.ts";
import type { Claim } from "./rules/claim.ts";
import { damageOf } from "./rules/premise.ts";
import { hasReassignments } from "./rules/reassignments.ts";
import { SmallPartition } from "./small-partition.ts";

export type RowEvent = Progress | Harmful<Step, string>;

/** Few states are settled while the leadership can move back, so further faults get a search of their own. */
export function mostFaultsWithRebalances(claim: Claim): number {
  if (claim.hasAllRebalances) return Number.POSITIVE_INFINITY;
  return claim.replicas.length > 3 || hasReassignments(claim) ? 1 : 2;
}

/** A row with damage skips the paths without it, which the first row has covered. */
export function boundOf(partition: SmallPartition, damage: Damage, faults: number): Bound<Step> {
  return {
    initial: damage === "power-off" ? partition.initial : partition.initialWithoutDisks,
    faults,
    allows: ({ step }) => !destroysData(step) || damageOf(step.kind) === damage,
    requires: ({ step }) => damage === "none" || damageOf(step.kind) === damage,
  };
}

/** Searches with every valid reduction, and starts again if the variant reads an input that one changes. */
export class ReducedSearch {
  readonly #partition: SmallPartition;
  readonly #bound: Bound<Step>;
  #search: Search<Step, string> | null = null;

  constructor(partition: SmallPartition, bound: Bound<Step>) {
    this.#partition = partition;
    this.#bound = bound;
  }

  get states(): number {
    return this.#search?.states ?? 0;
  }

  get isComplete(): boolean {
    return this.#search?.isComplete ?? false;
  }

  *run(): Generator<RowEvent, void, void> {
    const { reducer } = this.#partition;
    const reduce = (state: State): void => {
      this.#bound.reduce?.(state);
      reducer.reduce(state);
    };
    const system =
      this.#bound.faults > mostFaultsWithRebalances(this.#partition.parts.claim)
        ? this.#partition.withoutRebalances()
        : this.#partition;
    this.#search = new Search(system, { ...this.#bound, reduce });
    for (const event of this.#search.run()) {
      if (this.#partition.reducer !== reducer) return yield* this.run();
      yield event;
    }
  }
}

export function searchOf(
  partition: SmallPartition,
  damage: Damage,
  faults: number,
  mostStates?: number,
): ReducedSearch {
  return new ReducedSearch(partition, { ...boundOf(partition, damage, faults), mostStates });
}

/** The reasons for which Kafka itself has harm. It is searched only as far as a question needs. */
export class KafkaReasons {
  readonly partition: SmallPartition;
  /** By damage: the fewest faults for each reason so far, and the rest of each bound's search. */
  readonly #found = new Map(DAMAGES.map((damage) => [damage, new Map<Reason, number>()]));
  readonly #searches = new Map<string, Iterator<RowEvent>>();

  constructor(claim: Claim, harms: readonly HarmRule[]) {
    this.partition = new SmallPartition({ ...claim, variant: null }, harms);
  }

  /**
   * True if Kafka has the harm that `steps` do to a variant, for each of its reasons and with no more
   * faults.
   */
  *includes(
    variant: SmallPartition,
    steps: readonly Step[],
    damage: Damage,
  ): Generator<Progress, boolean> {
    const reasons = reasonsOf(variant, steps);
    const faults = faultsIn(steps);
    const rows = [...new Set([damage, "none" as const])];
    const has = (reason: Reason): boolean =>
      rows.some((row) => (this.#found.get(row)?.get(reason) ?? Number.POSITIVE_INFINITY) <= faults);
    const isKnown = (): boolean => reasons.every(has);
    // A variant that saves some of the records is left with the loss of a later one.
    if (!isKnown()) this.#note(damage, reasonsOf(this.partition, steps, "all"), faults);
    if (isKnown() || this.#hasOutageAfter(steps)) return true;
    if (variant.harms.includes(LOSS) && isBeyondSaving(variant, this.partition, steps)) return true;
    for (let bound = 0; bound <= faults; bound++) {
      for (const row of rows) yield* this.#continue(row, bound, isKnown);
    }
    return isKnown();
  }

  /** Clients cannot tell two outages after the same steps apart, whatever their reasons are. */
  #hasOutageAfter(steps: readonly Step[]): boolean {
    const { partition } = this;
    let state = partition.initial;
    for (const step of steps) {
      const next = state.slice();
      if (partition.take(next, step)) state = next;
    }
    return partition.harms.some(
      (harm) => "isInState" in harm && harm.isInState(partition.parts, state),
    );
  }

  *#continue(damage: Damage, faults: number, isDone: () => boolean): Generator<Progress, void> {
    const key = `${damage} ${faults}`;
    while (!isDone()) {
      const search = getOrCreate(this.#searches, key, () =>
        searchOf(this.partition, damage, faults).run(),
      );
      const { done, value } = search.next();
      if (done) return;
      if (value.kind === "progress") yield value;
      else {
        const steps = value.path.map(({ step }) => step);
        this.#note(damage, reasonsOf(this.partition, steps), faults);
      }
    }
  }

  #note(damage: Damage, reasons: readonly Reason[], faults: number): void {
    const found = this.#found.get(damage) as Map<Reason, number>;
    for (const reason of reasons) {
      found.set(reason, Math.min(faults, found.get(reason) ?? faults));
    }
  }
}
