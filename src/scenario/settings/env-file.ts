/** Reads Compose's environment files: a project's `.env`, and each `env_file`. */
import { interpolate, type Variables } from "./variables.ts";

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
export function assignmentsIn(text: string, isRaw = false): Assignment[] {
  const lines = text.replace(/^\uFEFF/, "").replace(/\r\n/g, "\n");
  if (isRaw) {
    const all = [...lines.matchAll(/^[ \t]*([\w.-]+)(?:=(.*)|$)/gm)];
    return all.map(([, name = "", value]) => ({ name, value: value && literal(value) }));
  }
  return [...lines.matchAll(ASSIGNMENT)].map(([, name = "", sign, single, double, plain = ""]) => {
    if (sign === undefined) return { name, value: undefined };
    if (single !== undefined) return { name, value: literal(single.replaceAll("\\'", "'")) };
    const unescaped = double?.replace(/\\(.)/g, (whole, code: string) => ESCAPES[code] ?? whole);
    return { name, value: unescaped ?? plain.replace(/\s#.*/, "").trim() };
  });
}

/** Adds the variables of a file to `outer`, which takes precedence. A value can refer to earlier ones. */
export function withEnvFile(text: string, outer: Variables): Variables {
  const own: { [name: string]: string } = {};
  for (const { name, value } of assignmentsIn(text)) {
    if (value !== undefined) own[name] = interpolate(value, { ...own, ...outer }, "compose").text;
  }
  return { ...own, ...outer };
}
