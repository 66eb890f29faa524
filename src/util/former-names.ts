/**
 * Fields that had another name in earlier releases. Programs and files that use it go on working:
 * what is read may have either name, and what is handed out has both.
 */
const FORMER_NAMES = { description: "says", observed: "saw" } as const;

type FormerNames = typeof FORMER_NAMES;

export type WithFormerNames<T> = T & {
  readonly [K in keyof T & keyof FormerNames as FormerNames[K]]: T[K];
};

const PAIRS = Object.entries(FORMER_NAMES);

const isWord = (value: unknown) => typeof value === "string" || value === null;

/** The same fields, and those that were renamed by their former name, too. */
export function withFormerNames<T extends object>(value: T): WithFormerNames<T> {
  const fields = value as { readonly [name: string]: unknown };
  const missing = PAIRS.filter(([name, former]) => isWord(fields[name]) && !(former in fields));
  if (missing.length === 0) return value as WithFormerNames<T>;
  const former = missing.map(([name, before]) => [before, fields[name]]);
  return { ...value, ...Object.fromEntries(former) } as WithFormerNames<T>;
}

/** What somebody has written, with the names of today; what is no object stays what it is. */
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
