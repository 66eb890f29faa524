/** What `--json` prints: one object on one line, with renamed fields by their former name, too. */
import { withFormerNames } from "../util/former-names.ts";

export function jsonLine(value: unknown): string {
  return `${JSON.stringify(value, byEitherName)}\n`;
}

function byEitherName(_: string, value: unknown): unknown {
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  return isObject ? withFormerNames(value) : value;
}
