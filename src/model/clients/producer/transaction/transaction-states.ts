/** The states of a transactional producer and their valid transitions [TXN-60, TXN-65]. */
export type ProducerState =
  | "Uninitialized"
  | "Initializing"
  | "Ready"
  | "InTransaction"
  | "Committing"
  | "Aborting"
  /** The transaction can only be aborted. */
  | "AbortableError"
  /** The producer can only be closed. */
  | "FatalError";

const PREDECESSORS: { readonly [S in ProducerState]: readonly ProducerState[] } = {
  Uninitialized: ["Ready", "AbortableError"],
  Initializing: ["Uninitialized", "Committing", "Aborting"],
  Ready: ["Initializing", "Committing", "Aborting"],
  InTransaction: ["Ready"],
  Committing: ["InTransaction"],
  Aborting: ["InTransaction", "AbortableError"],
  AbortableError: ["InTransaction", "Committing", "AbortableError", "Initializing"],
  FatalError: [
    "Uninitialized",
    "Initializing",
    "Ready",
    "InTransaction",
    "Committing",
    "Aborting",
    "AbortableError",
    "FatalError",
  ],
};

export function mayFollow(from: ProducerState, to: ProducerState): boolean {
  return PREDECESSORS[to].includes(from);
}
