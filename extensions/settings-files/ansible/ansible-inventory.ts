/** Reads an Ansible inventory, in YAML or INI form, and works out each host's variables. */

import type { FileContents } from "../contents.ts";
import { at, fieldsOf, merged, type Tree, withLines, yamlTrees } from "../text/tree.ts";
import { ANYTHING } from "../unknown.ts";

interface Group {
  readonly hosts: Set<string>;
  readonly children: Set<string>;
  readonly variables: Tree[];
}

const HOSTS_MAX = 1_000;

export class Inventory {
  readonly #groups = new Map<string, Group>();
  readonly #hosts = new Map<string, Tree[]>();
  /** The contents of `group_vars` and `host_vars`, by path. */
  readonly #files = new Map<string, Tree[]>();
  readonly #contents: FileContents;

  constructor(contents: FileContents) {
    this.#contents = contents;
  }

  /** Adds a map of groups, each with `hosts`, `vars` and `children`. */
  addYaml(groups: Tree | undefined): void {
    for (const [name, tree] of fieldsOf(groups)) {
      const { children, variables } = this.#group(name);
      variables.push(at(tree, "vars") ?? { line: tree.line });
      for (const [pattern, own] of fieldsOf(at(tree, "hosts"))) this.#addHosts(name, pattern, own);
      for (const [child] of fieldsOf(at(tree, "children"))) children.add(child);
      this.addYaml(at(tree, "children"));
    }
  }

  addIni(text: string): void {
    let [name, section] = ["ungrouped", "hosts"];
    text.split("\n").forEach((row, i) => {
      const [first] = /^[^\s#;]\S*/.exec(row.trim()) ?? [];
      const header = /^\s*\[([\w.-]+)(?::(\w+))?\]/.exec(row);
      if (first === undefined) return;
      if (header !== null) [name, section] = [header[1] as string, header[2] ?? "hosts"];
      else if (section === "children") this.#group(name).children.add(first);
      else if (section === "vars") this.#group(name).variables.push(assignmentsIn(row, i + 1));
      else this.#addHosts(name, first, assignmentsIn(row, i + 1));
    });
  }

  /** Returns the hosts of a group and of its descendants. */
  hostsOf(group: string): string[] {
    const names = new Set([group]);
    for (const name of names) for (const child of this.#group(name).children) names.add(child);
    return [...new Set([...names].flatMap((name) => [...this.#group(name).hosts]))];
  }

  /**
   * Merges a host's variables in Ansible's order: its groups in the inventory, `group_vars`, the host in
   * the inventory, and `host_vars`. Parents come before their children, and siblings are sorted by name.
   * Maps are merged, because Confluent's playbooks require `hash_behaviour=merge`.
   */
  variablesOf(host: string): Tree {
    const own = [...this.#groups.keys()]
      .filter((name) => name !== "all" && this.hostsOf(name).includes(host))
      .sort()
      .sort((a, b) => this.#depthOf(a) - this.#depthOf(b));
    const groups = ["all", ...own];
    const ofHost = this.#hosts.get(host) ?? [];
    const layers = [
      ...groups.flatMap((name) => this.#group(name).variables),
      ...groups.flatMap((name) => this.#variableFiles(`group_vars/${name}`)),
      ...ofHost,
      ...this.#variableFiles(`host_vars/${host}`),
    ];
    return { ...merged(layers), line: ofHost[0]?.line ?? 1 };
  }

  #group(name: string): Group {
    const group = this.#groups.get(name) ?? {
      hosts: new Set<string>(),
      children: new Set<string>(),
      variables: [],
    };
    this.#groups.set(name, group);
    return group;
  }

  #addHosts(group: string, pattern: string, variables: Tree): void {
    for (const host of expandedRange(pattern)) {
      this.#group(group).hosts.add(host);
      this.#hosts.set(host, [...(this.#hosts.get(host) ?? []), variables]);
    }
  }

  #depthOf(name: string, seen: readonly string[] = []): number {
    const parents = [...this.#groups].flatMap(([parent, { children }]) =>
      parent !== "all" && children.has(name) && !seen.includes(parent) ? parent : [],
    );
    return 1 + Math.max(0, ...parents.map((parent) => this.#depthOf(parent, [...seen, name])));
  }

  /** `path` is a file, with or without an extension, or a folder of files. */
  #variableFiles(path: string): Tree[] {
    const contents = this.#contents;
    const read = (file: string): Tree[] => {
      const text = contents.neighbors.read(file);
      if (text === null) return [];
      if (text.startsWith("$ANSIBLE_VAULT")) {
        contents.unknown(ANYTHING, null, `${file} is encrypted, so it is not read`);
        return [];
      }
      const before = contents.include(file, text);
      return yamlTrees(text, file).map((tree) => withLines(tree, (line) => before + line));
    };
    const trees =
      this.#files.get(path) ??
      [
        ...["", ".yml", ".yaml", ".json"].map((extension) => path + extension),
        ...contents.neighbors
          .list(path)
          .flatMap((name) => (/^[^.]+$|\.(ya?ml|json)$/.test(name) ? `${path}/${name}` : [])),
      ].flatMap(read);
    this.#files.set(path, trees);
    return trees;
  }
}

/** Reads the `name=value` pairs on a line of an INI inventory. A value in braces is a map. */
function assignmentsIn(row: string, line: number): Tree {
  const pairs = [...row.matchAll(/(\w+) ?= ?(?:"([^"]*)"|'([^']*)'|(\{.*\}|\S*))/g)];
  const fields = pairs.map(([, name = "", ...forms]): [string, Tree] => {
    const text = forms.find((form) => form !== undefined) ?? "";
    const [map] = /^\{\s*["']/.test(text) ? yamlTrees(text, name) : [];
    return [name, map === undefined ? { text, line } : withLines(map, () => line)];
  });
  return { line, fields: new Map(fields) };
}

/** Expands `kafka[01:03]`, `kafka[1:5:2]` and `kafka-[a:c]`. */
function expandedRange(pattern: string): string[] {
  const [, head, from = "", to = "", stride = "1", tail = ""] =
    /^(.*?)\[(\d+|[a-z]):(\d+|[a-z])(?::([1-9]\d*))?\](.*)$/i.exec(pattern) ?? [];
  if (head === undefined) return [pattern];
  const isNumeric = /\d/.test(from);
  const numberOf = (end: string): number => (isNumeric ? Number(end) : end.charCodeAt(0));
  const hosts: string[] = [];
  for (let n = numberOf(from); n <= numberOf(to) && hosts.length < HOSTS_MAX; n += Number(stride)) {
    const middle = isNumeric ? `${n}`.padStart(from.length, "0") : String.fromCharCode(n);
    hosts.push(...expandedRange(tail).map((rest) => head + middle + rest));
  }
  return hosts;
}
