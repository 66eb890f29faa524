/** Reads Compose's environment files: a project's `.env`, and each `env_file`. */
import { interpolate, type Variables } from "../text/variables.ts";

/** `value` is not interpolated yet. A literal dollar sign is `$$` in it. A bare name has no value. */
export interface Assignment {
  readonly name: string;
  readonly value: string | undefined;
}

const ASSIGNMENT =
  /^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*(?:$|([=:])(?:[ \t]*'((?:\\[\s\S]|[^'\\])*)'|[ \t]*"((?:\\[\s\S]|[^"\\])*)"|(.*)))/gm;
const ESCAPES: Variables = { n: "\n", r: "\r", t: "\t", "\\": "\\", '"': '"', $: "$$" };

/** Escapes a text, so that interpolation leaves it as it is. */
export function literal(text: string): string {
  return text.split("$").join("$$");
}

/** Single-quoted values are literal. In the `raw` format, all values are, with their quotes. */
export function assignmentsIn(text: string, isRaw = false): (Assignment & { line: number })[] {
  const lines = text.replace(/^\uFEFF/, "").replace(/\r\n/g, "\n");
  let [offset, line] = [0, 1];
  const lineAt = (index: number): number => {
    for (; offset < index; offset++) if (lines[offset] === "\n") line++;
    return line;
  };
  if (isRaw) {
    const all = [...lines.matchAll(/^[ \t]*([\w.-]+)(?:=(.*)|$)/gm)];
    return all.map(({ 1: name = "", 2: value, index }) => ({
      name,
      value: value && literal(value),
      line: lineAt(index),
    }));
  }
  return [...lines.matchAll(ASSIGNMENT)].map((match) => {
    const [, name = "", sign, single, double, plain = ""] = match;
    const line = lineAt(match.index);
    if (sign === undefined) return { name, line, value: undefined };
    if (single !== undefined) return { name, line, value: literal(single.replaceAll("\\'", "'")) };
    const unescaped = double?.replace(/\\(.)/g, (whole, code: string) => ESCAPES[code] ?? whole);
    return { name, line, value: unescaped ?? plain.replace(/\s#.*/, "").trim() };
  });
}

/** Returns the number of the first line that is neither a comment nor part of a value's assignment, or null. */
export function firstStrayLine(text: string): number | null {
  const rest = text
    .replace(/\r\n/g, "\n")
    .replace(ASSIGNMENT, (whole, _name, sign, _single, _double, plain = "") =>
      sign === undefined || /^\s*["']/.test(plain) ? whole : whole.replace(/.+/g, ""),
    );
  const index = rest.split("\n").findIndex((line) => !/^\s*(#|$)/.test(line));
  return index < 0 ? null : index + 1;
}

/** Adds the variables of a file to `outer`, which takes precedence. A value can refer to earlier ones. */
export function withEnvFile(text: string, outer: Variables): Variables {
  const own: { [name: string]: string } = {};
  for (const { name, value } of assignmentsIn(text)) {
    if (value !== undefined) own[name] = interpolate(value, { ...own, ...outer }, "compose").text;
  }
  return { ...own, ...outer };
}
