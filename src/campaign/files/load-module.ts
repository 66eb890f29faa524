/** Loads a user's TypeScript or JavaScript module. It is synchronous, and works in worker threads. */
import { readFileSync, realpathSync } from "node:fs";
import * as nodeModule from "node:module";
import { basename, dirname, isAbsolute } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { isModuleNamespaceObject } from "node:util/types";
import { defineVariant } from "../../trial/variant/variant.ts";
import { orElse } from "../../util/or-else.ts";
import { CompiledModule } from "./compiled-module.ts";
import { checkImports, type Link } from "./missing-imports.ts";
import { relativePath } from "./paths.ts";
import { isEsModule, isOnlyTypes, resolveImport } from "./resolve-import.ts";
import { decodeText, isUtf16 } from "./text-file.ts";
import { effectImports, typeImports } from "./written-imports.ts";

interface Module {
  exports: { readonly default?: unknown; readonly __esModule?: boolean };
  loaded: boolean;
}

interface Source {
  readonly text: string;
  /** The user's files that this one uses, in the order of loading. */
  readonly uses: string[];
}

/** This saves loading a second simulator, and works outside a project that has the package. */
const KAFKA_TRIAL = new Proxy(
  { defineVariant, __esModule: false },
  {
    get(target, name): unknown {
      if (name in target || typeof name === "symbol") return Reflect.get(target, name);
      throw new TypeError(`cannot import ${name}: kafka-trial gives this file only defineVariant`);
    },
  },
);

/**
 * Returns null if there is no such file. Line endings depend on the checkout, so they do not count. UTF-8 is
 * read as Node reads it, because stored digests depend on that. Throws UsageError for invalid UTF-16.
 */
export function sourceAt(path: string): string | null {
  const bytes = orElse(() => readFileSync(path), null);
  if (bytes === null) return null;
  const text = isUtf16(bytes) ? decodeText(bytes, relativePath(".", path)) : bytes.toString();
  return text.replaceAll("\r\n", "\n");
}

/** One evaluation of a file and of the user's files that it imports. Installed packages are left to Node. */
export class ModuleLoader {
  readonly #entry: string;
  readonly #sources = new Map<string, Source>();
  readonly #modules = new Map<string, Module>();
  readonly #compiled: CompiledModule[] = [];
  #links: (Omit<Link, "exports"> & { readonly target: Module })[] = [];

  /** The path is absolute. */
  constructor(entry: string) {
    this.#entry = entry;
  }

  /** The file looks in `scope` for the names that it does not define, before it looks among the globals. */
  load(scope?: object): Module["exports"] {
    try {
      return this.#evaluate(this.#entry, scope).exports;
    } catch (error) {
      throw this.withSourceLines(error);
    }
  }

  hasChanged(): boolean {
    return [...this.#sources].some(([path, { text }]) => sourceAt(path) !== text);
  }

  /** Returns the text of each file that is used. Stored digests depend on the selection and its order. */
  texts(): string[] {
    const texts = new Map<string, string>();
    const visit = (path: string): void => {
      const source = this.#sources.get(path);
      if (source === undefined || texts.has(path)) return;
      texts.set(path, source.text);
      source.uses.forEach(visit);
    };
    visit(this.#entry);
    return [...texts.values()];
  }

  /** Corrects the stack trace of an error that the loaded code has thrown. */
  withSourceLines(error: unknown): unknown {
    const { stack } = Object(error);
    if (typeof stack !== "string") return error;
    const mapped = this.#compiled.reduce((text, compiled) => compiled.mapStack(text), stack);
    Reflect.set(Object(error), "stack", mapped);
    return error;
  }

  #evaluate(path: string, scope?: object): Module {
    const known = this.#modules.get(path);
    if (known !== undefined) return known;
    const source: Source = { text: sourceAt(path) ?? "", uses: [] };
    const module: Module = { exports: {}, loaded: false };
    this.#sources.set(path, source);
    this.#modules.set(path, module);
    try {
      // Trimming also removes a byte order mark.
      if (path.endsWith(".json")) module.exports = JSON.parse(source.text.trim());
      else this.#run(path, source, module, scope);
      module.loaded = true;
      return module;
    } finally {
      if (!module.loaded) this.#modules.delete(path);
      // In a cycle, exports are incomplete until every file has loaded. A missing name replaces any error
      // that the code has thrown, because it is the likely cause.
      if ([...this.#modules.values()].every(({ loaded }) => loaded)) {
        const links = this.#links.filter(({ target }) => target.loaded);
        checkImports(links.map((link) => ({ ...link, exports: link.target.exports })));
      }
    }
  }

  #ofNode(name: string, nodeRequire: NodeJS.Require): Module["exports"] {
    if (name !== "module" && name !== "node:module") return nodeRequire(name);
    const createRequire = (from: string | URL): NodeJS.Require => this.#createRequire(from);
    return new Proxy(nodeRequire(name), {
      get: (target, key) => (key === "createRequire" ? createRequire : Reflect.get(target, key)),
    });
  }

  /** Node's own `require` would evaluate a second copy of the user's files, and cannot read TypeScript. */
  #createRequire(from: string | URL): NodeJS.Require {
    const nodeRequire = nodeModule.createRequire(from);
    const path = String(from).startsWith("file:") ? fileURLToPath(from) : String(from);
    return Object.assign((specifier: string): unknown => {
      const found = orElse(() => resolveImport(specifier, { path, condition: "require" }), null);
      return found && "own" in found ? this.#evaluate(found.own).exports : nodeRequire(specifier);
    }, nodeRequire);
  }

  #run(path: string, { text, uses }: Source, module: Module, scope?: object): void {
    const compiled = new CompiledModule(path, text);
    this.#compiled.push(compiled);
    const imports = compiled.imports();
    const effects = effectImports(text);
    const starred = new Map<string | undefined, Record<string, unknown>>(
      [...text.matchAll(/\bexport\s*\*\s*from\s*["'](.*?)["']/g)].map(([, name]) => [name, {}]),
    );
    const condition = /^\s*(import|export)\b/m.test(text) ? "import" : "require";
    const nodeRequire = nodeModule.createRequire(path);
    const resolve = (specifier: string): string => {
      const found = resolveImport(specifier, { path, condition });
      return "own" in found ? found.own : nodeRequire.resolve(found.ofNode);
    };
    // A compiled file defines its own exports before it imports anything.
    let ownNames: string[] | undefined;
    const require = (specifier: string): unknown => {
      ownNames ??= Object.keys(Object(module.exports));
      if (/^kafka-trial(\/|$)/.test(specifier)) return KAFKA_TRIAL;
      if (isOnlyTypes(specifier, { path, condition })) return {};
      const found = resolveImport(specifier, { path, condition });
      const names = imports.get(specifier);
      const isUnused = names?.length === 0 && !effects.includes(specifier);
      if ("own" in found && !isUnused) uses.push(found.own);
      let target: Module =
        "own" in found
          ? this.#evaluate(found.own)
          : { exports: this.#ofNode(found.ofNode, nodeRequire), loaded: true };
      const isCommonJs = !("own" in found) || found.own.endsWith(".cjs");
      if (isCommonJs && names?.some(({ name }) => name === "default") && isEsModule(path))
        target = { ...target, exports: withDefault(target.exports, specifier) };
      if (starred.has(specifier)) starred.set(specifier, Object(target.exports));
      if (names) this.#links.push({ importer: path, specifier, names, target });
      return names && !target.loaded && target.exports.__esModule
        ? inCycle(target)
        : target.exports;
    };
    const requireUnused = (specifier: string): unknown =>
      typeImports(text).includes(specifier) && !effects.includes(specifier)
        ? {}
        : require(specifier);
    const meta = importMeta(realpathSync(path), resolve);
    Object.assign(require, { resolve, cache: nodeRequire.cache, main: nodeRequire.main });
    Object.assign(module, {
      require,
      id: meta.filename,
      filename: meta.filename,
      path: meta.dirname,
    });
    const { exports } = module;
    compiled.run({ module, require, requireUnused, meta }, scope);
    // A file may have both `export` and assignments to `exports`, and the former replaces that object.
    if (compiled.isStrict && module.exports !== exports && module.exports?.__esModule)
      for (const [name, value] of Object.entries(exports)) Reflect.set(module.exports, name, value);
    // In a cycle, an export may not be readable yet.
    const conflict = orElse(() => conflictIn([...starred.values()], ownNames ?? []), undefined);
    if (conflict !== undefined)
      throw new SyntaxError(
        `several "export *" in ${basename(path)} have ${conflict}. Export one by name`,
      );
    // Otherwise the empty object would pass for the default export of a file that exports nothing.
    if (compiled.isStrict && module.exports === exports && Reflect.ownKeys(exports).length === 0)
      Object.defineProperty(exports, "__esModule", { value: true });
  }
}

/** Returns a name that has different values in a file's `export *` statements, unless the file has its own. */
function conflictIn(
  starred: readonly Record<string, unknown>[],
  ownNames: readonly string[],
): string | undefined {
  const valuesOf = (name: string): unknown[] =>
    starred.filter((exports) => name in exports).map((exports) => exports[name]);
  return starred
    .flatMap(Object.keys)
    .find(
      (name) => name !== "default" && !ownNames.includes(name) && new Set(valuesOf(name)).size > 1,
    );
}

/** For an ES module, the default export of a CommonJS module is the whole module. */
function withDefault(exports: Module["exports"], specifier: string): Module["exports"] {
  if (!exports?.__esModule || isModuleNamespaceObject(exports)) return exports;
  if (exports.default === exports) return exports;
  if ("default" in exports) {
    throw new SyntaxError(
      `the default import of ${specifier} is ambiguous: it is exports.default in Vitest, and the whole module in Node. Use a named import`,
    );
  }
  const own = Object.getOwnPropertyDescriptors(exports);
  return Object.defineProperties({ default: exports }, own);
}

/** Stands for the exports of an ES module that is still loading, to which `export *` may yet add names. */
function inCycle(module: Module): object {
  const exports: object = new Proxy(module.exports, {
    get(target, name): unknown {
      const value: unknown = Reflect.get(target, name);
      const isUnset = name === "default" ? value === undefined : !(name in target);
      if (isUnset && !module.loaded && typeof name === "string")
        throw new ReferenceError(`Cannot access '${name}' before initialization`);
      return value;
    },
  });
  // `import * as` copies the names that exist now, and finds later ones through the prototype.
  return new Proxy(exports, { getPrototypeOf: () => exports });
}

function importMeta(
  filename: string,
  resolve: (specifier: string) => string,
): Pick<ImportMeta, "url" | "filename" | "dirname" | "resolve"> {
  const url = pathToFileURL(filename).href;
  return {
    url,
    filename,
    dirname: dirname(filename),
    resolve(specifier: string): string {
      const found = specifier.startsWith(".")
        ? orElse(() => resolve(specifier), null)
        : resolve(specifier);
      if (found === null) return new URL(specifier, url).href;
      return isAbsolute(found) ? pathToFileURL(found).href : found.replace(/^(node:)?/, "node:");
    },
  };
}
