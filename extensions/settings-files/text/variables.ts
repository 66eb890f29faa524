/** Expands variables in setting values: Compose's `${MIN_ISR:-2}` and Spring's `${min.isr:2}`. */

export type Variables = { readonly [name: string]: string | undefined };

/** The expanded text. `unset` lists the variables that had no value and expanded to nothing. */
export interface Interpolated {
  readonly text: string;
  readonly unset: readonly string[];
}

/** Matches Spring's innermost reference, so that defaults can contain other variables. */
const INNERMOST = /\$\{\s*([A-Za-z_][\w.-]*)\s*(?:(:)([^${}]*))?\}/;

/** `$$`, `$NAME`, or a reference in braces up to its default. */
const REFERENCE = /\$(?:\$|([A-Za-z_]\w*)|\{\s*([A-Za-z_][\w.-]*?)\s*(:?[-?+]|:|(?=\})))/;
const NESTING_MAX = 100;

/** Private-use characters stand in for the syntax characters of a value, which is not expanded again. */
const SYNTAX = `\${}`;
const MASKS = "\uE000\uE001\uE002";

function translated(text: string, from: string, to: string): string {
  return [...text].map((one) => to[from.indexOf(one)] ?? one).join("");
}

/** Finds the brace that closes a default, which may contain braces itself. Returns -1 if there is none. */
function endOfDefault(text: string): number {
  let open = 1;
  for (const { 0: brace, index } of text.matchAll(/[{}]/g)) {
    open += brace === "{" ? 1 : -1;
    if (open === 0) return index;
  }
  return text.lastIndexOf("}");
}

/** The names of the config providers in Kafka's `${provider:path:key}`. `${NAME:-2}` is a variable. */
export function providersIn(text: string): string[] {
  return text.match(/(?<=\$\{)[^:{}]+(?=:(?![-?+])[^}]*\})/g) ?? [];
}

/** `$$` is a literal dollar sign. `${ACKS:-1}` defaults to 1 in Compose, but to -1 in Spring. */
export function interpolate(
  text: string,
  variables: Variables,
  syntax: "compose" | "spring",
): Interpolated {
  if (!text.includes("$")) return { text, unset: [] };
  const unset: string[] = [];
  const valueNamed = (name: string) =>
    variables[name] ?? variables[name.toUpperCase().replace(/[.-]/g, "_")];
  const replaced = (name: string, form = "", word = () => ""): string => {
    const value = valueNamed(name);
    if (syntax === "spring" && form.startsWith(":")) return value ?? word();
    const isThere = value !== undefined && (value !== "" || !form.startsWith(":"));
    if (form.endsWith("+")) return isThere ? word() : "";
    if (isThere) return value;
    if (form === "" || form.endsWith("?")) unset.push(name);
    return form.endsWith("?") ? "" : word();
  };
  // Compose expands a default only if it is used.
  const expanded = (part: string, depth: number): string => {
    let [done, rest] = ["", part];
    for (let found = REFERENCE.exec(rest); found !== null; found = REFERENCE.exec(rest)) {
      const [start, bare, name, form] = found;
      const after = rest.slice(found.index + start.length);
      const end = name === undefined ? -1 : endOfDefault(after);
      if (name !== undefined && (end < 0 || depth > NESTING_MAX)) break;
      done += rest.slice(0, found.index);
      if (name === undefined) done += bare === undefined ? "$" : replaced(bare);
      else done += replaced(name, form, () => expanded(after.slice(0, end), depth + 1));
      rest = after.slice(end + 1);
    }
    return done + rest;
  };
  if (syntax === "compose") return { text: expanded(text, 0), unset };
  const parts = text.split("$$").map((part) => {
    let now = part;
    for (let found = INNERMOST.exec(now); found !== null; found = INNERMOST.exec(now)) {
      const [whole, name = "", form, word = ""] = found;
      const value = translated(
        replaced(name, form, () => word),
        SYNTAX,
        MASKS,
      );
      now = now.slice(0, found.index) + value + now.slice(found.index + whole.length);
    }
    return now.replace(/\$([A-Za-z_]\w*)/g, (_, name: string) => replaced(name));
  });
  return { text: translated(parts.join("$"), MASKS, SYNTAX), unset };
}
