/** Evaluates a Terraform module's variables, locals and resources, as far as they are known before it runs. */

import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { type FileContents, type Neighbors, pathFrom, pathIn } from "../contents.ts";
import { fieldsOf, type Tree, withLines, yamlTrees } from "../text/tree.ts";
import {
  type Block,
  type Expression,
  type HclFile,
  parseHcl,
  parseTemplate,
  type Scope,
  within,
} from "./hcl.ts";
import {
  COMPUTED,
  call,
  ITEMS_MAX,
  isNull,
  isUnknown,
  list,
  map,
  obscured,
  pairsOf,
  scalar,
  UNKNOWN,
} from "./hcl-values.ts";
import { mergedBlocks } from "./override-files.ts";

/** One instance of a resource, or one call of a module whose source is not available. */
export interface Instance {
  /** The resource's type, or `module`. */
  readonly type: string;
  readonly label: string;
  /** Its attributes and nested blocks. The `id` and `arn` are unknown, but identify the resource. */
  readonly tree: Tree;
  /** The line in the user's file that leads to it, or 0 if it is in another file of the folder. */
  readonly line: number;
  /** True if `count` or `for_each` creates nothing with the given variables. */
  readonly isDisabled: boolean;
  /** True if `count` or `for_each` is not known, so that it stands for any number of instances. */
  readonly isOptional: boolean;
}

/** Limits chains of local modules, which may be circular. */
const DEPTH_MAX = 4;

/** The files that a module may read, and the numbering of their lines. */
type Files = Pick<FileContents, "file" | "neighbors" | "include" | "rendered">;

/**
 * Returns the parsed files in a folder. Values from a malformed one remain unknown. Only with `include` do
 * they have lines.
 */
export function filesIn(
  folder: string,
  isWanted: (name: string) => boolean,
  neighbors: Neighbors,
  include?: Files["include"],
): HclFile[] {
  return neighbors
    .list(folder)
    .filter(isWanted)
    .flatMap((name) => {
      const path = pathIn(folder, name);
      const text = (neighbors.read(path) ?? "").replace(/\r\n?/g, "\n");
      const padding = "\n".repeat(include?.(path, text) ?? 0);
      return orElse(() => [parseHcl(padding + text, name, include ? "origin" : "none")], []);
    });
}

function orElse<Result>(parse: () => Result, fallback: Result): Result {
  try {
    return parse();
  } catch (error) {
    if (error instanceof ScenarioError) return fallback;
    throw error;
  }
}

function hasOptionalDefaults(type: Expression | undefined): boolean {
  let isFound = false;
  type?.({
    resolve: () => UNKNOWN,
    call(name, values) {
      isFound ||= name === "optional" && values.length > 1;
      return UNKNOWN;
    },
  });
  return isFound;
}

/** The defaults in a variable's type are not applied, so an attribute that its value lacks is unknown. */
function withOpenMaps(tree: Tree): Tree {
  if (tree.items) return { ...tree, items: tree.items.map(withOpenMaps) };
  if (!tree.fields) return tree;
  return {
    ...tree,
    isOpen: true,
    fields: new Map(fieldsOf(tree).map(([name, value]) => [name, withOpenMaps(value)])),
  };
}

export class Module implements Scope {
  readonly #blocks: readonly Block[];
  readonly #inputs: ReadonlyMap<string, Tree>;
  readonly #folder: string;
  readonly #files: Files;
  readonly #known = new Map<string, Tree>();

  constructor(
    files: readonly HclFile[],
    inputs: ReadonlyMap<string, Tree>,
    folder: string,
    others: Files,
  ) {
    this.#blocks = mergedBlocks(files);
    this.#inputs = inputs;
    this.#folder = folder;
    this.#files = others;
  }

  /** Returns the resources, including those of local modules. */
  instances(depth = 0): Instance[] {
    return this.#blocks.flatMap((block) => {
      const [kind, type = "", label = type] = block.words;
      if (kind !== "resource" && kind !== "module") return [];
      const { scopes, isDisabled, isKnown } = this.#repetitions(block);
      return scopes.flatMap(([, scope]) => {
        const own = {
          type: kind === "module" ? kind : type,
          label,
          line: block.line,
          isDisabled,
          isOptional: !isKnown,
        };
        const tree = this.#attributes(block, scope);
        const source = tree.fields?.get("source")?.text ?? "";
        const folder = pathIn(this.#folder, source);
        const isLocal = kind === "module" && source.startsWith(".") && depth < DEPTH_MAX;
        const files = isLocal
          ? filesIn(
              folder,
              (name) => name.endsWith(".tf"),
              this.#files.neighbors,
              (path, text) => this.#files.include(path, text),
            )
          : [];
        const inner = new Module(files, new Map(fieldsOf(tree)), folder, this.#files).instances(
          depth + 1,
        );
        if (inner.length === 0) return { ...own, tree };
        return inner.map((one) => ({
          ...one,
          line: block.line,
          isDisabled: isDisabled || one.isDisabled,
          isOptional: !isKnown || one.isOptional,
        }));
      });
    });
  }

  resolve(names: string[]): Tree {
    const [first = "", second = ""] = names.splice(0, 2);
    const address = `${first}.${second}`;
    if (first === "path") return scalar(second === "module" ? this.#folder : ".");
    if (!this.#known.has(address)) {
      // A circular reference finds this entry.
      this.#known.set(address, UNKNOWN);
      this.#known.set(address, this.#valueOf(first, second));
    }
    return this.#known.get(address) as Tree;
  }

  readonly call = (name: string, values: readonly Tree[]): Tree => {
    const [{ text = COMPUTED } = UNKNOWN, variables] = values;
    if (/^(yaml|json)decode$/.test(name) && !text.includes(COMPUTED)) {
      return withLines(orElse(() => yamlTrees(text, name)[0], UNKNOWN) ?? UNKNOWN, () => 0);
    }
    if (name !== "file" && name !== "templatefile") return call(name, values);
    const file = this.#files.neighbors.read(text);
    if (file === null) return UNKNOWN;
    const render = (): Tree =>
      parseTemplate(file, text)(within(this, new Map(fieldsOf(variables))));
    const tree = name === "file" ? scalar(file) : orElse(render, UNKNOWN);
    if (name === "templatefile" && tree !== UNKNOWN)
      this.#files.rendered.set(pathFrom(this.#files.file, text), tree.text ?? "");
    return { ...tree, textLine: this.#files.include(text, file) + 1 };
  };

  #valueOf(first: string, second: string): Tree {
    const find = (...words: string[]) =>
      this.#blocks.find((one) => words.every((word, i) => one.words[i] === word));
    if (first === "var") {
      const [given, declared] = [this.#inputs.get(second), find("variable", second)?.attributes];
      // A variable that is not nullable takes its default in place of null.
      const isRefused =
        given !== undefined && isNull(given) && declared?.get("nullable")?.(this).text === "false";
      const value = (isRefused ? undefined : given) ?? declared?.get("default")?.(this) ?? UNKNOWN;
      return hasOptionalDefaults(declared?.get("type")) ? withOpenMaps(value) : value;
    }
    if (first === "local") {
      const holder = this.#blocks.find(
        ({ words, attributes }) => words[0] === "locals" && attributes.has(second),
      );
      return holder?.attributes.get(second)?.(this) ?? UNKNOWN;
    }
    if (first === "module") {
      // A network module returns as many subnets as it is given address ranges.
      const given = [...(find(first, second)?.attributes ?? [])].filter(([name]) =>
        name.endsWith("_subnets"),
      );
      const subnets = given.map(
        ([name, value]) => [name, value(this).items?.map(() => UNKNOWN)] as const,
      );
      const known = subnets.flatMap(([name, items]) =>
        items ? [[name, list(items)] as const] : [],
      );
      return known.length > 0 ? { ...map(known), isOpen: true } : UNKNOWN;
    }
    const block = find("resource", first, second);
    if (block === undefined) return UNKNOWN;
    const { scopes, isKnown } = this.#repetitions(block);
    const trees = scopes.map(([key, scope]) => [key, this.#attributes(block, scope)] as const);
    const [[, only] = ["", UNKNOWN]] = trees;
    if (!block.attributes.has("count") && !block.attributes.has("for_each")) return only;
    if (!isKnown) return UNKNOWN;
    return block.attributes.has("count") ? list(trees.map(([, tree]) => tree)) : map(trees);
  }

  /** Returns a scope for each instance. If there are none, or their number is unknown, one stands for all. */
  #repetitions({ attributes }: Block) {
    const [count, each] = [attributes.get("count")?.(this), attributes.get("for_each")?.(this)];
    const bind = (name: string, fields: [string, Tree][]) =>
      within(this, new Map([[name, map(fields)]]));
    const length = Math.min(Number(count?.text ?? 0) || 0, ITEMS_MAX);
    const scopes: (readonly [string, Scope])[] = [
      ...Array.from({ length }, (_, i) => [`${i}`, bind("count", [["index", scalar(i)]])] as const),
      ...(each === undefined ? [] : pairsOf(each)).map(([index, value]) => {
        const key = each?.items === undefined ? index : (value.text ?? COMPUTED);
        return [
          key,
          bind("each", [
            ["key", scalar(key)],
            ["value", value],
          ]),
        ] as const;
      }),
    ];
    const isKnown = !isUnknown(count ?? each);
    const isDisabled = isKnown && scopes.length === 0 && (count ?? each) !== undefined;
    return { scopes: scopes.length > 0 ? scopes : [["", this] as const], isKnown, isDisabled };
  }

  #attributes({ words, line, attributes, blocks }: Block, scope: Scope): Tree {
    const id = scalar(`${COMPUTED}${this.#folder}/${words.join(".")}`);
    const identity =
      words[0] === "resource" ? ["id", "arn"].map((name) => [name, id] as const) : [];
    const nested = blocks.map((block) => {
      const [name = "", generated = ""] = block.words;
      if (name !== "dynamic") return [name, this.#attributes(block, scope)] as const;
      const source = block.attributes.get("for_each")?.(scope) ?? UNKNOWN;
      const [[key, value] = ["", UNKNOWN], ...more] = pairsOf(source);
      const [content] = block.blocks;
      if (content === undefined || (pairsOf(source).length === 0 && !isUnknown(source)))
        return [generated, { line }] as const;
      const item =
        more.length > 0
          ? UNKNOWN
          : map([
              ["key", scalar(key)],
              ["value", value],
            ]);
      const tree = this.#attributes(content, within(scope, new Map([[generated, item]])));
      return [generated, isUnknown(source) ? obscured(tree) : tree] as const;
    });
    const own = [...attributes].map(([name, value]) => [name, value(scope)] as const);
    // A dynamic block that generates nothing must not replace another of its name.
    const present = nested.filter(([, tree]) => !isNull(tree));
    return { ...map([...identity, ...nested, ...present, ...own]), line };
  }
}
