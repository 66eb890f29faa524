/**
 * A file as tsx has compiled it. Only this class depends on the form of esbuild's output, in which
 * `import { max } from "./a"` is `var import_a=require("./a")`, and each use is `import_a.max`.
 */
import * as nodeModule from "node:module";
import { compileFunction } from "node:vm";
import type * as Acorn from "acorn";
import { compileWithTsx } from "./tsx.ts";

export interface ImportedName {
  readonly name: string;
  /** The line that uses it. */
  readonly line: number;
  /** Set if this use only exports it again. */
  readonly exportedAs: string | undefined;
  /** A member of `import * as` may be absent. */
  readonly isOptional: boolean;
}

/** What the code of a module is given. */
export interface ModuleContext {
  readonly module: { readonly exports: unknown };
  readonly require: (name: string) => unknown;
  /** Replaces `require` in an import statement none of whose names is used as a value. */
  readonly requireUnused: (name: string) => unknown;
  readonly meta: { readonly filename: string; readonly dirname: string };
}

const NAME = String.raw`(?:[\w$]|\\u\{\w+\}|\\u)+`;
const STRING = String.raw`"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'`;
const IMPORT = new RegExp(String.raw`var (${NAME})=(__toESM\d*\()?require\((${STRING})\)`, "g");
const MEMBER = new RegExp(
  String.raw`(?<![\w$]|[^.]\.)(${NAME})(?:\.(${NAME})|\[(${STRING})\])`,
  "g",
);
const EXPORT_TABLE = /__export\d*\([\w$]+,\{.*?\}\);/;
const EXPORT = new RegExp(String.raw`(${NAME}|${STRING}):\(\)=>$`);
const SOURCE_MAP = "\n//# sourceMappingURL=data:application/json;base64,";

export class CompiledModule {
  /** True if the source is an ES module or TypeScript. */
  readonly isStrict: boolean;
  readonly #path: string;
  readonly #code: string;
  /** The comment with which a debugger shows the source. */
  readonly #mapComment: string;
  readonly #map: nodeModule.SourceMap | null = null;
  /** Where names and keywords start. A match at any other index is inside a literal or a comment. */
  readonly #tokens = new Set<number>();
  /** How often each of them occurs. */
  readonly #counts = new Map<string, number>();

  constructor(path: string, text: string) {
    const code = compileWithTsx(path, text).replace(/^\ufeff?#!/, "//");
    const end = code === text ? -1 : code.lastIndexOf(SOURCE_MAP);
    this.#path = path;
    this.#code = end < 0 ? code : code.slice(0, end);
    this.#mapComment = code.slice(this.#code.length);
    this.isStrict = /^(\/\/.*\n)?__filename=/.test(code);
    if (end >= 0) {
      const json = Buffer.from(code.slice(end + SOURCE_MAP.length), "base64").toString();
      this.#map = new nodeModule.SourceMap(JSON.parse(json));
      const { parse, tokTypes } = nodeModule.createRequire(import.meta.url)(
        "acorn",
      ) as typeof Acorn;
      parse(this.#code, {
        ecmaVersion: "latest",
        allowReturnOutsideFunction: true,
        onToken: ({ type, start, end }) => {
          if (type !== tokTypes.name && !type.keyword) return;
          const name = this.#code.slice(start, end);
          this.#tokens.add(start);
          this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
        },
      });
    }
  }

  /** Returns the names that the code uses, by the specifier that they are imported from. */
  imports(): Map<string, ImportedName[]> {
    const imports = new Map<string, ImportedName[]>();
    if (!this.isStrict) return imports;
    const variables = new Map<string, ImportedName[]>();
    for (const { 1: variable = "", 2: interop, 3: literal = "", index } of this.#code.matchAll(
      IMPORT,
    )) {
      if (!this.#isImport(variable, interop, index)) continue;
      const names = imports.get(decode(literal)) ?? [];
      imports.set(decode(literal), names);
      variables.set(variable, names);
      // The namespace itself may be used as a value.
      if (!variable.startsWith("import_"))
        names.push({ name: "*", line: 1, exportedAs: undefined, isOptional: true });
    }
    const table = EXPORT_TABLE.exec(this.#code);
    for (const { 1: variable = "", 2: plain, 3: quoted = "", index } of this.#code.matchAll(
      MEMBER,
    )) {
      const names = variables.get(variable);
      if (names === undefined || !this.#tokens.has(index)) continue;
      const isInTable =
        table !== null && index > table.index && index < table.index + table[0].length;
      const key = isInTable ? EXPORT.exec(this.#code.slice(table.index, index))?.[1] : undefined;
      const line = this.#sourceLine(index);
      const isOptional = !variable.startsWith("import_");
      names.push({
        name: decode(plain ?? quoted),
        line,
        exportedAs: key && decode(key),
        isOptional,
      });
    }
    return imports;
  }

  /** Names that the code does not define are looked up in `scope`, and then among the globals. */
  run({ module, require, requireUnused, meta }: ModuleContext, scope?: object): void {
    const values = {
      module,
      exports: module.exports,
      require,
      __filename: meta.filename,
      __dirname: meta.dirname,
      __meta: meta,
      __spare: requireUnused,
      __load: (name: string): Promise<unknown> =>
        Promise.resolve().then(() => ({ default: require(name), ...Object(require(name)) })),
    };
    // tsx leaves `import()` to Node, and its `import.meta` lacks `resolve`. The padding preserves columns.
    const code = this.#withUnusedMarked().replace(
      /(?<![\w$]|[^.]\.)(?:import(?=\(["'`]|\([^()]*\)\.then\()|define_import_meta_default\b(?!=\{))/g,
      (token: string, index: number) =>
        !this.#tokens.has(index)
          ? token
          : (token === "import" ? "__load" : "__meta").padEnd(token.length),
    );
    const body = this.isStrict ? `"use strict";${code}` : code;
    compileFunction(body + this.#mapComment, Object.keys(values), {
      // The suffix keeps a test runner from applying its own source map of this file.
      filename: this.#map ? `${this.#path}.compiled` : this.#path,
      contextExtensions: scope ? [scope] : [],
    }).apply(module.exports, Object.values(values));
  }

  /** Makes this file's frames in a stack trace refer to its source. */
  mapStack(stack: string): string {
    const [head, ...frames] = stack.split(`${this.#path}.compiled:`);
    const toSource = (_: string, line: string, column: string): string => {
      const { originalLine = 0, originalColumn = 0 } = this.#entry(
        Number(line) - firstLine(),
        Number(column) - 1,
      );
      return `${originalLine + 1}:${originalColumn + 1}`;
    };
    return [head, ...frames.map((frame) => frame.replace(/^(\d+):(\d+)/, toSource))].join(
      `${this.#path}:`,
    );
  }

  #isImport(variable: string, interop: string | undefined, index: number): boolean {
    const hasForm = interop !== undefined || variable.startsWith("import_");
    return this.isStrict && hasForm && this.#tokens.has(index);
  }

  /** The new name is as long as `require`, which preserves columns. */
  #withUnusedMarked(): string {
    return this.#code.replace(
      IMPORT,
      (statement, variable: string, interop: string | undefined, _literal, index: number) =>
        this.#isImport(variable, interop, index) && this.#counts.get(variable) === 1
          ? statement.replace(/(?<=[=(])require\(/, "__spare(")
          : statement,
    );
  }

  #sourceLine(index: number): number {
    const lines = this.#code.slice(0, index).split("\n");
    return (this.#entry(lines.length - 1, lines.at(-1)?.length ?? 0).originalLine ?? 0) + 1;
  }

  #entry(line: number, column: number): Partial<nodeModule.SourceMapping> {
    return this.#map?.findEntry(line, column) ?? {};
  }
}

/** Returns the number that stack traces give a compiled function's first line. It is 2 on Bun. */
function firstLine(): number {
  const stack: string = compileFunction("return new Error().stack", ["_"], { filename: "probe" })();
  return Number(/probe:(\d+)/.exec(stack)?.[1] ?? 1);
}

/** Resolves the escapes in a string literal or an identifier. */
function decode(token: string): string {
  return compileFunction(`return ${/^["']/.test(token) ? token : `"${token}"`}`)();
}
