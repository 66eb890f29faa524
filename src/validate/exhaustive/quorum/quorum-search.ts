/** Visits every state of a small quorum up to a number of faults, by the number of steps. */
import { isQuorumFault, type QuorumStep } from "../../../scenario/steps/quorum-steps.ts";
import { StateSet } from "../../model-checker/state-set.ts";
import { keyOfLedger, type QuorumHarm } from "./ledger.ts";
import type { QuorumState, SmallQuorum } from "./small-quorum.ts";

/** A search reports these as it goes. `done` is an estimate, from 0 to 1. */
export type QuorumEvent =
  | { readonly kind: "progress"; readonly done: number }
  | { readonly kind: "conflict"; readonly harm: QuorumHarm; path(): QuorumStep[] }
  | { readonly kind: "known-bug"; readonly name: string; path(): QuorumStep[] };

/** A search reports its progress after expanding this many states. */
const SLICE = 2048;

/** The words of a packed state. One for each server follows. */
const FAULTS = 0;
const SHARED = 1;
const LEDGER = 2;
const SERVERS = 3;

/** Gives one number to all values that have the same key. */
class Parts<Value> {
  readonly values: Value[] = [];
  readonly #ids = new Map<string, number>();
  readonly #keyOf: (value: Value) => string;

  constructor(keyOf: (value: Value) => string) {
    this.#keyOf = keyOf;
  }

  /** `former` is the number that this part had before a step. */
  idOf(value: Value, former: number): number {
    if (this.values[former] === value) return former;
    const key = this.#keyOf(value);
    let id = this.#ids.get(key);
    if (id === undefined) {
      id = this.values.push(value) - 1;
      this.#ids.set(key, id);
    }
    return id;
  }
}

export class QuorumSearch {
  readonly #quorum: SmallQuorum;
  readonly #faults: number;
  readonly #lastSteps: readonly QuorumStep[];
  readonly #found: StateSet;
  readonly #servers: Parts<unknown>;
  readonly #shared: Parts<unknown>;
  readonly #ledgers = new Parts(keyOfLedger);
  readonly #width: number;

  constructor(quorum: SmallQuorum, faults: number) {
    this.#quorum = quorum;
    this.#faults = faults;
    this.#lastSteps = quorum.steps.filter(
      (step) => !isQuorumFault(step) && !quorum.preparations.includes(step.kind),
    );
    this.#servers = new Parts((server) => quorum.keyOfServer(server));
    this.#shared = new Parts((shared) => quorum.keyOfShared(shared));
    this.#width = SERVERS + quorum.initial.servers.length;
    this.#found = new StateSet(this.#width);
  }

  get states(): number {
    return this.#found.size;
  }

  /** A path ends at its first conflict. Only paths with all of the faults are reported. */
  *run(): Generator<QuorumEvent, void, void> {
    const found = this.#found;
    const quorum = this.#quorum;
    const words = new Uint32Array(this.#width);
    const nextWords = new Uint32Array(this.#width);
    found.add(this.#pack(quorum.initial, 0, words, nextWords), -1);
    let done = 0;
    for (let index = 0; index < found.size; index++) {
      const state = this.#unpack(index, words);
      const spent = words[FAULTS] as number;
      const isLast = spent === this.#faults;
      const path = (): QuorumStep[] => this.#pathTo(index);
      if (state.ledger.conflict !== null) {
        if (isLast) yield { kind: "conflict", harm: state.ledger.conflict.harm, path };
        continue;
      }
      const bug = isLast ? quorum.knownBugIn(state) : null;
      if (bug !== null) yield { kind: "known-bug", name: bug.name, path };
      for (const step of isLast ? this.#lastSteps : quorum.steps) {
        const next = quorum.take(state, step);
        if (next === null) continue;
        found.add(this.#pack(next, spent + Number(isQuorumFault(step)), words, nextWords), index);
      }
      if (index % SLICE !== SLICE - 1) continue;
      // Each number of steps adds a smaller share of states than the one before.
      done = Math.max(done, (index / found.size) ** 8);
      yield { kind: "progress", done };
    }
  }

  #pack(state: QuorumState, faults: number, former: Uint32Array, words: Uint32Array): Uint32Array {
    words[FAULTS] = faults;
    words[SHARED] = this.#shared.idOf(state.shared, former[SHARED] as number);
    words[LEDGER] = this.#ledgers.idOf(state.ledger, former[LEDGER] as number);
    for (let word = SERVERS; word < this.#width; word++)
      words[word] = this.#servers.idOf(state.servers[word - SERVERS], former[word] as number);
    if (this.#quorum.isSymmetric) words.subarray(SERVERS).sort();
    return words;
  }

  #unpack(index: number, words: Uint32Array): QuorumState {
    const all = this.#found.words;
    const servers: unknown[] = [];
    for (let word = 0; word < this.#width; word++) {
      words[word] = all[index * this.#width + word] as number;
      if (word >= SERVERS) servers.push(this.#servers.values[words[word] as number]);
    }
    const ledger = this.#ledgers.values[words[LEDGER] as number] as QuorumState["ledger"];
    return { servers, shared: this.#shared.values[words[SHARED] as number], ledger };
  }

  /** The stored states may have their servers in another order, so this takes the steps again. */
  #pathTo(last: number): QuorumStep[] {
    const indexes: number[] = [];
    for (let index = last; index > 0; index = this.#found.parent(index)) indexes.unshift(index);
    const wanted = new Uint32Array(this.#width);
    const words = new Uint32Array(this.#width);
    let state = this.#quorum.initial;
    let spent = 0;
    return indexes.map((index) => {
      this.#unpack(index, wanted);
      for (const step of this.#quorum.steps) {
        const next = this.#quorum.take(state, step);
        const faults = spent + Number(isQuorumFault(step));
        if (next === null) continue;
        if (this.#pack(next, faults, wanted, words).some((word, at) => word !== wanted[at]))
          continue;
        state = next;
        spent = faults;
        return step;
      }
      throw new Error("no step leads to a state that the search has found");
    });
  }
}
