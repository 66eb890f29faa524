/** Reads the declarations of TypeScript modules, with their doc comments, from their syntax trees. */
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { parseSync } from "vite";

/** A syntax node. Only the fields that are used here are named. */
export interface Node {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly name?: string;
  readonly accessibility?: string | null;
  readonly id?: Node | null;
  readonly superClass?: Node | null;
  readonly key?: Node;
  readonly value?: Node | null;
  readonly init?: Node | null;
  readonly body?: Node | readonly Node[] | null;
  readonly members?: readonly Node[];
  readonly types?: readonly Node[];
  readonly extends?: readonly Node[];
  readonly properties?: readonly Node[];
  readonly typeAnnotation?: Node | null;
  readonly typeName?: Node;
  readonly exprName?: Node;
  readonly expression?: Node;
  readonly declaration?: Node | null;
  readonly declarations?: readonly Node[];
  readonly specifiers?: readonly Node[];
  readonly local?: Node;
  readonly imported?: Node;
  readonly exported?: Node;
  readonly source?: { readonly value: string } | null;
}

export interface Declaration {
  readonly name: string;
  readonly module: Module;
  readonly node: Node;
  readonly comment: string;
}

/** A name in another module, or in the same one if `from` is undefined. */
interface Binding {
  readonly name: string;
  readonly from: string | undefined;
}

const modules = new Map<string, Module>();

export function moduleAt(path: string): Module {
  const module = modules.get(path) ?? new Module(path);
  modules.set(path, module);
  return module;
}

export class Module {
  readonly path: string;
  readonly text: string;
  /** The doc comments, by the position of the code that follows them. */
  private readonly comments = new Map<number, string>();
  private readonly declared = new Map<string, Declaration>();
  private readonly imports = new Map<string, Binding>();
  private readonly exports = new Map<string, Binding>();
  private readonly reexported: string[] = [];

  constructor(path: string) {
    this.path = path;
    this.text = readFileSync(path, "utf8");
    const { program, comments } = parseSync(path, this.text);
    for (const { value, end } of comments) {
      if (!value.startsWith("*")) continue;
      const gap = /^(\s|\/\/.*)*/.exec(this.text.slice(end))?.[0] ?? "";
      const text = value.replace(/^[ \t]*\* ?/gm, "").trim();
      // A blank line separates the comment of a whole module from its first declaration.
      this.comments.set(gap.includes("\n\n") ? end : end + gap.length, text);
    }
    for (const statement of program.body as unknown as Node[]) this.read(statement);
  }

  /** The comment at the top of the file. */
  get comment(): string {
    return /^\/\*\*/.test(this.text) ? ([...this.comments.values()][0] ?? "") : "";
  }

  commentOf(node: Node): string {
    return this.comments.get(node.start) ?? "";
  }

  /** The comment of a union's member precedes its `|`. */
  commentOfAlternative(node: Node): string {
    return this.comments.get(node.start - "| ".length) ?? "";
  }

  /** The doc comments of the properties of a constant such as `const DEFAULTS = { ... } as const`. */
  propertyComments(constant: string): [name: string, comment: string][] {
    const init = this.lookUp(constant)?.node.init;
    return ((init?.expression ?? init)?.properties ?? []).map((property) => [
      this.text.slice(property.start, property.key?.end ?? property.end).replaceAll('"', ""),
      this.commentOf(property),
    ]);
  }

  exportedNames(): string[] {
    const others = this.reexported.flatMap((from) => this.other(from)?.exportedNames() ?? []);
    return [...new Set([...others, ...this.exports.keys()])];
  }

  exported(name: string): Declaration | undefined {
    const binding = this.exports.get(name);
    if (binding !== undefined) return this.follow(binding);
    return this.reexported.map((from) => this.other(from)?.exported(name)).find(Boolean);
  }

  /** What a name refers to in this module. Returns undefined for globals and other packages. */
  lookUp(name: string): Declaration | undefined {
    const imported = this.imports.get(name);
    return imported === undefined ? this.declared.get(name) : this.follow(imported);
  }

  private follow({ name, from }: Binding): Declaration | undefined {
    return from === undefined ? this.lookUp(name) : this.other(from)?.exported(name);
  }

  private other(specifier: string): Module | undefined {
    const isOurs = specifier.startsWith(".") && specifier.endsWith(".ts");
    return isOurs ? moduleAt(resolve(dirname(this.path), specifier)) : undefined;
  }

  private read(statement: Node): void {
    const from = statement.source?.value;
    if (statement.type === "ExportAllDeclaration" && from !== undefined) this.reexported.push(from);
    for (const { local, imported, exported } of statement.specifiers ?? []) {
      const name = local?.name ?? "";
      if (exported?.name !== undefined) this.exports.set(exported.name, { name, from });
      else this.imports.set(name, { name: imported?.name ?? name, from });
    }
    const declaration = statement.declaration ?? statement;
    for (const node of declaration.declarations ?? [declaration]) {
      const name = node.id?.name;
      if (name === undefined || this.declared.has(name)) continue;
      this.declared.set(name, { name, module: this, node, comment: this.commentOf(statement) });
      if (declaration !== statement) this.exports.set(name, { name, from: undefined });
    }
  }
}
