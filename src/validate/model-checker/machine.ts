/**
 * Exhaustive breadth-first search of any state machine. It is for protocols whose states do not fit
 * the packed format of state.ts, and is about ten times slower.
 */
import type { Exploration } from "./explore.ts";

export interface Machine<State> {
  readonly initial: State;
  /** Returns the same key for equivalent states. */
  readonly keyOf: (state: State) => string;
  /** Enumerates a state's transitions. States are immutable. */
  readonly steps: (state: State, take: (description: string, next: State) => void) => void;
}

/** Stops at the first state that violates `property`. Without one, visits all states. */
export function exploreMachine<State>(
  { initial, keyOf, steps }: Machine<State>,
  property: (state: State) => boolean = () => true,
): Exploration {
  const found = new Set([keyOf(initial)]);
  const states: State[] = [initial];
  const parents = [-1];
  const description = [""];
  const levels: number[] = [];
  let transitions = 0;
  let violated = property(initial) ? -1 : 0;
  let index = 0;
  const take = (step: string, next: State): void => {
    transitions++;
    const key = keyOf(next);
    if (violated >= 0 || found.has(key)) return;
    found.add(key);
    states.push(next);
    parents.push(index);
    description.push(step);
    if (!property(next)) violated = states.length - 1;
  };
  while (index < states.length && violated < 0) {
    const levelEnd = states.length;
    levels.push(levelEnd - index);
    for (; index < levelEnd && violated < 0; index++) steps(states[index] as State, take);
  }
  const trace: string[] = [];
  for (let i = violated; i > 0; i = parents[i] as number) trace.unshift(description[i] as string);
  return {
    states: states.length,
    levels,
    transitions,
    violation: violated < 0 ? null : trace,
  };
}
