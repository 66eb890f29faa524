/**
 * Explains YAML errors: aliases that cannot be expanded, and hard-to-see characters, which often come
 * from pasting out of chats and wikis.
 */
import type { Document } from "yaml";
import { ScenarioError } from "../scenario-error.ts";

const INVISIBLE: readonly (readonly [RegExp, string])[] = [
  [/\u00a0/, "found a no-break space instead of a space (pasted from a web page or chat?)"],
  [/\u200b|\u200c|\u200d|\u2060|\ufeff/, "found an invisible character (pasted from a web page?)"],
  [/[\u201c\u201d\u2018\u2019]/, `found a curly quote instead of " or '`],
  [/^\s*(```|~~~)/, "remove the Markdown code fence"],
  [/^ *\t/, "this line is indented with a tab, but YAML requires spaces"],
];

/** Thrown for a file that is not valid YAML. */
export class MalformedYaml extends ScenarioError {}

/** `line` is where the parser failed. The cause may be on another line. */
export function yamlTrouble(text: string, line: number, message: string): string {
  const lines = text.split(/\r?\n/);
  const near = [line, line - 1, ...lines.keys()].filter((one) => one >= 1 && one <= lines.length);
  for (const at of new Set(near)) {
    const cause = INVISIBLE.find(([pattern]) => pattern.test(lines[at - 1] as string));
    if (cause === undefined) continue;
    return `malformed YAML: ${at === line ? "" : `line ${at}: `}${cause[1]}`;
  }
  return `malformed YAML: ${message}`;
}

/** Converts a document to plain values. Throws ScenarioError if its aliases cannot be expanded. */
export function plainValue(document: Document.Parsed, file: string): unknown {
  try {
    return document.toJS();
  } catch (error) {
    // The parser rejects excessive alias expansion and aliases without an anchor.
    if (!(error instanceof ReferenceError)) throw error;
    throw new MalformedYaml(file, null, "", `malformed YAML: ${error.message}`);
  }
}
