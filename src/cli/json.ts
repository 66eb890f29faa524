/** Formats `--json` output as one line. Renamed fields also appear under their released names. */
import { withFormerNames } from "../util/former-names.ts";

export function jsonLine(value: unknown): string {
  return `${JSON.stringify(value, byEitherName)}\n`;
}

function byEitherName(_: string, value: unknown): unknown {
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  return isObject ? withFormerNames(value) : value;
}
