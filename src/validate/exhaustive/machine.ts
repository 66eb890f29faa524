/**
 * A state machine that remembers its reactions.
 *
 * A searched system consists of a few parts, such as a controller and three replicas, that exchange
 * messages. The system has millions of states, but each part has only thousands. So every state of a part
 * and every message gets a number, and the rules run only once for each pair of them.
 */

/** A value that has been given a number. Equal values are the same object. */
export interface Numbered<Value> {
  readonly id: number;
  readonly value: Value;
}

export interface Reaction<Output> {
  /** The number of the part's next state. */
  readonly next: number;
  readonly output: Output;
}

export interface Rules<State, Input, Output> {
  /** Copies all that `react` may change. */
  copy(state: State): State;
  /** Changes the state in place. Returns null if the input cannot happen in that state. */
  react(state: State, input: Input): Output | null;
}

/** Gives numbers to plain data. Equal objects must have their fields in the same order. */
export class Numbering<Value> {
  readonly #byKey = new Map<string, Numbered<Value>>();
  readonly #values: Value[] = [];

  get size(): number {
    return this.#values.length;
  }

  /** The value must not be changed afterward. */
  of(value: Value): Numbered<Value> {
    const key = keyOf(value);
    let known = this.#byKey.get(key);
    if (known === undefined) {
      known = { id: this.#values.push(value) - 1, value };
      this.#byKey.set(key, known);
    }
    return known;
  }

  at(id: number): Value {
    return this.#values[id] as Value;
  }
}

export class Machine<State, Input, Output> {
  readonly states = new Numbering<State>();
  readonly #inputs = new Numbering<Input>();
  readonly #rules: Rules<State, Input, Output>;
  /** By the number of the state, and then of the input. */
  readonly #reactions: Map<number, Reaction<Output> | null>[] = [];
  /** The number of reactions that are remembered. */
  size = 0;

  constructor(rules: Rules<State, Input, Output>) {
    this.#rules = rules;
  }

  input(value: Input): Numbered<Input> {
    return this.#inputs.of(value);
  }

  /** Returns null if the input cannot happen in that state. */
  react(state: number, input: Numbered<Input>): Reaction<Output> | null {
    const known = this.#reactions[state]?.get(input.id);
    return known === undefined ? this.#compute(state, input) : known;
  }

  #compute(state: number, input: Numbered<Input>): Reaction<Output> | null {
    const changed = this.#rules.copy(this.states.at(state));
    const output = this.#rules.react(changed, input.value);
    const reaction = output === null ? null : { next: this.states.of(changed).id, output };
    while (this.#reactions.length <= state) this.#reactions.push(new Map());
    this.#reactions[state]?.set(input.id, reaction);
    this.size++;
    return reaction;
  }
}

/** The characters of a key. Small integers come after these, and all other values after those. */
const Code = { Null: 0, False: 1, True: 2, Open: 3, Close: 4, MinusOne: 5, Other: 160 } as const;

const codes: number[] = [];
const otherCodes = new Map<unknown, number>();

/** Equal values have equal keys, with one character for each field. */
function keyOf(value: unknown): string {
  codes.length = 0;
  encode(value);
  return String.fromCharCode.apply(null, codes);
}

function encode(value: unknown): void {
  if (typeof value === "number" && value >= -1 && value < Code.Other - Code.MinusOne - 1) {
    codes.push(Code.MinusOne + 1 + value);
  } else if (typeof value === "boolean") {
    codes.push(value ? Code.True : Code.False);
  } else if (value === null) {
    codes.push(Code.Null);
  } else if (typeof value === "object") {
    codes.push(Code.Open);
    if (Array.isArray(value)) for (const item of value) encode(item);
    else for (const field in value) encode((value as Record<string, unknown>)[field]);
    codes.push(Code.Close);
  } else {
    if (!otherCodes.has(value)) otherCodes.set(value, Code.Other + otherCodes.size);
    codes.push(otherCodes.get(value) as number);
  }
}
