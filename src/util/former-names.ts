/** Backward compatibility for renamed fields. Inputs may use either name, and outputs include both. */
const FORMER_NAMES = { description: "says", observed: "saw" } as const;

/** Maps the names of fields to those that they had in earlier releases. */
type FormerNames = typeof FORMER_NAMES;

/** Adds the names that the fields of `T` had in earlier releases. */
export type WithFormerNames<T> = T & {
  readonly [K in keyof T & keyof FormerNames as FormerNames[K]]: T[K];
};

const PAIRS = Object.entries(FORMER_NAMES);

const isWord = (value: unknown) => typeof value === "string" || value === null;

/** Returns the value with each renamed field also present under its old name. */
export function withFormerNames<T extends object>(value: T): WithFormerNames<T> {
  const fields = value as { readonly [name: string]: unknown };
  const missing = PAIRS.filter(([name, former]) => isWord(fields[name]) && !(former in fields));
  if (missing.length === 0) return value as WithFormerNames<T>;
  const former = missing.map(([name, before]) => [before, fields[name]]);
  return { ...value, ...Object.fromEntries(former) } as WithFormerNames<T>;
}

/**
 * Returns the value with old field names replaced by the current ones. Non-objects are returned
 * unchanged.
 */
export function inPresentNames<T>(value: T): T {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const renamed = PAIRS.filter(([, former]) => former in value);
  if (renamed.length === 0) return value;
  const fields = { ...value } as { [name: string]: unknown };
  for (const [name, former] of renamed) {
    fields[name] ??= fields[former];
    delete fields[former];
  }
  return fields as T;
}
