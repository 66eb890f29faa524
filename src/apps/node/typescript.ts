/**
 * Reads a project's `tsconfig.json` compiler options, and uses the project's own compiler for
 * decorators.
 */
import { existsSync, readFileSync } from "node:fs";
import * as nodeModule from "node:module";
import { dirname, join, resolve } from "node:path";
import { runInNewContext } from "node:vm";

export interface CompilerOptions {
  readonly module?: string;
  readonly esModuleInterop?: boolean;
  readonly experimentalDecorators?: boolean;
  readonly [name: string]: unknown;
}

interface Settings {
  readonly extends?: string | readonly string[];
  readonly compilerOptions?: CompilerOptions;
}

const known = new Map<string, CompilerOptions | null>();

/** Returns the options in the nearest `tsconfig.json`, or null if there is none. */
export function compilerOptionsAt(folder: string): CompilerOptions | null {
  let options = known.get(folder);
  if (options === undefined) {
    const file = join(folder, "tsconfig.json");
    const above = dirname(folder);
    if (existsSync(file)) options = optionsOf(file);
    else options = above === folder ? null : compilerOptionsAt(above);
    known.set(folder, options);
  }
  return options;
}

function optionsOf(file: string): CompilerOptions {
  if (!existsSync(file)) return {};
  // Evaluate it as an expression, because it may have comments and trailing commas.
  const settings = runInNewContext(`(${readFileSync(file, "utf8")}\n)`) as Settings;
  const inherited = [settings.extends ?? []]
    .flat()
    .filter((one) => one.startsWith("."))
    .map((parent) => optionsOf(resolve(dirname(file), parent.replace(/(\.json)?$/, ".json"))));
  return Object.assign({}, ...inherited, settings.compilerOptions) as CompilerOptions;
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
  try {
    return nodeModule.createRequire(path)("typescript") as Compiler;
  } catch {
    return null;
  }
}
