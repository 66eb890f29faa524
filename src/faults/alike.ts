/**
 * Lets a generator that asks for a particular fault use any kind that acts the same way.
 *
 * A trigger or a race is written with examples, such as `kill`. The user may allow other kinds only. Two
 * kinds act alike if they declare the same effects, and take the same duration and fields.
 */
import { getOrCreate } from "../util/maps.ts";
import type { Kind } from "./kinds/kind.ts";
import { type FaultKind, KINDS } from "./plan.ts";

const signatures = new Map<Kind, string>();

function signatureOf(kind: Kind): string {
  return getOrCreate(signatures, kind, () => {
    const { effects, duration } = kind;
    const fields = kind.fields.map(({ name, type, fallback }) => [name, type, fallback]);
    const byDefault = duration.rule === "default" ? duration.duration : null;
    return JSON.stringify([effects, duration.rule, byDefault, fields], comparable);
  });
}

/** Sorts keys, and keeps of an amount only that it is declared. */
function comparable(_key: string, value: unknown): unknown {
  if (typeof value === "function") return true;
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

export function actsLike(kind: FaultKind, ...examples: readonly FaultKind[]): boolean {
  return examples.some((example) => signatureOf(KINDS[example]) === signatureOf(KINDS[kind]));
}

/** Replaces each example with the allowed kinds that act like it. */
export function kindsLike(
  examples: readonly FaultKind[],
  allowed: Iterable<FaultKind>,
): FaultKind[] {
  const distinct = [...new Set(allowed)];
  return examples.flatMap((example) => distinct.filter((kind) => actsLike(kind, example)));
}
