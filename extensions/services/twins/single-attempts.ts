/**
 * Finds out by experiment whether a repeat adds to a stored value. One twin crashes just after an input's
 * write, and so repeats it. It must end like a twin that handles the input once. The twin without faults has
 * the clock and the numbers of the first attempt, and one that crashes just before the write has those of the
 * last.
 */
import { type Micros, SECOND } from "../../../src/sim/index.ts";
import { distinctBy, groupBy } from "../../../src/util/group-by.ts";
import { allValuesIn, type Difference, valuesIn, without } from "../host/comparison/differences.ts";
import { endStateOf, SHARED } from "../host/comparison/end-state.ts";
import { bareTable } from "../host/neighbors/statements.ts";
import { inputTypesOf } from "../host/steps/input-steps.ts";
import type { TakenStep } from "../host/steps/step-log.ts";
import { itemsIn, writesFor } from "./run-inputs.ts";
import type { ServiceRun } from "./service-run.ts";
import type { Evidence } from "./suspicion.ts";
import { type Attempt, NotComparable, type Witnesses } from "./witnesses.ts";

/** A value that neither attempt leaves by itself, and those that they do leave. */
export interface CombinedValue {
  readonly both: string;
  readonly first: string | undefined;
  readonly last: string | undefined;
}

/**
 * - `once`: the repeat kept the value or replaced it.
 * - `elsewhere`: it wrote to a further entry, such as that of the next minute, so both values remain.
 * - `unknown`: no twin repeated the write.
 */
export type RepeatOutcome = "once" | "elsewhere" | "unknown" | CombinedValue;

/** No further input adds to these. A crash at another write would change the numbers that they get. */
export function lastWritesTo(field: Difference, { twin, inputs }: Attempt): TakenStep[] {
  const all = writesFor(twin, SHARED);
  if (field.kind === "value") {
    const until = twin.applications.stores?.lastChangeOf(field) ?? 0;
    return all.filter(({ began }) => began <= until).slice(-1);
  }
  const named = all.filter(({ tables = [] }) =>
    tables.map(bareTable).includes(bareTable(field.place)),
  );
  // A trigger or a routine may write the table.
  const writes = named.length > 0 ? named : all;
  return writes.slice(-Math.max(1, Math.round(writes.length / inputs.length)));
}

export class SingleAttempts {
  readonly #trial: ServiceRun;
  readonly #witness: Attempt;
  readonly #witnesses: Witnesses;
  readonly #compared: (values: string[]) => string[];

  /** `compared` turns the values that a twin ends with into those that are compared. */
  constructor(
    { trial, witness, witnesses }: Evidence,
    compared = (values: string[]): string[] => values,
  ) {
    this.#trial = trial;
    this.#witness = witness;
    this.#witnesses = witnesses;
    this.#compared = compared;
  }

  /** Takes the differences of one field. One input of each type stands for the others. */
  outcomeOf(fields: readonly Difference[]): RepeatOutcome {
    const items = itemsIn(this.#witness.twin);
    const experiments = distinctBy(
      fields.map((field) => ({ field, writes: this.#writesOf(field) })),
      ({ writes }) => writes.map((write) => [write.place, inputTypesOf(write, items)]).join(),
    );
    let worst: RepeatOutcome = "once";
    try {
      for (const { field, writes } of experiments) {
        const outcome = this.#crashAround(writes, field);
        if (outcome === "elsewhere") worst = outcome;
        else if (outcome !== "once") return outcome;
      }
      return worst;
    } catch (error) {
      if (error instanceof NotComparable) return "unknown";
      throw error;
    }
  }

  /** The writes of an input without faults, of the kinds that the trial made more or less often. */
  #writesOf(field: Difference): TakenStep[] {
    const { twin } = this.#witness;
    const { owner } = field;
    if (owner === SHARED || writesFor(twin, owner).length === 0)
      return lastWritesTo(field, this.#witness);
    const placesIn = (run: ServiceRun): Map<string, TakenStep[]> =>
      groupBy(writesFor(run, owner), ({ place }) => place);
    const own = placesIn(this.#trial);
    const usual = placesIn(twin);
    // A repeat may take another path, such as an update in place of an insert.
    const hasOtherPath = [...own.keys()].some((place) => !usual.has(place));
    return [...usual]
      .filter(([place, writes]) => hasOtherPath || own.get(place)?.length !== writes.length)
      .flatMap(([, writes]) => writes)
      .sort((a, b) => a.began - b.began);
  }

  #crashAround(writes: readonly TakenStep[], field: Difference): RepeatOutcome {
    const { twin } = this.#witness;
    const isUnnamed = field.owner === SHARED || writesFor(twin, field.owner).length === 0;
    const valuesOf = (run: ServiceRun): string[] => {
      const state = endStateOf(this.#witnesses.entriesIn(run));
      return this.#compared(isUnnamed ? allValuesIn(state, field) : valuesIn(state, field));
    };
    const countIn = (run: ServiceRun): number =>
      run.applications.stores?.changesOf(field).length ?? 0;
    let isShown = false;
    let isElsewhere = false;
    for (const [instance, steps] of groupBy(writes, (write) => write.instance)) {
      const restart = (steps.at(-1)?.tookEffect ?? 0) + SECOND;
      for (const { tookEffect } of steps) {
        const twice = this.#crashing(instance, tookEffect as Micros, restart);
        const fresh = without(valuesOf(twice), valuesOf(twin));
        // A missing write is harmless only if the next one replaces the value.
        const isHarmless = fresh.length > 0 || countIn(this.#trial) > countIn(twin);
        isShown ||= isHarmless && countIn(twice) > countIn(twin);
        if (fresh.length === 0) continue;
        const once = valuesOf(this.#crashing(instance, steps[0].began - 1, restart));
        const [both] = without(fresh, once);
        isElsewhere ||= valuesOf(twice).length > valuesOf(twin).length;
        if (both === undefined) continue;
        const [first] = without(valuesOf(twin), valuesOf(twice));
        return { both, first, last: without(once, valuesOf(twice))[0] };
      }
    }
    if (!isShown) return "unknown";
    return isElsewhere ? "elsewhere" : "once";
  }

  /** All twins with the same `restart` have the same latencies, random numbers and sequences from then on. */
  #crashing(target: string, at: Micros, restart: Micros): ServiceRun {
    const from = restart - SECOND / 2;
    return this.#witness.vary({
      plan: { faults: [{ kind: "kill", target, at, duration: restart - at }] },
      timing: { from, number: 1 },
      advancesSequencesAt: from,
    });
  }
}
