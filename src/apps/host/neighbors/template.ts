/** Templates in a scenario, whose placeholders are filled for each message. */
import type { RandomStream } from "../../../sim/index.ts";

export interface Filling {
  readonly random: RandomStream;
  /** The message number, starting at 1. */
  readonly number: number;
  /** For a response, the body of its request if that is JSON. */
  readonly request?: unknown;
}

const PLACE = /\{\{\s*([a-z]+)((?:\s+|\.)[^}]*?)?\s*\}\}/g;

/** Serializes structured data as JSON before placeholders are filled, so that types are preserved. */
export function textOfTemplate(template: unknown): string {
  if (template === undefined) return "";
  return typeof template === "string" ? template : JSON.stringify(template);
}

/** Unknown placeholders are left unchanged. */
export function filled(template: string, { random, number, request }: Filling): string {
  let id: string | null = null;
  let uuid: string | null = null;
  return template.replace(PLACE, (whole, name: string, rest = "") => {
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
      case "number":
        return String(number);
      case "any":
        return random.pick((rest as string).trim().split(/\s+/));
      case "body":
        return String(partOf(request, (rest as string).slice(1).split(".")) ?? "");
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

function partOf(value: unknown, names: readonly string[]): unknown {
  let part = value;
  for (const name of names) {
    if (typeof part !== "object" || part === null) return undefined;
    part = (part as { readonly [name: string]: unknown })[name];
  }
  return part;
}
