/** The values of a YAML or Terraform file, with their line numbers. */
import {
  Composer,
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  Parser,
} from "yaml";
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { MalformedYaml, yamlTrouble } from "../../../src/scenario/validation/yaml-errors.ts";
import { plainTrees } from "./plain-yaml.ts";
import type { Entry } from "./properties.ts";

/** A scalar has `text`, a list has `items` and a map has `fields`. Null has none of them. */
export interface Tree {
  /** The line on which a text of several lines starts, if it was written elsewhere than on `line`. */
  readonly textLine?: number;
  /** For a map's value, the line of its key. */
  readonly line: number;
  readonly text?: string;
  /** How a scalar is written, if it has no quotes and starts like a number. */
  readonly numeral?: string;
  readonly items?: readonly Tree[];
  readonly fields?: ReadonlyMap<string, Tree>;
  /** True for a map that may have more fields than are known. */
  readonly isOpen?: boolean;
  /** Compose's tags, for a value that removes or replaces the one that it would be merged with. */
  readonly tag?: "!reset" | "!override";
}

/** A value, named by its full dotted path. */
export interface Leaf extends Entry {
  /** The last part of the path. */
  readonly key: string;
}

export function at(tree: Tree | undefined, ...path: readonly string[]): Tree | undefined {
  return path.reduce((inner, key) => inner?.fields?.get(key), tree);
}

export function fieldsOf(tree: Tree | undefined): [string, Tree][] {
  return [...(tree?.fields ?? [])];
}

/** Returns a list's items. Any other value counts as a list of one. */
export function itemsOf(tree: Tree | undefined): readonly Tree[] {
  return tree?.items ?? (tree?.text !== undefined || tree?.fields !== undefined ? [tree] : []);
}

/** Returns a value in properties form, with lists comma-separated. Undefined for a map or null. */
export function textAt(tree: Tree | undefined, ...path: readonly string[]): string | undefined {
  const { text, items } = at(tree, ...path) ?? {};
  if (items === undefined || items.some((one) => one.text === undefined)) return text;
  return items.map((one) => one.text).join(",");
}

export function leavesOf(tree: Tree | undefined, prefix = ""): Leaf[] {
  if (tree?.items !== undefined) return tree.items.flatMap((one) => leavesOf(one, prefix));
  return fieldsOf(tree).flatMap(([key, inner]) => {
    const [name, value] = [prefix + key, textAt(inner)];
    return value === undefined
      ? leavesOf(inner, `${name}.`)
      : { name, key, value, line: inner.line };
  });
}

/** Returns a copy with other line numbers, for a tree that came from another file. */
export function withLines(tree: Tree, lineOf: (line: number) => number): Tree {
  const { line, items, fields } = tree;
  const moved = (one: Tree): Tree => withLines(one, lineOf);
  return {
    ...tree,
    line: lineOf(line),
    ...(items && { items: items.map(moved) }),
    ...(fields && { fields: new Map([...fields].map(([key, one]) => [key, moved(one)])) }),
  };
}

/** Merges maps key by key, as Helm does. Any other value replaces the earlier one. */
export function merged(layers: readonly Tree[]): Tree {
  const over = (base: Tree | undefined, next: Tree): Tree => {
    if (base?.fields === undefined || next.fields === undefined) return next;
    const own = fieldsOf(next).map(([key, one]) => [key, over(at(base, key), one)] as const);
    return { ...base, fields: new Map([...base.fields, ...own]) };
  };
  const [first = { line: 1 }, ...others] = layers.filter(({ fields }) => fields !== undefined);
  return others.reduce(over, first);
}

/** Limits the expansion of aliases, which can be exponential or circular. */
const VALUES_MAX = 500_000;
const DEPTH_MAX = 200;

/**
 * Parses each document, and expands aliases and merge keys. The last of two equal keys wins, as it
 * does in Helm. Throws ScenarioError.
 */
export function yamlTrees(text: string, file: string): Tree[] {
  return plainTrees(text) ?? parsedTrees(text, file);
}

/** Like `yamlTrees`, but always uses the full parser. */
export function parsedTrees(text: string, file: string): Tree[] {
  const lineCounter = new LineCounter();
  const lineOf = (node: unknown) =>
    lineCounter.linePos((node as { range?: readonly number[] } | null)?.range?.[0] ?? 0).line;
  let values = 0;
  const targets = new Map<unknown, unknown>();
  const treeOf = (node: unknown, line: number, document: Document, depth: number): Tree => {
    const fail = (message: string) =>
      new MalformedYaml(file, line, "", `malformed YAML: ${message}`);
    if (++values > VALUES_MAX || depth > DEPTH_MAX) throw fail("excessive alias count or nesting");
    const inner = (one: unknown, own: number): Tree => {
      const tree = treeOf(one, own, document, depth + 1);
      const tag = isNode(one) ? one.tag : undefined;
      return tag === "!reset" || tag === "!override" ? { ...tree, tag } : tree;
    };
    if (isAlias(node)) {
      if (!targets.has(node)) targets.set(node, node.resolve(document));
      if (targets.get(node) === undefined) throw fail(`unresolved alias ${node.source}`);
      return inner(targets.get(node), line);
    }
    if (isSeq(node)) return { line, items: node.items.map((one) => inner(one, lineOf(one))) };
    if (isMap(node)) {
      const pairs = node.items.flatMap(({ key, value }) =>
        isScalar(key) ? [[String(key.value), inner(value, lineOf(key))] as const] : [],
      );
      // Earlier merged maps take precedence over later ones.
      const bases = pairs.flatMap(([key, value]) => (key === "<<" ? itemsOf(value) : [])).reverse();
      const wrong = bases.find(({ fields }) => fields === undefined);
      if (wrong !== undefined) {
        throw new ScenarioError(
          file,
          wrong.line,
          "<<",
          "expected a map to merge, such as *defaults",
        );
      }
      const own = pairs.filter(([key]) => key !== "<<");
      return { line, fields: new Map([...bases.flatMap(fieldsOf), ...own]) };
    }
    if (!isScalar(node) || node.value === null) return { line };
    // The version 4.0 must not become 4, and a long integer must not be rounded.
    const { source = "", value } = node;
    const isRounded = /^-?\d+$/.test(source) && !Number.isSafeInteger(value);
    const text = isRounded || /^\d+\.\d+$/.test(source) ? source : `${value}`;
    const isNumeral = node.type === "PLAIN" && node.tag === undefined && /^[-+.\d]/.test(source);
    return isNumeral ? { line, text, numeral: source } : { line, text };
  };
  // Each document is dropped as soon as it is a tree. Keeping thousands would slow the garbage collector.
  const tokens = new Parser(lineCounter.addNewLine).parse(text);
  return Array.from(new Composer({ uniqueKeys: false }).compose(tokens), (document) => {
    const [error] = document.errors;
    if (error === undefined)
      return treeOf(document.contents, lineOf(document.contents), document, 0);
    const { line } = lineCounter.linePos(error.pos[0]);
    const hint = "this is a Helm template. Use the output of helm template instead";
    if (/^\s*\{\{/m.test(text)) throw new ScenarioError(file, line, "", hint);
    throw new MalformedYaml(file, line, "", yamlTrouble(text, line, error.message));
  });
}
