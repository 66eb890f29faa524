/**
 * Parses a scenario's YAML into a plain value that remembers the line of every field.
 *
 * The caller reads the file. Values are left as written; `scenario.ts` makes the random choices and
 * validates them.
 */
import { isMap, isNode, isScalar, isSeq, LineCounter, type Node, parseDocument } from "yaml";
import { ScenarioError } from "./scenario-error.ts";
import { MalformedYaml, plainValue, yamlTrouble } from "./validation/yaml-errors.ts";

/** A parsed but not yet validated scenario, as returned by `parseScenarioFile`. */
export interface ScenarioFile {
  /** The file name, for error messages. */
  readonly file: string;
  /** True for a scenario that comes with kafka-trial. Settings files override its values. */
  readonly isShipped?: boolean | undefined;
  /** True if a property has generated it. The property then checks its own faults, actions and settings. */
  readonly isGenerated?: boolean | undefined;
  /** The file's contents, before validation. */
  readonly value: { readonly [key: string]: unknown };
  /** Returns the line of the value at `path`, or of its nearest existing parent. */
  lineOf(path: readonly PropertyKey[]): number | null;
}

/**
 * Parses a scenario's YAML without validating its fields. Pass the result to `resolveScenario`.
 *
 * @param text The contents of the scenario file.
 * @param file The name to use in error messages. The file is not read.
 * @returns The parsed value and the line number of each field.
 * @throws ScenarioError if the YAML is malformed or its top level is not a map.
 */
export function parseScenarioFile(text: string, file: string): ScenarioFile {
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false });
  const error = document.errors[0];
  if (error !== undefined) {
    const { line } = lines.linePos(error.pos[0]);
    throw new MalformedYaml(file, line, "", yamlTrouble(text, line, error.message));
  }
  const value = plainValue(document, file);
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    throw new ScenarioError(
      file,
      1,
      "",
      "expected a map of fields (topics, producers, faults, ...)",
    );
  }
  return {
    file,
    value: value as { readonly [key: string]: unknown },
    lineOf(path) {
      let node: Node | null = document.contents;
      let line: number | null = null;
      for (const part of [...path, null]) {
        if (node === null || !isNode(node)) break;
        if (node.range) line = lines.linePos(node.range[0]).line;
        if (part === null) break;
        const next = childOf(node, part);
        if (next.keyOffset !== null) line = lines.linePos(next.keyOffset).line;
        node = next.node;
      }
      return line;
    },
  };
}

function childOf(node: Node, part: PropertyKey): { node: Node | null; keyOffset: number | null } {
  if (isMap(node)) {
    for (const pair of node.items) {
      const { key, value } = pair;
      if (isScalar(key) && String(key.value) === String(part)) {
        return {
          node: isNode(value) ? value : null,
          keyOffset: key.range ? key.range[0] : null,
        };
      }
    }
  } else if (isSeq(node)) {
    const item = node.items[Number(part)];
    return { node: isNode(item) ? item : null, keyOffset: null };
  }
  return { node: null, keyOffset: null };
}
