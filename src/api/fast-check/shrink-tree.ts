/** Lists the moves from a generated trial, and applies them to the values of its parts. */

import * as fc from "fast-check";
import { READABLE_PLAN } from "../../analysis/shrink/timings.ts";
import { scaleOf } from "../../scenario/cluster/timeouts.ts";
import { type Micros, RandomStream, SECOND } from "../../sim/index.ts";
import type { FaultFields } from "./fault-fields.ts";
import { type GeneratedTrial, loadOf, timeoutsOf } from "./generated-scenario.ts";
import { originOf } from "./origins.ts";
import { editedValue } from "./paced.ts";
import {
  cutsOf,
  EARLY_START,
  endOf,
  type FaultRun,
  type Move,
  runsOf,
  runsToIsolate,
  startOf,
  type Timed,
} from "./shrink-moves.ts";
import { shorterTimes, startingAt } from "./shrink-plan.ts";
import { hasOpenDuration, isReducedLoad, type Workload } from "./workloads.ts";

export const MAX_SEED = 99_999;
/** A dense plan with more faults than this is worth further attempts with other seeds. */
const FEW_FAULTS = 3;
const TIMINGS_PER_FAULT = 4;
const MOST_TIMINGS = 60;
/** Two faults can depend on each other, so that they can only be removed together. */
const LONGEST_RETRY = 2;
/** The arbitraries of these parts shrink one field at a time, although most fields rarely matter. */
const PARTS_WITH_FIELDS = ["cluster", "settings", "workload"];
const MOST_FIELDS = 20;

/** A trial in the form in which it shrinks. */
export interface Node {
  readonly values: readonly fc.Value<unknown>[];
  /** The part that shrank last. */
  readonly current: number;
  /** When the load ends, if it has been cut. */
  readonly end?: Micros | undefined;
  readonly previous?: Node;
  /** True once the search has ended. */
  readonly isFinal?: true;
}

export interface Part {
  readonly name: string;
  readonly arbitrary: fc.Arbitrary<unknown>;
  /** False if the value may have to meet a condition of the user's, so that only its arbitrary can change it. */
  readonly isEditable: boolean;
}

type Edge = readonly [Move, Node];
type Entries = readonly Timed[];

export class ShrinkTree {
  readonly #parts: readonly Part[];

  constructor(parts: readonly Part[]) {
    this.#parts = parts;
  }

  /** An attempt costs what its load costs, so the moves that shorten the load come first. */
  *edgesFrom(node: Node, trial: GeneratedTrial): Generator<Edge> {
    if (node.isFinal) return;
    for (const [move, next] of this.#reductions(node, trial))
      yield [move, { ...next, previous: node }];
    if (node.previous === undefined) return;
    yield [
      { kind: "return", steps: 0 },
      { ...node, isFinal: true },
    ];
    let steps = 1;
    for (let earlier: Node | undefined = node.previous; earlier; earlier = earlier.previous)
      yield [{ kind: "return", steps: steps++ }, earlier];
  }

  *#reductions(node: Node, trial: GeneratedTrial): Generator<Edge> {
    const load = loadOf(trial) ?? 0;
    const faults = this.#isEditable("faults") ? trial.faults.length : 0;
    const earliest = this.#earliestEnd(node);
    if (node.previous === undefined && faults > 0) {
      const scale = scaleOf(timeoutsOf(trial.cluster));
      for (const run of runsToIsolate(this.#entries(node, "faults"), load, scale))
        yield [{ kind: "isolate", ...run }, this.#isolated(node, run, scale * SECOND)];
    }
    for (const end of cutsOf(load).filter((time) => time > earliest))
      yield [{ kind: "cut", end }, this.#cut(node, end)];
    for (let count = 0; count < faults; count++) {
      const advanced = this.#advanced(node, count);
      if (advanced !== null) yield [{ kind: "advance", count }, advanced];
    }
    for (const run of runsOf(faults)) yield [{ kind: "remove", ...run }, this.#without(node, run)];
    // An operator's background work can be half of a trial's events.
    if (this.#isEditable("actions") && trial.actions.length > 0)
      yield [{ kind: "simplify" }, this.#with(node, "actions", [])];
    for (const next of this.#simplified(node, trial)) yield [{ kind: "simplify" }, next];
    const lastFault = Math.max(earliest, ...trial.faults.map(startOf));
    for (const end of shorterTimes(load).filter((time) => time > lastFault))
      yield [{ kind: "simplify" }, this.#cut(node, end)];
    for (const run of runsOf(faults, faults > READABLE_PLAN ? 1 : LONGEST_RETRY))
      yield [{ kind: "retry", ...run }, this.#without(node, run)];
  }

  /** Finishes one part before it returns to the earlier ones, since starting over is slow. */
  *#simplified(node: Node, trial: GeneratedTrial): Generator<Node> {
    const { values, current } = node;
    for (let offset = 0; offset < values.length; offset++) {
      const i = (current + offset) % values.length;
      const { name, arbitrary } = this.#parts[i] as Part;
      const part = values[i] as fc.Value<unknown>;
      const withPart = (smaller: fc.Value<unknown>): Node => ({
        ...node,
        values: values.with(i, smaller),
        current: i,
      });
      if (PARTS_WITH_FIELDS.includes(name)) yield withPart(simplestOf(arbitrary, part));
      for (const smaller of arbitrary.shrink(part.value, part.context))
        yield name === "faults" ? this.#followingPlan(node, withPart(smaller)) : withPart(smaller);
      // A race is easier to hit again while the load is still heavy.
      if (name === "faults" && offset === 0) yield* this.#underOtherTimings(node, trial);
    }
  }

  /**
   * A dense plan that stays long has hit a race, and most of its faults only set the timing. Half of them
   * may hit the same race with another seed.
   */
  *#underOtherTimings(node: Node, trial: GeneratedTrial): Generator<Node> {
    const faults = this.#entries(node, "faults");
    const isDense = faults.every((fault) => originOf(fault)?.dense);
    const few = this.#isEditable("faults") ? FEW_FAULTS : READABLE_PLAN;
    if (!this.#isEditable("seed") || !isDense || faults.length <= few) return;
    const attempts = Math.min(MOST_TIMINGS, TIMINGS_PER_FAULT * faults.length);
    const random = new RandomStream("shrink", `${trial.seed} ${faults.length}`);
    for (let attempt = 0; attempt < attempts; attempt++) {
      const kept = new Set(random.sample(faults, Math.ceil(faults.length / 2)));
      const half = faults.filter((fault) => kept.has(fault));
      const plan = this.#indexOf("faults");
      const halved = this.#isEditable("faults")
        ? this.#with(node, "faults", half).values
        : node.values.with(plan, new fc.Value(half, undefined));
      const seed = new fc.Value(random.between(0, MAX_SEED), undefined);
      yield { ...node, values: halved.with(this.#indexOf("seed"), seed) };
    }
  }

  /**
   * When the last fault or action that the user wrote has ended. Faults end with the load, so a shorter load
   * would change them. A trigger can fire at any time, and a fault without a length lasts to the end.
   */
  endOfWritten(node: Node): Micros {
    const written = this.#fixedEntries(node).filter((entry) => originOf(entry) === undefined);
    const actions = this.#entries(node, "actions");
    const hasEnd = (entry: Timed): boolean =>
      entry.when === undefined && (entry.for !== undefined || actions.includes(entry));
    return Math.max(0, ...written.map((entry) => (hasEnd(entry) ? endOf(entry) : Infinity)));
  }

  #fixedEntries(node: Node): Entries {
    return ["faults", "actions", "ownFaults"]
      .filter((name) => !this.#isEditable(name))
      .flatMap((name) => this.#entries(node, name));
  }

  /**
   * A cut must keep the first fault and all that it cannot remove. Infinite if the user chose the duration.
   */
  #earliestEnd(node: Node): Micros {
    if (!this.#isEditable("workload") || !hasOpenDuration(this.#workload(node))) return Infinity;
    const fixed = this.#fixedEntries(node);
    const starts = this.#entries(node, "faults").map(startOf);
    return Math.max(starts.length > 0 ? Math.min(...starts) : 0, ...fixed.map(startOf));
  }

  #cut(node: Node, end: Micros): Node {
    let cut: Node = { ...node, end };
    for (const name of ["faults", "actions"]) {
      const entries = this.#entries(node, name);
      const early = entries.filter((entry) => startOf(entry) < end);
      if (early.length < entries.length) cut = this.#with(cut, name, early);
    }
    return cut;
  }

  #without(node: Node, { from, to }: FaultRun): Node {
    const faults = this.#entries(node, "faults");
    const removed = new Set(faults.toSorted((a, b) => startOf(a) - startOf(b)).slice(from, to));
    const kept = faults.filter((fault) => !removed.has(fault));
    return this.#with(node, "faults", kept);
  }

  #isolated(node: Node, { from, to }: FaultRun, margin: Micros): Node {
    const head = this.#without(node, { from: to, to: Infinity });
    const kept = this.#advanced(head, from) ?? this.#without(head, { from: 0, to: from });
    const end = Math.max(...this.#entries(kept, "faults").map(endOf)) + margin;
    const isShorter = end > this.#earliestEnd(kept) && end < (kept.end ?? Infinity);
    const cut = isShorter ? this.#cut(kept, end) : kept;
    if (!this.#isEditable("actions")) return cut;
    const actions = this.#entries(cut, "actions").filter((one) => !originOf(one)?.isBackground);
    return this.#with(cut, "actions", actions);
  }

  /** Returns null if the remaining faults already start early. */
  #advanced(node: Node, count: number): Node | null {
    const rest = this.#without(node, { from: 0, to: count });
    const faults = this.#entries(rest, "faults");
    if (faults.some((fault) => startOf(fault) <= EARLY_START)) return null;
    const moved = startingAt(faults as readonly FaultFields[], EARLY_START);
    return this.#followingPlan(rest, this.#with(rest, "faults", moved));
  }

  /** If all faults have moved forward, so does the end of the load. */
  #followingPlan(before: Node, after: Node): Node {
    const faults = this.#entries(before, "faults");
    const moved = this.#entries(after, "faults");
    if (moved.length !== faults.length || moved.length === 0) return after;
    const earliest = this.#earliestEnd(after);
    if (earliest === Infinity) return after;
    const gain = Math.min(...faults.map((fault, i) => startOf(fault) - startOf(moved[i] ?? fault)));
    const load = loadOf({ workload: this.#workload(after) }) ?? 0;
    const end = Math.min(load, after.end ?? load) - gain;
    return gain > 0 && end > earliest ? this.#cut(after, end) : after;
  }

  #workload(node: Node): Workload {
    return node.values[this.#indexOf("workload")]?.value as Workload;
  }

  #with(node: Node, name: string, entries: Entries): Node {
    const i = this.#indexOf(name);
    const edited = editedValue(node.values[i] as fc.Value<unknown>, entries);
    return { ...node, values: node.values.with(i, edited) };
  }

  #entries(node: Node, name: string): Entries {
    return (node.values[this.#indexOf(name)]?.value ?? []) as Entries;
  }

  #isEditable(name: string): boolean {
    return this.#parts[this.#indexOf(name)]?.isEditable === true;
  }

  #indexOf(name: string): number {
    return this.#parts.findIndex((part) => part.name === name);
  }
}

/** Takes an arbitrary's first suggestion again and again, but not to a load below the generated ones. */
function simplestOf(arbitrary: fc.Arbitrary<unknown>, part: fc.Value<unknown>): fc.Value<unknown> {
  let simplest = part;
  for (let field = 0; field < MOST_FIELDS; field++) {
    const [next] = arbitrary.shrink(simplest.value, simplest.context).take(1);
    if (next === undefined || isReducedLoad(next.value as Workload)) break;
    simplest = next;
  }
  return simplest;
}
