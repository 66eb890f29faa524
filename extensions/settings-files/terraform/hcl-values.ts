/** The values, operators and functions of Terraform's language. Numbers and booleans are kept as text. */
import { fieldsOf, itemsOf, type Tree } from "../text/tree.ts";

/** Stands for text that is only known when Terraform runs. It may be part of a longer string. */
export const COMPUTED = "\uFFFD";
export const UNKNOWN: Tree = { line: 0, text: COMPUTED };
/** An attribute that a map does not have. It counts as unknown, except in `try`. */
export const MISSING: Tree = { ...UNKNOWN };
/** Limits `count` and `range`. */
export const ITEMS_MAX = 1_000;

export const scalar = (value: string | number | boolean): Tree => ({ line: 0, text: `${value}` });
export const list = (items: readonly Tree[]): Tree => ({ line: 0, items });

/** Two computed keys may differ, so neither replaces the other. */
export function map(pairs: readonly (readonly [string, Tree])[]): Tree {
  const fields = new Map<string, Tree>();
  for (const [key, value] of pairs)
    fields.set(key.includes(COMPUTED) && fields.has(key) ? `${key}${fields.size}` : key, value);
  return { line: 0, fields };
}

/** Keeps a block's structure, and makes each of its values unknown. */
export function obscured(tree: Tree): Tree {
  const fields = fieldsOf(tree).map(([name, value]) => [name, obscured(value)] as const);
  return { ...(tree.fields ? map(fields) : UNKNOWN), line: tree.line };
}

export function isUnknown(tree: Tree | undefined): boolean {
  return tree?.text?.includes(COMPUTED) === true;
}

export function isNull({ text, items, fields }: Tree): boolean {
  return (text ?? items ?? fields) === undefined;
}

export function member(tree: Tree, key: Tree): Tree {
  if (isUnknown(tree) || isUnknown(key)) return UNKNOWN;
  const found = tree.fields?.get(key.text ?? "") ?? tree.items?.[Number(key.text)];
  return (
    found ??
    (tree.isOpen || fieldsOf(tree).some(([name]) => name.includes(COMPUTED)) ? UNKNOWN : MISSING)
  );
}

/** Returns the keys and values that a `for` expression visits. */
export function pairsOf(tree: Tree): (readonly [string, Tree])[] {
  return tree.items?.map((one, i) => [`${i}`, one] as const) ?? fieldsOf(tree);
}

const ARITHMETIC: { readonly [operator: string]: (a: number, b: number) => number | boolean } = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "%": (a, b) => a % b,
  "<": (a, b) => a < b,
  ">": (a, b) => a > b,
  "<=": (a, b) => a <= b,
  ">=": (a, b) => a >= b,
};

export function operate(operator: string, a: Tree, b: Tree): Tree {
  const decisive = { "&&": "false", "||": "true" }[operator];
  if (decisive !== undefined && [a.text, b.text].includes(decisive)) return scalar(decisive);
  if (isUnknown(a) || isUnknown(b)) return UNKNOWN;
  if (decisive !== undefined) return b;
  const arithmetic = ARITHMETIC[operator];
  if (arithmetic !== undefined) return numeric(arithmetic(Number(a.text), Number(b.text)));
  if ((a.items ?? a.fields) && (b.items ?? b.fields)) return UNKNOWN;
  return scalar((a.text === b.text && isNull(a) === isNull(b)) === (operator === "=="));
}

function numeric(value: number | boolean): Tree {
  return Number.isNaN(value) ? UNKNOWN : scalar(value);
}

const textOf = (tree: Tree | undefined) => tree?.text ?? COMPUTED;
const numbers = (trees: readonly Tree[]) => trees.map(({ text }) => Number(text));
const same = (value: Tree) => value;
const flat = (tree: Tree): Tree[] => tree.items?.flatMap(flat) ?? [tree];
const filled = (length: number, item: (i: number) => Tree) =>
  length >= 0 && length <= ITEMS_MAX ? list(Array.from({ length }, (_, i) => item(i))) : UNKNOWN;

type Call = (...values: Tree[]) => Tree;

/** Functions whose result is unknown if any argument is. */
const STRICT: { readonly [name: string]: Call } = {
  ceil: (a) => numeric(Math.ceil(Number(a.text))),
  chomp: (a) => scalar(textOf(a).trimEnd()),
  concat: (...lists) => list(lists.flatMap(itemsOf)),
  contains: (a, b) =>
    itemsOf(a).some(isUnknown) ? UNKNOWN : scalar(itemsOf(a).some(({ text }) => text === b.text)),
  element: (a, i) => itemsOf(a)[Number(i.text) % itemsOf(a).length] ?? UNKNOWN,
  flatten: (a) => (flat(a).includes(UNKNOWN) ? UNKNOWN : list(flat(a))),
  floor: (a) => numeric(Math.floor(Number(a.text))),
  join: (separator, a) => scalar(itemsOf(a).map(textOf).join(textOf(separator))),
  // The structure is more useful than its encoding.
  jsonencode: same,
  keys: (a) => list(fieldsOf(a).map(([key]) => scalar(key))),
  length: (a) => scalar(a.text?.length ?? pairsOf(a).length),
  lower: (a) => scalar(textOf(a).toLowerCase()),
  max: (...values) => numeric(Math.max(...numbers(values))),
  merge: (...maps) => map(maps.flatMap(fieldsOf)),
  min: (...values) => numeric(Math.min(...numbers(values))),
  range: (...values) => {
    const [from = 0, to = 0] = numbers(values.length > 1 ? values : [scalar(0), ...values]);
    return values.length > 2 ? UNKNOWN : filled(to - from, (i) => scalar(from + i));
  },
  replace: (a, old, by) =>
    /^\/.*\/$/.test(textOf(old)) ? UNKNOWN : scalar(textOf(a).split(textOf(old)).join(textOf(by))),
  split: (separator, a) => list(textOf(a).split(textOf(separator)).map(scalar)),
  tolist: same,
  tomap: same,
  tonumber: same,
  toset: same,
  tostring: same,
  trimspace: (a) => scalar(textOf(a).trim()),
  upper: (a) => scalar(textOf(a).toUpperCase()),
  values: (a) => list(fieldsOf(a).map(([, value]) => value)),
};

const LENIENT: { readonly [name: string]: Call } = {
  coalesce: (...values) => values.find((one) => !isNull(one) && one.text !== "") ?? UNKNOWN,
  format: (pattern, ...values) =>
    scalar(
      textOf(pattern).replace(/%[sdv]|(%\S)/g, (_, other) =>
        other ? COMPUTED : textOf(values.shift()),
      ),
    ),
  lookup: (a, key, fallback = UNKNOWN) => (member(a, key) === MISSING ? fallback : member(a, key)),
  // The length of the result is known even if its items are not.
  slice: (a, from, to) =>
    filled(Number(to.text) - Number(from.text), (i) => a.items?.[Number(from.text) + i] ?? UNKNOWN),
  try: (...values) => values.find((one) => one !== MISSING) ?? UNKNOWN,
};

/** Returns UNKNOWN for a function that is not implemented. */
export function call(name: string, values: readonly Tree[]): Tree {
  const functions = Object.hasOwn(LENIENT, name) ? LENIENT : values.some(isUnknown) ? {} : STRICT;
  const found = Object.hasOwn(functions, name) ? functions[name] : undefined;
  return found === undefined || values.length < found.length ? UNKNOWN : found(...values);
}
