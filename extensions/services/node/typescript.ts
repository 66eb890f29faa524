/** Reads a project's `tsconfig.json`, and uses the project's own compiler for decorators. */
import * as nodeModule from "node:module";
import { dirname } from "node:path";
import {
  createPathsMatcher,
  findTsconfig,
  type PathsMatcher,
  parseTsconfig,
  type TsConfigJson,
} from "get-tsconfig";
import { firstLineOf } from "../../../src/util/first-line.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import { orElse } from "../../../src/util/or-else.ts";

interface Project {
  readonly options: TsConfigJson.CompilerOptions;
  readonly matchPaths: PathsMatcher | null;
}

const projects = new Map<string, Project | null>();

/** Reads the `tsconfig.json` that is nearest to a folder. Returns null if there is none. */
function projectAt(folder: string): Project | null {
  return getOrCreate(projects, folder, () => {
    const path = findTsconfig(folder);
    if (path === undefined) return null;
    try {
      const config = parseTsconfig(path);
      return {
        options: config.compilerOptions ?? {},
        matchPaths: createPathsMatcher({ path, config }),
      };
    } catch (error) {
      throw new Error(`${path}: ${firstLineOf(error)}`);
    }
  });
}

export function compilerOptionsAt(folder: string): TsConfigJson.CompilerOptions | null {
  return projectAt(folder)?.options ?? null;
}

/** Returns the paths that `paths` and `baseUrl` give an import, without file extensions. */
export function aliased(from: string, name: string): string[] {
  return projectAt(dirname(from))?.matchPaths?.(name) ?? [];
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
