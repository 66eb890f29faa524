/** Parses Java `.properties` and container `.env` files into names, values and line numbers. */

export interface Entry {
  readonly name: string;
  readonly value: string;
  /** Starts at 1. */
  readonly line: number;
  /** True if the value still refers to a variable that is not set. */
  readonly isUnset?: boolean;
}

/** Skips blank lines and comments (`#`, `!`). A trailing backslash continues a line. */
export function readProperties(text: string, firstLine = 1): Entry[] {
  return rawEntries(text, firstLine).map((entry) => ({
    ...entry,
    value: unquoted(entry.name, entry.value),
  }));
}

/** Like `readProperties`, but quotes are a part of the value, as they are for Kafka. */
export function readJavaProperties(text: string): Entry[] {
  return rawEntries(text, 1).map((entry) => ({ ...entry, value: unescaped(entry.value) }));
}

function rawEntries(text: string, firstLine: number): Entry[] {
  const entries: Entry[] = [];
  const lines = text.split(/\r\n?|\n/);
  for (let i = 0; i < lines.length; i++) {
    const line = firstLine + i;
    let whole = (lines[i] as string).trimStart();
    // A comment ends with its line, even after a backslash.
    if (whole === "" || /^[#!]/.test(whole)) continue;
    while (/(^|[^\\])(\\\\)*\\$/.test(whole) && i + 1 < lines.length) {
      whole = whole.slice(0, -1) + (lines[++i] as string).trimStart();
    }
    // Allow a shell-style `export` prefix.
    whole = whole.replace(/^export\s+(?=[A-Za-z_]\w*=)/, "");
    // A name ends at the first "=", ":" or whitespace.
    const [, name = "", value = ""] = /^([^=:\s]+)\s*[=:\s]?\s*(.*)$/.exec(whole) ?? [];
    entries.push({ name, value: value.replace(/(?<![\\\s])\s+$/, ""), line });
  }
  return entries;
}

/** A `.env` value may be followed by a comment. In Java properties, `#` is part of the value. */
function unquoted(name: string, value: string): string {
  const isVariable = /^[A-Z][A-Z0-9_]*$/.test(name);
  const [, quote, inner] = /^(["'])(.*?)\1(\s+#.*)?$/.exec(value) ?? [];
  if (quote !== undefined) return inner as string;
  return isVariable ? value.replace(/(^|\s+)#.*$/, "") : unescaped(value);
}

const ESCAPES: { readonly [letter: string]: string } = { t: "\t", n: "\n", r: "\r", f: "\f" };

function unescaped(value: string): string {
  return value.replace(/\\(u[0-9a-fA-F]{4}|.)/g, (_, code: string) =>
    code.length > 1
      ? String.fromCharCode(Number.parseInt(code.slice(1), 16))
      : (ESCAPES[code] ?? code),
  );
}
