/**
 * Exhaustive breadth-first search of the states of anything that says which steps it can take. For protocols
 * whose states are too varied for the packed ones of state.ts; a tenth as fast.
 */
import type { Exploration } from "./explore.ts";

export interface Machine<State> {
  readonly initial: State;
  /** Equal for states between which nothing makes a difference. */
  readonly keyOf: (state: State) => string;
  /** Takes each step once. States are not changed, but made anew. */
  readonly steps: (state: State, take: (words: string, next: State) => void) => void;
}

/** Stops at the first state in which `property` does not hold; without one all states are visited. */
export function exploreMachine<State>(
  { initial, keyOf, steps }: Machine<State>,
  property: (state: State) => boolean = () => true,
): Exploration {
  const found = new Set([keyOf(initial)]);
  const states: State[] = [initial];
  const parents = [-1];
  const words = [""];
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
    words.push(step);
    if (!property(next)) violated = states.length - 1;
  };
  while (index < states.length && violated < 0) {
    const levelEnd = states.length;
    levels.push(levelEnd - index);
    for (; index < levelEnd && violated < 0; index++) steps(states[index] as State, take);
  }
  const trace: string[] = [];
  for (let i = violated; i > 0; i = parents[i] as number) trace.unshift(words[i] as string);
  return {
    states: states.length,
    levels,
    transitions,
    violation: violated < 0 ? null : trace,
  };
}
