/** Templates in a scenario, whose placeholders are filled for each message. */

import type { RandomStream } from "../sim/index.ts";

/** Matches a placeholder such as `{{id}}` or `{{body.amount}}`, and captures its name and the rest. */
export const PLACEHOLDER = /\{\{\s*([a-z]+)((?:\s+|\.)[^}]*?)?\s*\}\}/g;

export interface Filling {
  readonly random: RandomStream;
  /** The message number, starting at 1. */
  readonly number: number;
  /** For a response, the body of its request if that is JSON. */
  readonly request?: unknown;
}

const JSON_START = /^\s*(\[|\{\s*")/;
/** A JSON value that is nothing but a field of the request. */
const WHOLE_FIELD = /(?<!\\)"\{\{\s*body\.([^}\s]+)\s*\}\}"(?!\s*:)/g;

/** Serializes structured data as JSON before placeholders are filled, so that types are preserved. */
export function textOfTemplate(template: unknown): string {
  if (template === undefined) return "";
  return typeof template === "string" ? template : JSON.stringify(template);
}

/** In JSON, a field of the request is escaped, and keeps its type if it is a whole value. */
export function filled(template: string, { random, number, request }: Filling): string {
  let id: string | null = null;
  let uuid: string | null = null;
  let integer: number | null = null;
  const isJson = JSON_START.test(template);
  const typed = template.replace(WHOLE_FIELD, (whole, path: string) => {
    const value = partOf(request, path.split("."));
    return !isJson || value === undefined || typeof value === "string"
      ? whole
      : JSON.stringify(value);
  });
  return typed.replace(PLACEHOLDER, (whole, name: string, rest = "") => {
    switch (name) {
      case "id":
        id ??= identifier(random);
        return id;
      case "uuid":
        uuid ??= (identifier(random) + identifier(random)).replace(
          /(.{8})(.{4}).(.{3}).(.{3})/,
          "$1-$2-4$3-8$4-",
        );
        return uuid;
      case "integer":
        integer ??= 100_000_000 + random.below(900_000_000);
        return String(integer);
      case "number":
        return String(number);
      case "any":
        return random.pick((rest as string).trim().split(/\s+/));
      case "body": {
        const text = String(partOf(request, (rest as string).slice(1).split(".")) ?? "");
        return isJson ? JSON.stringify(text).slice(1, -1) : text;
      }
      default:
        return whole;
    }
  });
}

/** Generates a random ID that is unique in practice. */
function identifier(random: RandomStream): string {
  const digits = () => (random.bits() >>> 0).toString(16).padStart(8, "0");
  return digits() + digits();
}

export function partOf(value: unknown, names: readonly PropertyKey[]): unknown {
  let part = value;
  for (const name of names) {
    if (typeof part !== "object" || part === null) return undefined;
    part = (part as { readonly [name: PropertyKey]: unknown })[name];
  }
  return part;
}
