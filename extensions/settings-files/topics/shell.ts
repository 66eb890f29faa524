/** Follows the variables and `for` loops of a shell script, as far as they are constant. */

import type { Entry } from "../text/properties.ts";
import { ShellScript, withoutLauncher } from "./shell-syntax.ts";

export interface ShellVariable extends Entry {
  readonly isExported?: boolean;
}

const ASSIGNMENT =
  /(?:^|[\s;'"])(export +)?([A-Za-z_]\w*)=(\([^)]*\)|"[^"\n]*"|'[^'\n]*'|[^\s;"']*)/g;
const REFERENCE = /\$\{(\w+)(?:\[[@*]\])?(?::?-([^}$]*))?\}|\$(\w+)|\$\(([A-Z_]\w*)\)/g;
const LOOP = /\bfor +(\w+) +in +([^;\n]*)[;\s]+do\b((?:(?!\bdo\b)[\s\S])*?)\bdone\b/g;

/** Removes `sh -c` and comments, and joins continued lines. */
export function plainScript(script: string): string {
  // A here-document has comments too, although not for the shell.
  const text = withoutLauncher(script).replace(/^[ \t]*#.*$/gm, "");
  return new ShellScript(text).withoutComments().replace(/\\[ \t]*\n|\\ /g, " ");
}

/** Returns the environment, followed by the variables that the script assigns. */
export function variablesIn(script: Entry, environment: readonly Entry[]): ShellVariable[] {
  const variables: ShellVariable[] = [...environment];
  const assigned = new Set<string>();
  const plain = plainScript(script.value);
  const parsed = new ShellScript(plain);
  for (const { 1: exported, 2: name = "", 3: text = "", index } of plain.matchAll(ASSIGNMENT)) {
    const value = expanded(text.replace(/^\(|\)$|["']/g, "").replace(/\s+/g, " "), variables);
    // A variable that is assigned twice or under a condition depends on the script's control flow.
    const known = assigned.has(name) || parsed.isConditional(index + 1) ? `$${name}` : value;
    variables.push({ name, value: known, line: script.line, isExported: exported !== undefined });
    assigned.add(name);
  }
  return variables;
}

/** Replaces the references to known variables, including Kubernetes's `$(NAME)`. */
export function expanded(script: string, variables: readonly Entry[]): string {
  return script.replace(REFERENCE, (whole, braced, fallback, bare, ofKubernetes) => {
    const name = braced ?? bare ?? ofKubernetes;
    return variables.findLast((one) => one.name === name)?.value ?? fallback ?? whole;
  });
}

/** Repeats the body of each innermost loop over constant words. */
export function unrolled(script: string): string {
  return script.replace(LOOP, (whole, name: string, list: string, body: string) => {
    if (/[$`*{]/.test(list)) return whole;
    const words = list.replace(/["']/g, "").trim().split(/\s+/);
    const bodies = words.map((value) => expanded(body, [{ name, value, line: 0 }]));
    return `{ ${bodies.join("\n")}\n}`;
  });
}
