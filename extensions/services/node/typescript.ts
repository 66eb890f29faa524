/**
 * Reads a project's `tsconfig.json` compiler options, and uses the project's own compiler for
 * decorators.
 */
import { existsSync, readFileSync } from "node:fs";
import * as nodeModule from "node:module";
import { dirname, join, resolve } from "node:path";
import { runInNewContext } from "node:vm";
import { getOrCreate } from "../../../src/util/maps.ts";
import { orElse } from "../../../src/util/or-else.ts";

export interface CompilerOptions {
  readonly module?: string;
  readonly esModuleInterop?: boolean;
  readonly experimentalDecorators?: boolean;
  readonly baseUrl?: string;
  readonly paths?: { readonly [pattern: string]: readonly string[] };
  readonly [name: string]: unknown;
}

interface Settings {
  readonly extends?: string | readonly string[];
  readonly compilerOptions?: CompilerOptions;
}

/** Returns a function that applies `read` to a folder's nearest `tsconfig.json`, or gives null without one. */
export function ofNearestConfig<T>(read: (file: string) => T): (folder: string) => T | null {
  const known = new Map<string, T | null>();
  const find = (folder: string): T | null =>
    getOrCreate(known, folder, () => {
      const file = join(folder, "tsconfig.json");
      if (existsSync(file)) return read(file);
      return dirname(folder) === folder ? null : find(dirname(folder));
    });
  return find;
}

/** Returns a file's own options, and the paths of the files that it extends. */
export function readConfig(file: string): { own: CompilerOptions; parents: string[] } {
  if (!existsSync(file)) return { own: {}, parents: [] };
  // Evaluate it as an expression, because it may have comments and trailing commas.
  const settings = runInNewContext(`(${readFileSync(file, "utf8")}\n)`) as Settings;
  const parents = [settings.extends ?? []]
    .flat()
    .filter((one) => one.startsWith("."))
    .map((parent) => resolve(dirname(file), parent.replace(/(\.json)?$/, ".json")));
  return { own: settings.compilerOptions ?? {}, parents };
}

export const compilerOptionsAt = ofNearestConfig(optionsOf);

function optionsOf(file: string): CompilerOptions {
  const { own, parents } = readConfig(file);
  return Object.assign({}, ...parents.map(optionsOf), own) as CompilerOptions;
}

/** True if the sources compile to CommonJS, which provides `require` and `__dirname`. */
export function becomesCommonJs(path: string): boolean {
  const { module = "" } = compilerOptionsAt(dirname(path)) ?? {};
  return /^(commonjs|node16|node18|node20|nodenext)$/i.test(module);
}

const DECORATOR = /^\s*@[A-Za-z_$]/m;

interface Compiler {
  readonly transpileModule?: (text: string, options: object) => { readonly outputText: string };
  readonly ModuleKind: { readonly CommonJS: number };
  readonly ScriptTarget: { readonly ES2022: number };
}

/**
 * Compiles to CommonJS, or returns null if the project's compiler is not needed. Throws if it is
 * needed but not installed.
 */
export function compiledByProject(path: string, text: string): string | null {
  const options = compilerOptionsAt(dirname(path));
  if (options?.experimentalDecorators !== true || !DECORATOR.test(text)) return null;
  const compiler = compilerOf(path);
  if (compiler?.transpileModule === undefined) {
    throw new SyntaxError(
      `${path} uses decorators, which require TypeScript 5: install it in the project, ` +
        "or build the project and use its output, such as dist/main.js",
    );
  }
  const { module: _module, target: _target, ...others } = options;
  const { outputText } = compiler.transpileModule(text, {
    fileName: path,
    compilerOptions: {
      ...others,
      module: compiler.ModuleKind.CommonJS,
      target: compiler.ScriptTarget.ES2022,
      // Class field initializers must not overwrite the values that decorators set.
      useDefineForClassFields: false,
      moduleResolution: undefined,
      sourceMap: false,
      inlineSourceMap: false,
      declaration: false,
      incremental: false,
      composite: false,
    },
  });
  return outputText;
}

function compilerOf(path: string): Compiler | null {
  return orElse(() => nodeModule.createRequire(path)("typescript") as Compiler, null);
}
