/** Texts of a scenario with places that are filled anew for each message. */
import type { RandomStream } from "../../../sim/index.ts";

export interface Filling {
  readonly random: RandomStream;
  /** Of the message, from 1. */
  readonly number: number;
  /** Of a request that is answered: its body, if that is JSON. */
  readonly request?: unknown;
}

const PLACE = /\{\{\s*([a-z]+)((?:\s+|\.)[^}]*?)?\s*\}\}/g;

/** Data become JSON first, so that numbers and texts stay what they are. */
export function textOfTemplate(template: unknown): string {
  if (template === undefined) return "";
  return typeof template === "string" ? template : JSON.stringify(template);
}

/** An unknown place stays as it stands. */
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

/** No other message has it, in no trial. */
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
