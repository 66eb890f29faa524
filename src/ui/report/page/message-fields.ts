/** Formats the fields of a message for its card. */
import { withoutPadding } from "../record-text.ts";

function onOneLine(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(onOneLine).join(", ")}]`;
  if (typeof value !== "object" || value === null) return value === "" ? '""' : String(value);
  const fields = Object.entries(value).map(([name, inner]) => `${name}: ${onOneLine(inner)}`);
  return `{${fields.join(", ")}}`;
}

/** Formats a value like YAML, with short values on one line. */
export function fieldLines(value: unknown, indent: string): string[] {
  if (typeof value !== "object" || value === null) return [`${indent}${String(value)}`];
  const lines: string[] = [];
  for (const [name, inner] of Object.entries(value)) {
    const label = Array.isArray(value) ? "-" : `${name}:`;
    const short = JSON.stringify(inner) ?? "";
    if (typeof inner !== "object" || inner === null) {
      lines.push(
        `${indent}${label} ${typeof inner === "string" && inner !== "" ? withoutPadding(inner) : short}`,
      );
    } else if (short.length <= 64) {
      lines.push(`${indent}${label} ${onOneLine(inner)}`);
    } else {
      lines.push(`${indent}${label}`, ...fieldLines(inner, `${indent}  `));
    }
  }
  return lines;
}
