/** The stored form of a trial's result, and the comparison of two sets of them. */
import { createHash } from "node:crypto";

export type Result = Readonly<Record<string, unknown>>;
export type Values = Readonly<Record<string, string>>;

export interface Entry {
  /** The subject, a slash, and the name of the trial. */
  readonly trial: string;
  /** The versions of the host's tools that the result depends on. */
  readonly host?: Values;
  readonly fingerprint?: string;
  /** The digest of the whole result. It is absent if the trial produced none. */
  readonly digest?: string;
  /** A short digest of each field, used only to name the fields that differ. */
  readonly fields?: Values;
  readonly error?: string;
}

export interface Comparison {
  readonly lines: readonly string[];
  /** 1 if a trial differs, or else 2 if a trial could not be compared. */
  readonly exitCode: 0 | 1 | 2;
}

/** Keeps the values that plain JSON would drop or reject. */
function serializable(_key: string, value: unknown): unknown {
  if (value instanceof Map || value instanceof Set) return [...value];
  if (typeof value === "number" && !Number.isFinite(value)) return String(value);
  return typeof value === "bigint" ? String(value) : value;
}

function digestOf(value: unknown, length: number): string {
  const text = JSON.stringify(value, serializable);
  return createHash("sha256").update(text).digest("hex").slice(0, length);
}

/** Digests a result. The order of its top-level fields does not matter. */
export function entryOf(trial: string, result: Result): Entry {
  const names = Object.keys(result).filter((name) => result[name] !== undefined);
  const fields = names.sort().map((name) => [name, result[name]] as const);
  return {
    trial,
    fingerprint: String(result["fingerprint"]),
    digest: digestOf(fields, 16),
    fields: Object.fromEntries(fields.map(([name, value]) => [name, digestOf(value, 4)])),
  };
}

export function differingKeys(before: Values = {}, after: Values = {}): string[] {
  return Object.keys({ ...before, ...after }).filter((key) => before[key] !== after[key]);
}

function describeDifference(stored: Entry | undefined, current: Entry | undefined): string | null {
  if (stored === undefined) return "no entry is stored";
  if (current === undefined) return "an entry is stored, but the trial no longer exists";
  if (current.digest === undefined) return `the trial has no result: ${current.error}`;
  if (stored.digest === current.digest && stored.fingerprint === current.fingerprint) return null;
  const fields = differingKeys(stored.fields, current.fields).join(", ") || "the whole result";
  return stored.fingerprint === current.fingerprint
    ? fields
    : `${fields} (fingerprint ${stored.fingerprint}, now ${current.fingerprint})`;
}

function describeHosts({ host: stored = {} }: Entry, { host: current = {} }: Entry): string {
  return differingKeys(stored, current)
    .map((tool) => `recorded with ${tool} "${stored[tool]}", but this host has "${current[tool]}"`)
    .join("; ");
}

export function compare(stored: readonly Entry[], current: readonly Entry[]): Comparison {
  const trials = new Set([...stored, ...current].map((entry) => entry.trial));
  const different: string[] = [];
  const notCompared: string[] = [];
  for (const trial of trials) {
    const before = stored.find((entry) => entry.trial === trial);
    const after = current.find((entry) => entry.trial === trial);
    const hosts = before && after ? describeHosts(before, after) : "";
    const difference = describeDifference(before, after);
    if (hosts !== "") notCompared.push(`${trial} could not be compared: ${hosts}`);
    else if (difference !== null) different.push(`${trial} differs: ${difference}`);
  }
  const unchanged = trials.size - different.length - notCompared.length;
  const summary = `${unchanged} unchanged, ${different.length} different, ${notCompared.length} not compared`;
  const lines = [...different, ...notCompared, summary];
  if (different.length > 0) return { lines, exitCode: 1 };
  return { lines, exitCode: notCompared.length > 0 ? 2 : 0 };
}
