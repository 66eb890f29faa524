/** Deep-freezes messages in checked mode, to prove that nodes share no mutable objects. */

/** Recursively freezes and returns `value`. Objects that are already frozen are skipped. */
export function deepFreeze<T>(value: T): T {
  if (typeof value === "object" && value !== null && !Object.isFrozen(value)) {
    Object.freeze(value);
    for (const part of Object.values(value)) deepFreeze(part);
  }
  return value;
}
