/** The result of injecting a fault. */

/** Reverts a fault. It is called once. */
export type Undo = () => void;

/** How to revert a fault, and a note if it had nothing to act on. */
export interface Effect {
  readonly undo: Undo;
  readonly note: string | null;
  /** For a fault that lies in wait: returns why it has not acted so far, or null if it has. */
  readonly whyIdle?: () => string | null;
  /** Returns how the fault fell short of its description, or null. Call it after the heal phase. */
  readonly shortfall?: () => Shortfall | null;
}

/** How a fault that was injected did less than its description says. */
export interface Shortfall {
  /**
   * `futile` cannot affect such a target, `missed` might have at another time, and `partial` did a
   * part of its work.
   */
  readonly degree: "futile" | "missed" | "partial";
  readonly reason: string;
  /** True if the fault began as it was written, and merely did no harm or was cut short. */
  readonly hasBegun?: boolean;
}

/** Adds a shortfall that applies if `why` returns a reason. It takes precedence over earlier ones. */
export function fallingShort(
  base: Effect,
  degree: Shortfall["degree"],
  why: () => string | null,
  { hasBegun = false }: Pick<Shortfall, "hasBegun"> = {},
): Effect {
  const shortfall = () => {
    const reason = why();
    return reason === null ? (base.shortfall?.() ?? null) : { degree, reason, hasBegun };
  };
  return { ...base, shortfall };
}

/** Marks a fault as futile if the field that sets its strength is 0. */
export function unlessZero(field: string, value: number, base: Effect): Effect {
  return fallingShort(base, "futile", () => (value === 0 ? `${field} is 0` : null), {
    hasBegun: true,
  });
}

/** The result of a fault that worked as intended. */
export function effect(undo: Undo = () => {}): Effect {
  return { undo, note: null };
}
