/**
 * Compiles a module's source into a function that a realm can run, once per process.
 *
 * CommonJS runs unchanged. ES modules and TypeScript are first converted to CommonJS with line
 * numbers preserved, so that stack traces match the file.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { Script } from "node:vm";
import type { transform as Transform } from "sucrase";
import { RETURNED_FALSE } from "../../../src/trial/own-parts.ts";
import { load } from "../../runtime/load.ts";
import { miss } from "./missed-features.ts";
import { becomesCommonJs, compiledByProject, compilerOptionsAt } from "./typescript.ts";

export interface CompiledModule {
  readonly script: Script;
  readonly kind: "commonjs" | "module" | "json";
  /** True if it uses top-level await, and therefore runs as an async function. */
  readonly waits: boolean;
  /** An ES module's static imports. */
  readonly imports?: readonly string[];
}

/** Globals that are passed as parameters, because global lookups in a context are slow. */
const GLOBALS = [
  "Array",
  "BigInt",
  "Boolean",
  "Buffer",
  "Date",
  "Error",
  "Function",
  "JSON",
  "Map",
  "Math",
  "Number",
  "Object",
  "Promise",
  "Proxy",
  "RangeError",
  "Reflect",
  "RegExp",
  "Set",
  "String",
  "Symbol",
  "TypeError",
  "Uint8Array",
  "WeakMap",
  "clearInterval",
  "clearTimeout",
  "console",
  "isNaN",
  "parseInt",
  "process",
  "setImmediate",
  "setInterval",
  "setTimeout",
] as const;

/** The wrapper's parameters. An ES module may declare its own `require` or `__dirname`. */
const WORDS = {
  commonjs: "exports, require, module, __filename, __dirname",
  module: "exports, __import, module",
  json: "",
} as const;

/** The sources of in-memory modules, by path. */
const written = new Map<string, string>();

/**
 * Registers a function as a module. Only its source is used, so it can access `require` and
 * `import()` but not its closure.
 */
export function writeModule(path: string, main: (input: never) => unknown, called: boolean): void {
  const text = main.toString();
  const isExpression = /^(?:async\s*)?(?:function\b|\(|[\w$]+\s*=>)/.test(text);
  const value = isExpression ? `(${text})` : `Object.values({ ${text} })[0]`;
  // Undo Vitest's rewriting of `import()`, whose paths are relative to the project root.
  const place = `name.startsWith("/@fs/") ? name.slice(4) : require("node:fs").existsSync(name)
    || !name.startsWith("/") ? name : process.cwd() + name`;
  const imports = `const __vite_ssr_dynamic_import__ = (name) => module.import(${place});`;
  const input = '{ brokers: process.env.KAFKA_BROKERS.split(","), name: process.env.HOSTNAME }';
  const check = `(result) => console.assert(result !== false, "${RETURNED_FALSE}")`;
  const call = `Promise.resolve(${value}(${input})).then(${check})`;
  written.set(path, `${imports} ${called ? call : `module.exports = ${value}`}`);
}

/** Registers an in-memory module from source text. */
export function writeText(path: string, text: string): void {
  written.set(path, text);
}

export function isModule(path: string): boolean {
  return written.has(path) || (existsSync(path) && statSync(path).isFile());
}

const compiled = new Map<string, { readonly changed: number; readonly module: CompiledModule }>();

/** True if this file's code runs inside realms. */
export function isCompiled(path: string): boolean {
  return compiled.has(path) || written.has(path);
}

/** Throws SyntaxError, or a Node error if the file cannot be read. */
export function compileModule(path: string): CompiledModule {
  const text = written.get(path);
  if (text !== undefined)
    return { script: wrapped(path, text, false), kind: "commonjs", waits: false };
  const changed = statSync(path).mtimeMs;
  const known = compiled.get(path);
  if (known !== undefined && known.changed === changed) return known.module;
  const module = compile(path, readFileSync(path, "utf8"));
  compiled.set(path, { changed, module });
  return module;
}

const MODULE_SYNTAX = /^\s*(?:import\s*[\w{*"']|export\s+[\w{*]|export\s*\{)/m;
const IMPORT_CALL = /(?<![.\w$])import\s*\(/g;
/** Matches the `require` calls generated for an ES module's imports, but not its own. */
const IMPORTED = /(var _\w+ = |_createStarExport\(|^|; ?)require\(/gm;
const META = /\bimport\.meta\b/g;
/** Matches the quoted export name with which an ES module sets its `require` result. */
const QUOTED = /\bas\s+(["'])module\.exports\1/g;
export const FOR_REQUIRE = "__moduleExports";

function compile(path: string, text: string): CompiledModule {
  if (path.endsWith(".json")) {
    return { script: new Script(`(${text})`, { filename: path }), kind: "json", waits: false };
  }
  if (path.endsWith(".node")) {
    miss("a native add-on");
    throw new Error(
      `${path} is a native add-on, which needs the real node: use command: [node, FILE] instead of module`,
    );
  }
  const isTyped = /\.[cm]?tsx?$/.test(path);
  const kind = kindOf(path, text, isTyped);
  const plain = text.replace(/^#!.*/, "");
  const decorated = isTyped ? compiledByProject(path, plain) : null;
  if (decorated !== null) {
    const code = decorated.replace(IMPORT_CALL, "module.import(");
    return { script: wrapped(path, code, false), kind: "commonjs", waits: false };
  }
  if (kind === "commonjs" && !isTyped) {
    // Replace `import()` with a function that returns a promise from the realm.
    const code = plain.replace(IMPORT_CALL, "module.import(");
    try {
      return { script: wrapped(path, code, false), kind, waits: false };
    } catch (error) {
      // Sources written for Babel may mix `import` and `require`.
      if (!MODULE_SYNTAX.test(plain)) throw error;
    }
  }
  const { transform } = load("sucrase") as { readonly transform: typeof Transform };
  const { code } = transform(plain.replace(QUOTED, `as ${FOR_REQUIRE}`), {
    transforms: isTyped ? ["imports", "typescript"] : ["imports"],
    filePath: path,
    disableESTransforms: true,
    preserveDynamicImport: true,
    production: true,
    enableLegacyTypeScriptModuleInterop:
      isTyped && kind === "commonjs" && compilerOptionsAt(dirname(path))?.esModuleInterop !== true,
  });
  const calls = code.replace(META, "module.meta").replace(IMPORT_CALL, "module.import(");
  const whole = kind === "module" ? calls.replace(IMPORTED, "$1__import(") : calls;
  const imports = [...whole.matchAll(/__import\('([^']+)'\)/g)].map(([, name]) => name as string);
  try {
    return { script: wrapped(path, whole, false, kind), kind, imports, waits: false };
  } catch (error) {
    // The cause may be top-level `await`. If not, the async version fails with the same error.
    if (!/\bawait\b/.test(whole)) throw error;
    return { script: wrapped(path, whole, true, kind), kind, imports, waits: true };
  }
}

function wrapped(
  path: string,
  code: string,
  waits: boolean,
  kind: CompiledModule["kind"] = "commonjs",
): Script {
  const words = WORDS[kind];
  const begin = `${waits ? "async " : ""}function (${words})`;
  // Each realm looks these up for each module, so those that the code cannot read are left out.
  const mayReadAny = /\beval\s*\(/.test(code);
  const values = GLOBALS.map((name) => (mayReadAny || code.includes(name) ? name : "null"));
  // Keep the wrapper on the first line, so that line numbers are unchanged.
  return new Script(
    `(function (${GLOBALS.join(", ")}) { return ${begin} {${code}\n}; })(${values.join(", ")})`,
    {
      filename: path,
    },
  );
}

function kindOf(path: string, text: string, isTyped: boolean): "commonjs" | "module" {
  if (/\.m[jt]s$/.test(path)) return "module";
  if (/\.c[jt]s$/.test(path)) return "commonjs";
  const type = packageType(dirname(path));
  if (type !== null) return type;
  // Regardless of the compiler's target, `import.meta` or top-level `await` makes it an ES module.
  if (isTyped && becomesCommonJs(path) && !/\bimport\.meta\b|^await\b/m.test(text))
    return "commonjs";
  return MODULE_SYNTAX.test(text) && (isTyped || !/\brequire\(|\bmodule\.exports\b/.test(text))
    ? "module"
    : "commonjs";
}

const types = new Map<string, "commonjs" | "module" | null>();

/** Returns the `type` in the nearest package.json, or null if it has none. */
function packageType(folder: string): "commonjs" | "module" | null {
  const known = types.get(folder);
  if (known !== undefined) return known;
  const file = join(folder, "package.json");
  const above = dirname(folder);
  let type: "commonjs" | "module" | null = null;
  if (existsSync(file)) {
    const { type: written } = JSON.parse(readFileSync(file, "utf8")) as { readonly type?: string };
    if (written === "module" || written === "commonjs") type = written;
  } else if (above !== folder) type = packageType(above);
  types.set(folder, type);
  return type;
}

/** Returns the first line of a file's leading comment, or null if the file or comment is missing. */
export function firstComment(path: string): string | null {
  if (!existsSync(path)) return null;
  const match = /^(?:#!.*\n)?\s*(?:\/\/|\/\*\*?(?:\s*\*)?)\s*([^\n]*?)\s*(?:\*\/)?\n/.exec(
    readFileSync(path, "utf8"),
  );
  return match?.[1] || null;
}
