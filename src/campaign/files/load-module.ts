/** Loads a user's TypeScript or JavaScript module. It is synchronous, and works in worker threads. */
import { readFileSync } from "node:fs";
import * as nodeModule from "node:module";
import { compileFunction } from "node:vm";
import type { transform as Transform } from "sucrase";
import { defineVariant } from "../../trial/variant/variant.ts";
import { orElse } from "../../util/or-else.ts";
import { resolveImport } from "./resolve-import.ts";

interface Module {
  readonly text: string;
  exports: { readonly default?: unknown; readonly __esModule?: boolean };
}

/** By absolute path, in the order of loading. */
export type Modules = Map<string, Module>;

/** Returns null if there is no such file. Line endings depend on the checkout, so they do not count. */
export function sourceAt(path: string): string | null {
  return orElse(() => readFileSync(path, "utf8").replaceAll("\r\n", "\n"), null);
}

/** The module looks in `scope` for the names that it does not define, before it looks among the globals. */
export function evaluate(path: string, modules: Modules, scope?: object): Module["exports"] {
  const known = modules.get(path);
  if (known !== undefined) return known.exports;
  const text = sourceAt(path) ?? "";
  const isJson = path.endsWith(".json");
  // Trimming also removes a byte order mark.
  const module: Module = { text, exports: isJson ? JSON.parse(text.trim()) : {} };
  modules.set(path, module);
  if (isJson) return module.exports;
  const { transform } = nodeModule.createRequire(import.meta.url)("sucrase") as {
    readonly transform: typeof Transform;
  };
  const { code } = transform(text, {
    transforms: ["imports", "typescript"],
    filePath: path,
    disableESTransforms: true,
  });
  const condition = /^\s*(import|export)\b/m.test(text) ? "import" : "require";
  const require = (name: string): unknown => {
    // This saves loading a second simulator, and works outside a project that has the package.
    if (/^kafka-trial(\/|$)/.test(name)) return { defineVariant };
    const found = resolveImport(name, { path, condition });
    return "own" in found
      ? evaluate(found.own, modules)
      : nodeModule.createRequire(path)(found.ofNode);
  };
  const options = { filename: path, contextExtensions: scope ? [scope] : [] };
  compileFunction(code, ["module", "exports", "require"], options)(module, module.exports, require);
  return module.exports;
}
