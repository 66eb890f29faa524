/** Compares a shrunk trial with the original, field by field, so that no pass has to report its changes. */

import { toWritten } from "../../faults/schema.ts";
import { type Fields, isFields } from "../../scenario/fields.ts";
import { formatPath } from "../../scenario/scenario-error.ts";
import { getOrCreate } from "../../util/maps.ts";
import type { Case } from "./case.ts";

/** A value that shrinking changed, removed or added. */
export interface ShrinkDifference {
  /** `["seed"]`, or a place in the original scenario, such as `["topics", 0, "partitions"]`. */
  readonly path: readonly (string | number)[];
  /** The original value. It is absent if shrinking added the field or entry. */
  readonly before?: unknown;
  /** The new value. It is absent if shrinking removed the field or entry. */
  readonly after?: unknown;
}

type Path = ShrinkDifference["path"];
type Compared = Pick<Case, "scenario" | "seed">;

export function differencesBetween(original: Compared, shrunk: Compared): ShrinkDifference[] {
  return compare(fieldsOf(original), fieldsOf(shrunk), []);
}

function fieldsOf({ scenario, seed }: Compared): Fields {
  const { name: _name, description: _description, ...fields } = scenario;
  return { seed, ...fields, faults: scenario.faults.map(toWritten) };
}

function compare(before: unknown, after: unknown, path: Path): ShrinkDifference[] {
  if (isFields(before) && isFields(after))
    return Object.keys({ ...before, ...after }).flatMap((key) =>
      compare(before[key], after[key], [...path, key]),
    );
  if (JSON.stringify(before) === JSON.stringify(after)) return [];
  // A list inside an entry is one value, because a producer can list thousands of records.
  if (isEntries(before) && isEntries(after) && path.every((key) => typeof key === "string"))
    return compareEntries(before, after, path);
  return [{ path, ...(before !== undefined && { before }), ...(after !== undefined && { after }) }];
}

function isEntries(value: unknown): value is readonly Fields[] {
  return Array.isArray(value) && value.every(isFields);
}

/** Entries move up when others are removed, so the most similar ones are compared with each other. */
function compareEntries(
  before: readonly Fields[],
  after: readonly Fields[],
  path: Path,
): ShrinkDifference[] {
  const kindOf = (entry: Fields): unknown => entry["name"] ?? Object.keys(entry)[0];
  const pairs = before.flatMap((old, from) =>
    after.flatMap((entry, to) =>
      kindOf(old) === kindOf(entry)
        ? { from, to, found: compare(old, entry, [...path, from]) }
        : [],
    ),
  );
  const changed = new Map<number, ShrinkDifference[]>();
  const added = new Set(after.keys());
  for (const { from, to, found } of pairs.sort((a, b) => a.found.length - b.found.length))
    if (!changed.has(from) && added.delete(to)) changed.set(from, found);
  return [
    ...before.flatMap((old, i) => changed.get(i) ?? { path: [...path, i], before: old }),
    ...[...added].map((to, i) => ({ path: [...path, before.length + i], after: after[to] })),
  ];
}

/** One line for each part of the scenario, such as `topics[0]: partitions 3 -> 1`. */
export function formatDifferences(differences: readonly ShrinkDifference[]): string[] {
  const lines = new Map<string, string[]>();
  for (const { path, before, after } of differences) {
    const owner = formatPath(path.slice(0, -1));
    const key = path.at(-1);
    const add = (start: string, text: string): number =>
      getOrCreate(lines, start, () => []).push(text);
    if (typeof key === "string")
      add(owner && `${owner}: `, `${key} ${formatValue(before)} -> ${formatValue(after)}`);
    else if (after === undefined)
      add(`${owner}: removed `, String((before as Fields)["name"] ?? `[${key}]`));
    else add(`${owner}: added `, formatValue(after));
  }
  return [...lines].map(([start, texts]) => start + texts.join(", "));
}

function formatValue(value: unknown): string {
  if (isEntries(value) && value.length > 0) return `a list of ${value.length}`;
  if (Array.isArray(value)) return `[${value.map(formatValue).join(", ")}]`;
  if (!isFields(value)) return value === undefined ? "unset" : String(value);
  return `{${Object.entries(value)
    .map(([key, part]) => `${key}: ${formatValue(part)}`)
    .join(", ")}}`;
}
