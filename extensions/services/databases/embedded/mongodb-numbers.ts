/**
 * Remembers which fields hold 64-bit integers and which hold doubles. Documents are stored with plain
 * JavaScript numbers, but a Java client needs each number back in the type that it wrote.
 */
import { type Document, mongoEngines, plain, type Value } from "./mongodb-documents.ts";
import { Unsupported } from "./mongodb-gaps.ts";

type NumberType = "Int32" | "Long" | "Double";

/** A field is identified by the last name in its path, ignoring array positions and operators. */
function fieldOf(parent: string, key: string): string {
  return key.split(".").findLast((name) => !/^(\d+$|\$)/.test(name)) ?? parent;
}

export class NumberTypes {
  /** By collection and field. */
  readonly #types = new Map<string, Set<NumberType>>();

  /** Records the types in what a command writes. `command` must still have its BSON number types. */
  learn(collection: string, command: Document): void {
    const updates = Array.isArray(command["updates"]) ? (command["updates"] as Document[]) : [];
    for (const written of [command["documents"], command["update"], ...updates.map(({ u }) => u)]) {
      this.#learn(collection, "", written, false);
    }
  }

  #learn(collection: string, field: string, value: Value, isArithmetic: boolean): void {
    if (typeof value !== "object" || value === null) return;
    const { _bsontype: type } = value as { readonly _bsontype?: string };
    if (type === undefined) {
      for (const [key, part] of Object.entries(value)) {
        if (/^\$(unset|pop|pull|slice|sort|position)/.test(key)) continue;
        this.#learn(
          collection,
          fieldOf(field, key),
          part,
          isArithmetic || /^\$(inc|mul)$/.test(key),
        );
      }
    } else if (type === "Long" || type === "Double" || (type === "Int32" && !isArithmetic)) {
      const key = `${collection} ${field}`;
      this.#types.set(key, (this.#types.get(key) ?? new Set<NumberType>()).add(type));
    }
  }

  /** Returns the reply with the types restored in its documents. Throws Unsupported if they are unknown. */
  restore(collection: string, command: Document, reply: Document): Document {
    for (const [, path = ""] of JSON.stringify(command["pipeline"] ?? []).matchAll(
      /"\$([\w.]+)"(?!:)/g,
    )) {
      if (this.#typeOf(collection, fieldOf("", path)) === "Int32") continue;
      throw new Unsupported(`does not know the type of a number that is computed from ${path}`);
    }
    const restored = { ...reply };
    for (const name of ["cursor", "value", "values"]) {
      if (name in reply)
        restored[name] = this.#restore(collection, String(command["key"]), reply[name]);
    }
    return restored;
  }

  #typeOf(collection: string, field: string): NumberType {
    const [type = "Int32", other] = this.#types.get(`${collection} ${field}`) ?? [];
    if (other !== undefined)
      throw new Unsupported(`cannot keep numbers of several types in the field ${field}`);
    return type;
  }

  #restore(collection: string, field: string, value: Value): Value {
    if (typeof value === "number") {
      const { Long, Double } = mongoEngines().bson;
      const type = this.#typeOf(collection, field);
      return type === "Int32"
        ? value
        : plain(type === "Long" ? Long.fromNumber(value) : new Double(value));
    }
    if (Array.isArray(value)) return value.map((part) => this.#restore(collection, field, part));
    if (
      typeof value !== "object" ||
      value === null ||
      value instanceof Date ||
      value instanceof RegExp
    ) {
      return value;
    }
    return Object.fromEntries(
      Object.entries(value).map(([key, part]) => [key, this.#restore(collection, key, part)]),
    );
  }
}
