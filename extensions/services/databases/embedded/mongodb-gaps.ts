/** Detects requests that the embedded MongoDB would answer differently from the real one. */
import type { Document, Value } from "./mongodb-documents.ts";

/** The real server would behave differently. The message continues the sentence "The embedded engine ...". */
export class Unsupported extends Error {}

const OPTIONS =
  "collation validator capped timeseries viewOn clusteredIndex let min tailable".split(" ");
const OPERATORS =
  /^\$(out|merge|type|isNumber|convert|toString|toLong|toDecimal|where|jsonSchema)$/;
/** The encoding of numbers that do not fit into a JavaScript number. */
const WIDE_NUMBER = /^.bson:\{"\$number(Decimal|Long)"/s;

/** Throws Unsupported. */
export function checkRequest(command: Document): void {
  const parts = ["updates", "deletes", "indexes"].flatMap(
    (name) => (command[name] ?? []) as Document[],
  );
  for (const part of [command, ...parts]) {
    const option = OPTIONS.find((name) => part[name] !== undefined && part[name] !== false);
    if (option !== undefined) throw new Unsupported(`ignores the option ${option}`);
  }
  checkValue(command);
}

function checkValue(value: Value): void {
  if (typeof value === "string" && WIDE_NUMBER.test(value)) {
    throw new Unsupported("cannot compute with Decimal128, or with integers above 2^53");
  }
  if (typeof value !== "object" || value === null) return;
  for (const [name, part] of Object.entries(value)) {
    if (OPERATORS.test(name)) throw new Unsupported(`does not implement ${name}`);
    checkValue(part);
  }
}
