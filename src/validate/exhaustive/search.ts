/**
 * Visits every state of a system up to a number of faults: by faults, and then by steps. The first harm
 * that it finds therefore has the fewest faults, and among those the fewest steps.
 */
import { StateSet } from "../model-checker/state-set.ts";

/** One number for each part of the system. */
export type State = Uint32Array;

export interface Move<Step> {
  readonly step: Step;
  readonly isFault: boolean;
  /** Changes the state in place. Returns false if the step is not possible, and the state is then spoiled. */
  take(state: State): boolean;
}

export interface System<Step, Harm> {
  readonly initial: State;
  readonly moves: readonly Move<Step>[];
  /** A path ends at its first harm. */
  harmOf(state: State): Harm | null;
  /** True only if no harm can follow without another fault. */
  isSettled(state: State): boolean;
}

export interface Bound<Step> {
  readonly faults: number;
  /** Selects the moves that the search takes. */
  allows(move: Move<Step>): boolean;
  /** If set, another search has covered the paths without such a move, and this one may skip them. */
  readonly requires?: (move: Move<Step>) => boolean;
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
const HAS_REQUIRED = 0x80;

export class Search<Step, Harm> {
  readonly #system: System<Step, Harm>;
  readonly #bound: Bound<Step>;
  readonly #found: StateSet;
  readonly #moves: readonly Move<Step>[];
  /** For each move, HAS_REQUIRED or 0. */
  readonly #marks: readonly number[];
  /** For each state, the move that first led to it. */
  #lastMoves = new Uint8Array(SLICE);
  readonly #state: State;
  readonly #harmful: Harmful<Step, Harm>[] = [];

  constructor(system: System<Step, Harm>, bound: Bound<Step>) {
    const { requires = () => true } = bound;
    this.#system = system;
    this.#bound = bound;
    this.#found = new StateSet(system.initial.length);
    this.#moves = system.moves.filter((move) => bound.allows(move));
    this.#marks = this.#moves.map((move) => (requires(move) ? HAS_REQUIRED : 0));
    this.#state = system.initial.slice();
    if (this.#moves.length > HAS_REQUIRED) throw new RangeError("a search has too many moves");
  }

  get states(): number {
    return this.#found.size;
  }

  /** Reports only the harm that takes all of the bound's faults. A smaller bound finds the rest. */
  *run(): Generator<Progress | Harmful<Step, Harm>, void, void> {
    const indexes = this.#moves.map((_, index) => index);
    const faults = indexes.filter((index) => this.#moves[index]?.isFault);
    const ordinary = indexes.filter((index) => !faults.includes(index));
    this.#found.add(this.#system.initial, -1);
    let fewer: Level[] = [];
    for (let spent = 0; spent <= this.#bound.faults; spent++) {
      const isLast = spent === this.#bound.faults;
      const levels: Level[] = [{ from: 0, to: spent === 0 ? 1 : 0 }];
      const entries = fewer.reduce((sum, { from, to }) => sum + to - from, 0);
      let entered = 0;
      for (let depth = 0; depth < fewer.length || !isEmpty(levels[depth]); depth++) {
        const from = this.#found.size;
        const done = isLast && entries > 0 ? entered / entries : 0;
        const entry = fewer[depth] ?? { from: 0, to: 0 };
        yield* this.#expandLevel(entry, faults, isLast, done);
        yield* this.#expandLevel(levels[depth] as Level, ordinary, isLast, done);
        entered += entry.to - entry.from;
        levels.push({ from, to: this.#found.size });
      }
      fewer = levels;
    }
  }

  *#expandLevel(
    { from, to }: Level,
    moves: readonly number[],
    isLast: boolean,
    done: number,
  ): Generator<Progress | Harmful<Step, Harm>, void, void> {
    for (let start = from; start < to; start += SLICE) {
      const end = Math.min(to, start + SLICE);
      for (let index = start; index < end; index++) this.#expand(index, moves, isLast);
      yield* this.#harmful.splice(0);
      yield { kind: "progress", states: this.#found.size, done };
    }
  }

  #expand(index: number, moves: readonly number[], isLast: boolean): void {
    const system = this.#system;
    const state = this.#state;
    this.#load(index);
    if (system.harmOf(state) !== null) return;
    const inherited = (this.#lastMoves[index] as number) & HAS_REQUIRED;
    for (const moveIndex of moves) {
      const move = this.#moves[moveIndex] as Move<Step>;
      const mark = inherited | (this.#marks[moveIndex] as number);
      if (isLast && move.isFault && mark === 0) continue;
      this.#load(index);
      if (!move.take(state) || (isLast && system.isSettled(state))) continue;
      if (!this.#found.add(state, index)) continue;
      this.#noteMove(moveIndex | mark);
      const harm = isLast ? system.harmOf(state) : null;
      if (harm !== null) this.#harmful.push({ kind: "harm", harm, path: this.#pathToNewest() });
    }
  }

  #load(index: number): void {
    const { words } = this.#found;
    const state = this.#state;
    const from = index * state.length;
    for (let part = 0; part < state.length; part++) state[part] = words[from + part] as number;
  }

  #noteMove(marked: number): void {
    const index = this.#found.size - 1;
    if (index === this.#lastMoves.length) {
      const longer = new Uint8Array(2 * index);
      longer.set(this.#lastMoves);
      this.#lastMoves = longer;
    }
    this.#lastMoves[index] = marked;
  }

  #pathToNewest(): Move<Step>[] {
    const path: Move<Step>[] = [];
    for (let index = this.#found.size - 1; index > 0; index = this.#found.parent(index)) {
      path.push(this.#moves[(this.#lastMoves[index] as number) & ~HAS_REQUIRED] as Move<Step>);
    }
    return path.reverse();
  }
}

function isEmpty(level: Level | undefined): boolean {
  return level === undefined || level.from === level.to;
}
