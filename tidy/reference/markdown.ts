/** The building blocks of the generated pages. */
import { namesOf, unnamedCodes } from "./clause-names.ts";

export interface Page {
  readonly text: string;
  /** The entries that have no description. */
  readonly undescribed: readonly string[];
}

export const NOTICE =
  "<!-- Generated from the definitions by REWRITE=1 npx --no -- vitest run tidy/reference.test.ts -->";

/** Joins blocks such as headings, paragraphs and tables, and leaves out the empty ones. */
export function pageText(title: string, blocks: readonly string[]): string {
  const text = [`# ${title}`, NOTICE, ...blocks].filter((block) => block !== "").join("\n\n");
  // Examples and doc comments may cite a clause by its code alone.
  const codes = unnamedCodes(text).map(
    (one) => `${one} is the [clause](checks.md#clauses) of the claim "${namesOf(one).at(-1)}".`,
  );
  return codes.length === 0
    ? `${text}\n`
    : `${text}\n\n## Codes on this page\n\n${bullets(codes)}\n`;
}

/** The anchor that GitHub generates for a heading. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\w\- ]/g, "")
    .replaceAll(" ", "-");
}

export function code(text: string | number | boolean): string {
  return String(text).includes("`") ? `\`\` ${text} \`\`` : `\`${text}\``;
}

export function link(name: string, page = ""): string {
  return `[${code(name)}](${page}#${anchorOf(name)})`;
}

export function fenced(language: string, text: string): string {
  return text === "" ? "" : `\`\`\`${language}\n${text}\n\`\`\``;
}

export function bullets(items: readonly string[]): string {
  return items
    .filter((item) => item !== "")
    .map((item) => `- ${item}`)
    .join("\n");
}

/** A bullet's text, or nothing if there is no value. */
export function labeled(label: string, value: string): string {
  return value === "" ? "" : `**${label}:** ${value}`;
}

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return "";
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
  return [line(head), `|${"---|".repeat(head.length)}`, ...rows.map(line)].join("\n");
}

/** Adds a period and a capital, unless the first word is a name such as `fsync` or `min.insync.replicas`. */
export function sentence(text: string): string {
  if (text === "") return "";
  const isWord = /^[a-z]+(-[a-z]+)?[ ,:;']/.test(`${text} `) && !text.startsWith("fsync");
  const start = isWord ? text.charAt(0).toUpperCase() + text.slice(1) : text;
  return /[.?!]$/.test(start) ? start : `${start}.`;
}

/** Joins words as in "a, b or c". */
export function series(words: readonly string[], conjunction: "and" | "or"): string {
  const last = words.at(-1) ?? "";
  return words.length < 2 ? last : `${words.slice(0, -1).join(", ")} ${conjunction} ${last}`;
}

/** Removes citations such as `[REP-41]` and `[C-9]`, which are meant for readers of the source. */
export function withoutCitations(text: string): string {
  return text.replace(/,? ?\[[A-Z]+-\d+[^\]]*\]/g, "");
}

export function grouped(value: number): string {
  return Math.abs(value) < 10_000 ? String(value) : value.toLocaleString("en-US");
}
