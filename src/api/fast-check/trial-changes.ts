/** Compares generated trials, so that shrinking does not repeat itself. */

import { parseDuration } from "../../sim/index.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";

const functionIds = new WeakMap<object, number>();
let functionCount = 0;

/** Equal keys mean equal values. A user's function equals only itself. */
export function keyOf(value: unknown): string {
  return JSON.stringify(value, (_, part: unknown) => {
    if (typeof part === "bigint") return String(part);
    if (typeof part !== "function") return part;
    if (!functionIds.has(part)) functionIds.set(part, functionCount++);
    return `function ${functionIds.get(part)}`;
  });
}

/** The new value of each field that differs, by its path. It is undefined for what was removed. */
export type Change = ReadonlyMap<string, unknown>;

export function changeBetween(before: GeneratedTrial, after: GeneratedTrial): Change {
  const change = new Map<string, unknown>();
  compare("", before, after, change);
  return change;
}

/** True if `change` does all that `other` does, and shortens each time at least as much. */
export function goesAsFar(change: Change, other: Change): boolean {
  return [...other].every(([path, value]) => {
    if (!change.has(path)) return false;
    const [own, others] = [change.get(path), value].map((time) => parseDuration(String(time)));
    return own == null || others == null ? change.get(path) === value : own <= others;
  });
}

function compare(path: string, before: unknown, after: unknown, change: Map<string, unknown>) {
  if (before === after) return;
  if (Array.isArray(before) && Array.isArray(after) && after.length < before.length) {
    for (const name of removedEntries(before, after)) change.set(`${path} ${name}`, undefined);
  } else if (isRecord(before) && isRecord(after)) {
    for (const name of new Set([...Object.keys(before), ...Object.keys(after)]))
      compare(`${path}.${name}`, before[name], after[name], change);
  } else {
    change.set(path, isRecord(after) ? keyOf(after) : after);
  }
}

/** The names leave out `at`, so that an entry keeps its name when the plan moves. */
function removedEntries(before: readonly unknown[], after: readonly unknown[]): string[] {
  const nameOf = (entry: unknown): string => keyOf(isRecord(entry) ? { ...entry, at: 0 } : entry);
  const names = before.map(nameOf);
  for (const entry of after) {
    const index = names.indexOf(nameOf(entry));
    if (index >= 0) names.splice(index, 1);
  }
  return names;
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}
