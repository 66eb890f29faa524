/** Compares decoded messages and states field by field. */

import { isDeepStrictEqual } from "node:util";
import type { FieldDifference } from "../../../src/campaign/results/patch-difference.ts";

const MAX_ITEMS = 10;
const MAX_BYTES = 16;
const MAX_TEXT = 100;

/** Returns the innermost fields that differ. A list of numbers, such as an ISR, is one field. */
export function differingFields(
  unpatched: unknown,
  patched: unknown,
  path = "",
): FieldDifference[] {
  if (isDeepStrictEqual(unpatched, patched)) return [];
  if (unpatched instanceof Uint8Array && patched instanceof Uint8Array) {
    let at = 0;
    while (at < unpatched.length && unpatched[at] === patched[at]) at++;
    return [whole(unpatched.subarray(at), patched.subarray(at), `${path || "bytes"}[${at}]`)];
  }
  const [left, right] = [plain(unpatched), plain(patched)];
  if (!isObject(left) || !isObject(right)) return [whole(left, right, path)];
  if (Array.isArray(left) && Array.isArray(right)) {
    if (![...left, ...right].some(isObject)) return [whole(left, right, path)];
    if (left.length !== right.length) return [whole(left.length, right.length, `${path}.length`)];
    return left.flatMap((item, i) => differingFields(item, right[i], `${path}[${i}]`));
  }
  return Object.keys({ ...left, ...right }).flatMap((key) =>
    differingFields(left[key], right[key], path === "" ? key : `${path}.${key}`),
  );
}

function whole(unpatched: unknown, patched: unknown, path: string): FieldDifference {
  return { path, unpatched: abridged(unpatched), patched: abridged(patched) };
}

/** Returns a copy for JSON, in which long lists, strings and bytes end with `...`. */
export function abridged(original: unknown): unknown {
  const value = plain(original);
  if (value instanceof Uint8Array) {
    const digits = Buffer.from(value.subarray(0, MAX_BYTES)).toString("hex");
    return `0x${digits}${value.length > MAX_BYTES ? "..." : ""}`;
  }
  if (Array.isArray(value)) {
    return [
      ...value.slice(0, MAX_ITEMS).map(abridged),
      ...(value.length > MAX_ITEMS ? ["..."] : []),
    ];
  }
  if (isObject(value)) {
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, abridged(item)]));
  }
  if (typeof value === "string" && value.length > MAX_TEXT) return `${value.slice(0, MAX_TEXT)}...`;
  return value;
}

function plain(value: unknown): unknown {
  if (value instanceof Map || value instanceof Set) return [...value];
  if (typeof value === "bigint") return String(value);
  return value ?? null;
}

function isObject(value: unknown): value is { readonly [key: string]: unknown } {
  return typeof value === "object" && value !== null;
}
