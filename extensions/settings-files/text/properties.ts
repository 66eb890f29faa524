/** Parses Java `.properties` and container `.env` files into names, values and line numbers. */

export interface Entry {
  readonly name: string;
  readonly value: string;
  /** Starts at 1. */
  readonly line: number;
  /** True if the value still refers to a variable that is not set. */
  readonly isUnset?: boolean;
  /**
   * What `java.util.Properties` reads instead, if that differs. It has a name only if the name differs, and is
   * null if the line starts no entry there.
   */
  readonly inJava?: (Omit<JavaEntry, "name" | "line"> & { readonly name?: string }) | null;
}

export interface JavaEntry extends Pick<Entry, "name" | "value" | "line"> {
  /** True if it has a `\u` without four hexadecimal digits, for which Java rejects the whole file. */
  readonly isMalformed: boolean;
}

/** Patterns that differ in what they take for whitespace. */
interface Grammar {
  readonly indent: RegExp;
  /** A name ends at the first "=", ":" or whitespace that is not escaped. */
  readonly entry: RegExp;
}

function grammarOf(blank: string, prefix = ""): Grammar {
  const name = String.raw`[^\\=:${blank}]*(?:\\.[^\\=:${blank}]*)*`;
  return {
    indent: new RegExp(`^[${blank}]+`),
    entry: new RegExp(`^${prefix}(${name})[${blank}]*[=:]?[${blank}]*(.*)$`, "s"),
  };
}

const JAVA = grammarOf(String.raw` \t\f`);
/** This also skips Unicode's other spaces, and a shell's `export`. */
const FORGIVING = grammarOf(String.raw`\s`, String.raw`(?:export\s+(?=[A-Za-z_]\w*=))?`);

/**
 * Reads what the author probably meant, which also suits `.env` and INI files. It drops the quotes around a
 * value, for example, and then has Java's reading in `inJava`.
 */
export function readProperties(text: string, firstLine = 1): Entry[] {
  const ofJava = new Map(loadAsJava(text, firstLine).map((entry) => [entry.line, entry]));
  return trimmedEntries(text, firstLine).map(({ name, value, line }) => {
    const entry = { name: unescaped(name), value: unquoted(name, value), line };
    const java = ofJava.get(line);
    if (java === undefined) return { ...entry, inJava: null };
    const inJava = { value: java.value, isMalformed: java.isMalformed };
    if (java.name !== entry.name) return { ...entry, inJava: { ...inJava, name: java.name } };
    const isSame = trimmedByKafka(java.value) === trimmedByKafka(entry.value);
    return isSame && !java.isMalformed ? entry : { ...entry, inJava };
  });
}

/** Like `readProperties`, but quotes are a part of the value, as they are for Kafka. */
export function readJavaProperties(text: string): Entry[] {
  return trimmedEntries(text, 1).map(decoded);
}

/** Reads exactly what `java.util.Properties.load` reads from these characters. */
export function loadAsJava(text: string, firstLine = 1): JavaEntry[] {
  return rawEntries(text, firstLine, JAVA).map((entry) => ({
    ...decoded(entry),
    isMalformed: [entry.name, entry.value].some((part) => part.match(ESCAPE)?.includes("\\u")),
  }));
}

/** Kafka applies Java's `trim` to every value, which keeps a no-break space. */
export function trimmedByKafka(value: string): string {
  return value.replace(/^[\0- ]+|(?<![\0- ])[\0- ]+$/g, "");
}

function decoded({ name, value, line }: Entry): Entry {
  return { name: unescaped(name), value: unescaped(value), line };
}

function trimmedEntries(text: string, firstLine: number): Entry[] {
  return rawEntries(text, firstLine, FORGIVING).map((entry) => ({
    ...entry,
    value: entry.value.replace(/(?<![\\\s])\s+$/, ""),
  }));
}

/** Skips blank lines and comments (`#`, `!`). A trailing backslash continues a line, but not a comment. */
function rawEntries(text: string, firstLine: number, { indent, entry }: Grammar): Entry[] {
  const entries: Entry[] = [];
  let [whole, line] = ["", firstLine];
  // The blank line ends an entry that the last line would continue.
  for (const [i, indented] of [...text.split(/\r\n?|\n/), ""].entries()) {
    const row = indented.replace(indent, "");
    if (whole === "" && /^([#!]|$)/.test(row)) continue;
    if (whole === "") line = firstLine + i;
    const continues = row.endsWith("\\") && /(?<!\\)(\\\\)*\\$/.test(row);
    whole += continues ? row.slice(0, -1) : row;
    if (continues) continue;
    const [, name = "", value = ""] = entry.exec(whole) ?? [];
    entries.push({ name, value, line });
    whole = "";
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

const ESCAPE = /\\(u[0-9a-fA-F]{4}|.)/gs;
const ESCAPES: { readonly [letter: string]: string } = { t: "\t", n: "\n", r: "\r", f: "\f" };

function unescaped(value: string): string {
  return value.replace(ESCAPE, (_, code: string) =>
    code.length > 1
      ? String.fromCharCode(Number.parseInt(code.slice(1), 16))
      : (ESCAPES[code] ?? code),
  );
}
