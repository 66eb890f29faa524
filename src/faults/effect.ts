/** The result of injecting a fault. */

/** Reverts a fault. It is called once. */
export type Undo = () => void;

/** How to revert a fault, and a note if it had nothing to act on. */
export interface Effect {
  readonly undo: Undo;
  readonly note: string | null;
  /** For a fault that lies in wait: returns why it has not acted so far, or null if it has. */
  readonly whyIdle?: () => string | null;
}

/** The result of a fault that worked as intended. */
export function effect(undo: Undo = () => {}): Effect {
  return { undo, note: null };
}
