/**
 * The text of a module as a function that a realm can run, compiled once per process.
 *
 * CommonJS runs as it stands. ES modules and TypeScript become CommonJS first, line by line, so that stack
 * traces name the lines of the file.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { Script } from "node:vm";
import type { transform as Transform } from "sucrase";
import { load } from "../load.ts";
import { becomesCommonJs, compiledByProject, compilerOptionsAt } from "./typescript.ts";

export interface CompiledModule {
  readonly script: Script;
  readonly kind: "commonjs" | "module" | "json";
  /** It waits at its top level, so it runs as an async function. */
  readonly waits: boolean;
  /** What an ES module imports before it runs. */
  readonly imports?: readonly string[];
}

/** Within the function these are found at once; a global is looked up each time. */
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

/** What the function takes. An ES module may have a `require` or a `__dirname` of its own. */
const WORDS = {
  commonjs: "exports, require, module, __filename, __dirname",
  module: "exports, __import, module",
  json: "",
} as const;

/** Modules that are functions of this process, by path. */
const written = new Map<string, string>();

/**
 * A function as a module that calls it: its text alone, so it sees nothing of what is around it but
 * `require` and `import()`.
 */
export function writeModule(path: string, main: (input: never) => unknown, called: boolean): void {
  const text = main.toString();
  const isExpression = /^(?:async\s*)?(?:function\b|\(|[\w$]+\s*=>)/.test(text);
  const value = isExpression ? `(${text})` : `Object.values({ ${text} })[0]`;
  // What vitest makes of `import()`: paths begin at the root of the project.
  const place = `name.startsWith("/@fs/") ? name.slice(4) : require("node:fs").existsSync(name)
    || !name.startsWith("/") ? name : process.cwd() + name`;
  const imports = `const __vite_ssr_dynamic_import__ = (name) => module.import(${place});`;
  const input = '{ brokers: process.env.KAFKA_BROKERS.split(","), name: process.env.HOSTNAME }';
  written.set(path, `${imports} ${called ? `${value}(${input})` : `module.exports = ${value}`}`);
}

/** A module that is text of this tool. */
export function writeText(path: string, text: string): void {
  written.set(path, text);
}

export function isModule(path: string): boolean {
  return written.has(path) || (existsSync(path) && statSync(path).isFile());
}

const compiled = new Map<string, { readonly changed: number; readonly module: CompiledModule }>();

/** Whether code of this file runs in realms. */
export function isCompiled(path: string): boolean {
  return compiled.has(path) || written.has(path);
}

/** Throws SyntaxError, and an error of Node when the file cannot be read. */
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
/** As they stand for the imports of an ES module; its own `require` is another. */
const IMPORTED = /(var _\w+ = |_createStarExport\(|^|; ?)require\(/gm;
const META = /\bimport\.meta\b/g;
/** What `require` of an ES module gives, if the module says so: a name that needs quotes. */
const QUOTED = /\bas\s+(["'])module\.exports\1/g;
export const FOR_REQUIRE = "__moduleExports";

function compile(path: string, text: string): CompiledModule {
  if (path.endsWith(".json")) {
    return { script: new Script(`(${text})`, { filename: path }), kind: "json", waits: false };
  }
  if (path.endsWith(".node"))
    throw new Error(`${path} is a native add-on, which cannot run in a trial`);
  const isTyped = /\.[cm]?tsx?$/.test(path);
  const kind = kindOf(path, text, isTyped);
  const plain = text.replace(/^#!.*/, "");
  const decorated = isTyped ? compiledByProject(path, plain) : null;
  if (decorated !== null) {
    const code = decorated.replace(IMPORT_CALL, "module.import(");
    return { script: wrapped(path, code, false), kind: "commonjs", waits: false };
  }
  if (kind === "commonjs" && !isTyped) {
    // The function that stands for it here returns a promise of the realm.
    const code = plain.replace(IMPORT_CALL, "module.import(");
    try {
      return { script: wrapped(path, code, false), kind, waits: false };
    } catch (error) {
      // Sources for Babel have `import` beside `require`.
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
    // `await` at the top level, or a mistake that is one there, too.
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
  // On the first line of the file, so that the others keep their numbers.
  return new Script(
    `(function (${GLOBALS.join(", ")}) { return ${begin} {${code}\n}; })(${GLOBALS.join(", ")})`,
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
  // Whatever the project's compiler makes of it: `import.meta` and `await` outside of functions stay what they are.
  if (isTyped && becomesCommonJs(path) && !/\bimport\.meta\b|^await\b/m.test(text))
    return "commonjs";
  return MODULE_SYNTAX.test(text) && (isTyped || !/\brequire\(|\bmodule\.exports\b/.test(text))
    ? "module"
    : "commonjs";
}

const types = new Map<string, "commonjs" | "module" | null>();

/** Of the nearest package.json; null: it does not say. */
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

/** The first line of the comment that a file begins with; null: it has none, or is not there. */
export function firstComment(path: string): string | null {
  if (!existsSync(path)) return null;
  const match = /^(?:#!.*\n)?\s*(?:\/\/|\/\*\*?(?:\s*\*)?)\s*([^\n]*?)\s*(?:\*\/)?\n/.exec(
    readFileSync(path, "utf8"),
  );
  return match?.[1] || null;
}
