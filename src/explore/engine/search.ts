/**
 * Visits every state of a system up to a number of faults, by the number of steps. A caller that raises the
 * bound one fault at a time finds the harm with the fewest faults first, and among those the fewest steps.
 */
import { type Guard, MoveFilter } from "./move-filter.ts";
import { StateSet } from "./state-set.ts";

/** One number for each part of the system. */
export type State = Uint32Array;

export interface Move<Step> {
  readonly step: Step;
  readonly isFault: boolean;
  /** True if it only prepares for a fault, so that a search does not take it after its last one. */
  readonly isPreparation?: boolean;
  readonly guard?: Guard | undefined;
  /** Changes the state in place. Returns false if the step is not possible, and the state is then spoiled. */
  take(state: State): boolean;
}

export interface System<Step, Harm> {
  readonly moves: readonly Move<Step>[];
  harmOf(state: State): Harm | null;
  /** A path ends at its first harm, unless this returns true for it. */
  goesOnAfter?(harm: Harm): boolean;
  /** True only if no harm can follow without another fault. */
  isSettled(state: State): boolean;
  /** Some of the faults after which this state is settled. As the last fault, they are not even tried. */
  harmlessFaults?(state: State): ReadonlySet<Move<Step>> | undefined;
}

export interface Bound<Step> {
  readonly initial: State;
  readonly faults: number;
  /** Selects the moves that the search takes. */
  allows(move: Move<Step>): boolean;
  /** If set, another search has covered the paths without such a move, and this one may skip them. */
  readonly requires?: (move: Move<Step>) => boolean;
  /** Replaces a state in place with one that has the same moves and harms in all its future. */
  readonly reduce?: (state: State) => void;
  /** The search gives up once it has found more states than this, and then proves nothing. */
  readonly mostStates?: number | undefined;
}

/** A search reports these as it goes. `done` is an estimate, from 0 to 1. */
export type Progress = {
  readonly kind: "progress";
  readonly states: number;
  readonly done: number;
};

export interface Harmful<Step, Harm> {
  readonly kind: "harm";
  readonly harm: Harm;
  readonly path: readonly Move<Step>[];
}

/** The indexes of the states that have one number of faults and one number of steps. */
interface Level {
  readonly from: number;
  readonly to: number;
}

/** A search reports its progress after expanding this many states. */
const SLICE = 4096;

/** Marks a state whose path has a required move, next to the index of its last move. */
const HAS_REQUIRED = 0x8000;

export class Search<Step, Harm> {
  readonly #system: System<Step, Harm>;
  readonly #bound: Bound<Step>;
  readonly #found: StateSet;
  readonly #moves: readonly Move<Step>[];
  /** For each move, HAS_REQUIRED or 0. */
  readonly #marks: readonly number[];
  /** By index: the move that led to the state, and the fewest faults with which it has been reached. */
  #lastMoves: Uint16Array = new Uint16Array(SLICE);
  #fewestFaults: Uint16Array = new Uint16Array(SLICE);
  /** The number of states that need each number of faults. */
  readonly #statesByFaults: Int32Array;
  #done = 0;
  readonly #state: State;
  readonly #harmful: Harmful<Step, Harm>[] = [];

  constructor(system: System<Step, Harm>, bound: Bound<Step>) {
    const { requires = () => true } = bound;
    this.#system = system;
    this.#bound = bound;
    this.#found = new StateSet(bound.initial.length);
    this.#moves = system.moves.filter((move) => bound.allows(move));
    this.#marks = this.#moves.map((move) => (requires(move) ? HAS_REQUIRED : 0));
    this.#state = bound.initial.slice();
    this.#statesByFaults = new Int32Array(bound.faults + 1).fill(1, 0, 1);
    if (this.#moves.length > HAS_REQUIRED) throw new RangeError("a search has too many moves");
  }

  get states(): number {
    return this.#found.size;
  }

  /**
   * True after `run` if no further fault leads to another state, so that the result holds for any number.
   * The states after the last fault are not all kept, so this looks at those with one fault fewer.
   */
  get isComplete(): boolean {
    const { faults } = this.#bound;
    return faults > 0 && this.#statesByFaults[faults - 1] === 0;
  }

  /** Reports only paths that have all of the bound's faults. A smaller bound finds the rest. */
  *run(): Generator<Progress | Harmful<Step, Harm>, void, void> {
    const found = this.#found;
    const faults = this.#filterOf(({ isFault }) => isFault);
    const ordinary = this.#filterOf(({ isFault }) => !isFault);
    const afterLastFault = this.#moves.some(({ isPreparation }) => isPreparation)
      ? this.#filterOf(({ isFault, isPreparation }) => !isFault && !isPreparation)
      : ordinary;
    this.#bound.reduce?.(this.#state);
    found.add(this.#state, -1);
    const harm = this.#bound.faults === 0 ? this.#system.harmOf(this.#state) : null;
    if (harm !== null) yield { kind: "harm", harm, path: [] };
    let levels: Level[] = [{ from: 0, to: 1 }];
    for (let expanded = 0; expanded < found.size; ) {
      // Each number of steps adds a smaller share of states than the one before.
      this.#done = Math.max(this.#done, (expanded / found.size) ** 4);
      expanded = found.size;
      const next: Level[] = [];
      for (let spent = 0; spent <= this.#bound.faults; spent++) {
        const from = found.size;
        yield* this.#expandLevel(levels[spent - 1], faults, spent);
        yield* this.#expandLevel(
          levels[spent],
          spent < this.#bound.faults ? ordinary : afterLastFault,
          spent,
        );
        next.push({ from, to: found.size });
      }
      levels = next;
    }
  }

  #filterOf(selects: (move: Move<Step>) => boolean): MoveFilter {
    const indexes = this.#moves.flatMap((move, index) => (selects(move) ? index : []));
    return new MoveFilter(
      indexes,
      this.#moves.map(({ guard }) => guard),
    );
  }

  /** `spent` is the number of faults after one of `moves`. */
  *#expandLevel(
    level: Level | undefined,
    moves: MoveFilter,
    spent: number,
  ): Generator<Progress | Harmful<Step, Harm>, void, void> {
    const { from = 0, to = 0 } = level ?? {};
    const found = this.#found;
    const { mostStates = Number.POSITIVE_INFINITY } = this.#bound;
    for (let start = from; start < to && found.size <= mostStates; start += SLICE) {
      const end = Math.min(to, start + SLICE);
      for (let index = start; index < end && found.size <= mostStates; index++)
        this.#expand(index, moves, spent);
      yield* this.#harmful.splice(0);
      yield { kind: "progress", states: this.#found.size, done: this.#done };
    }
  }

  #expand(index: number, filter: MoveFilter, spent: number): void {
    const system = this.#system;
    const state = this.#state;
    const isLast = spent === this.#bound.faults;
    this.#load(index);
    const earlier = system.harmOf(state);
    if (earlier !== null && !system.goesOnAfter?.(earlier)) return;
    const moves = filter.movesIn(state);
    const inherited = (this.#lastMoves[index] as number) & HAS_REQUIRED;
    const isLastFault = isLast && this.#moves[moves[0] as number]?.isFault === true;
    const harmless = isLastFault ? system.harmlessFaults?.(state) : undefined;
    for (const moveIndex of moves) {
      const move = this.#moves[moveIndex] as Move<Step>;
      const mark = inherited | (this.#marks[moveIndex] as number);
      if (isLastFault && (mark === 0 || harmless?.has(move))) continue;
      this.#load(index);
      if (!move.take(state) || this.#isAt(index) || (isLast && system.isSettled(state))) continue;
      this.#bound.reduce?.(state);
      if (!this.#add(index, moveIndex | mark, spent)) continue;
      const harm = isLast ? system.harmOf(state) : null;
      if (harm !== null) this.#harmful.push({ kind: "harm", harm, path: this.#pathToNewest() });
    }
  }

  /** Adds the current state, unless it has been reached with no more faults. */
  #add(parent: number, markedMove: number, spent: number): boolean {
    const found = this.#found;
    const index = found.size;
    const first = found.indexOrAdd(this.#state, parent);
    if (first < index) {
      const before = this.#fewestFaults[first] as number;
      if (before <= spent) return false;
      (this.#statesByFaults[before] as number)--;
      found.append(this.#state, parent);
    }
    (this.#statesByFaults[spent] as number)++;
    if (index === this.#lastMoves.length) {
      this.#lastMoves = doubled(this.#lastMoves);
      this.#fewestFaults = doubled(this.#fewestFaults);
    }
    this.#lastMoves[index] = markedMove;
    this.#fewestFaults[first] = spent;
    return true;
  }

  #load(index: number): void {
    const { words } = this.#found;
    const state = this.#state;
    const from = index * state.length;
    for (let part = 0; part < state.length; part++) state[part] = words[from + part] as number;
  }

  /** Many steps change nothing, such as the fetch of a follower that has caught up. */
  #isAt(index: number): boolean {
    const { words } = this.#found;
    const state = this.#state;
    const from = index * state.length;
    for (let part = 0; part < state.length; part++) {
      if (state[part] !== words[from + part]) return false;
    }
    return true;
  }

  #pathToNewest(): Move<Step>[] {
    const path: Move<Step>[] = [];
    for (let index = this.#found.size - 1; index > 0; index = this.#found.parent(index)) {
      path.push(this.#moves[(this.#lastMoves[index] as number) & ~HAS_REQUIRED] as Move<Step>);
    }
    return path.reverse();
  }
}

function doubled(values: Uint16Array): Uint16Array {
  const longer = new Uint16Array(2 * values.length);
  longer.set(values);
  return longer;
}

export function areEqual(one: State, other: State): boolean {
  for (let word = 0; word < one.length; word++) if (one[word] !== other[word]) return false;
  return true;
}

/** For so few words, this is faster than `set`. */
export function copyState(from: State, to: State): void {
  for (let word = 0; word < to.length; word++) to[word] = from[word] as number;
}
