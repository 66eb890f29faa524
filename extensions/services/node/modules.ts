/** The module loader of one incarnation. Each module runs once inside the realm and is not shared. */

import { existsSync, readFileSync, statSync } from "node:fs";
// Not named `require`, because the bundle defines that itself.
import * as nodeModule from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { getOrCreate } from "../../../src/util/maps.ts";
import { miss } from "./missed-features.ts";
import { type Paths, REAL_PATHS } from "./paths.ts";
import type { Realm } from "./realm.ts";
import { type CompiledModule, compileModule, FOR_REQUIRE } from "./source.ts";
import { aliased } from "./typescript.ts";

interface Module {
  readonly id: string;
  readonly filename: string;
  exports: unknown;
  loaded: boolean;
  readonly kind: CompiledModule["kind"];
  readonly meta: { readonly url: string; readonly filename: string; readonly dirname: string };
  readonly import: (name: string) => Promise<unknown>;
  readonly require: Require;
  readonly children: readonly [];
  readonly paths: readonly [];
}

type Require = ((name: string) => unknown) & {
  readonly resolve: (name: string) => string;
  readonly cache: object;
  /** Command-line tools check this to see which files can be loaded. */
  readonly extensions: object;
  main?: unknown;
};

type Exported = { readonly [name: string]: unknown };

type Body = (...words: unknown[]) => unknown;

/** Packages that are browser shims for a Node module, or that need threads, and their replacements. */
const OWN_TWINS: { readonly [name: string]: string } = {
  "process/": "process",
  "thread-stream": "thread-stream",
};

const EXTENSIONS = [".js", ".json", ".ts", ".mjs", ".cjs", ".mts", ".cts"];

export class Modules {
  readonly #realm: Realm;
  readonly #builtin: (name: string) => unknown;
  readonly #paths: Paths;
  readonly #loading: (path: string) => void;
  readonly #builtins = new Map<string, unknown>();
  readonly #modules = new Map<string, Module>();
  /** The promises of modules with top-level await. */
  readonly #results = new Map<string, unknown>();
  #main: Module | null = null;

  /** All methods take the host's paths. `loading` is called once for each module. */
  constructor(
    realm: Realm,
    paths: Paths,
    builtin: (name: string) => unknown,
    loading: (path: string) => void,
  ) {
    this.#paths = paths;
    this.#loading = loading;
    this.#realm = realm;
    this.#builtin = builtin;
  }

  /** Runs the entry module. Returns a promise if it uses top-level await. */
  run(path: string): unknown {
    const run = () => this.#load(path, "main").result;
    const before = this.#awaitedFor(path).filter((one) => one !== path);
    return before.length === 0 ? run() : this.#loadInTurn(before).then(run);
  }

  /** Returns a module's imports in execution order, up to the last one with top-level await. */
  #awaitedFor(root: string): string[] {
    const seen = new Set<string>();
    const order: string[] = [];
    const visit = (path: string) => {
      if (!isPath(path) || seen.has(path)) return;
      seen.add(path);
      for (const name of compileModule(path).imports ?? []) visit(this.#placeOf(path, name));
      order.push(path);
    };
    visit(root);
    return order.slice(0, order.findLastIndex((path) => compileModule(path).waits) + 1);
  }

  #loadInTurn(paths: readonly string[]): Promise<unknown> {
    return paths.reduce<Promise<unknown>>(
      (before, path) => before.then(() => this.#load(path, "awaited").result),
      this.#realm.global.Promise.resolve(),
    );
  }

  /** Loads a module and returns its exports. */
  load(path: string): unknown {
    return this.#load(path).module.exports;
  }

  #load(
    path: string,
    as?: "main" | "awaited",
  ): { readonly module: Module; readonly result?: unknown } {
    const known = this.#modules.get(path);
    if (known !== undefined) return { module: known, result: this.#results.get(path) };
    const { script, kind, waits } = compileModule(path);
    if (waits && as === undefined) {
      const text = `${this.#paths.shown(path)} uses top-level await, so it cannot be loaded with require or in an import cycle`;
      throw this.#realm.error(text, { code: "ERR_REQUIRE_ASYNC_MODULE" });
    }
    this.#loading(path);
    const module = this.#newModule(path, kind);
    if (as === "main") this.#main = module;
    this.#modules.set(path, module);
    const value = script.runInContext(this.#realm.context) as Body;
    if (kind === "json") module.exports = value;
    else {
      const { exports, require, filename } = module;
      try {
        const result = value.call(exports, exports, require, module, filename, dirname(filename));
        module.loaded = true;
        if (waits) this.#results.set(path, result);
        return { module, result };
      } catch (error) {
        this.#modules.delete(path);
        throw error;
      }
    }
    return { module };
  }

  #newModule(path: string, kind: CompiledModule["kind"]): Module {
    const require = this.requireFrom(path, kind === "module");
    const { Promise: Inner } = this.#realm.global;
    const filename = this.#paths.shown(path);
    return {
      id: filename,
      filename,
      exports: this.#newObject(),
      loaded: false,
      kind,
      meta: { ...getOrCreate(metas, filename, () => metaOf(filename)) },
      // This also accepts `import(new URL(...))`.
      import: (name) =>
        Inner.resolve()
          .then(() => this.#loadInTurn(this.#awaitedFor(this.#placeOf(path, String(name)))))
          .then(() => this.requireFrom(path, true)(String(name))),
      require,
      children: [],
      paths: [],
    };
  }

  #newObject(): object {
    return new (this.#realm.global["Object"] as ObjectConstructor)();
  }

  /** `asModule` is true for `import`, which exposes CommonJS exports as the default export. */
  requireFrom(path: string, asModule: boolean): Require {
    const resolve = (name: string): string => {
      const place = this.#placeOf(path, name, resolved);
      return isPath(place) ? this.#paths.shown(place) : place;
    };
    // Cache the results, because some libraries call require on every invocation.
    const known = new Map<string, { readonly exports: unknown }>();
    const require = (name: string): unknown => {
      const module = getOrCreate(known, name, () =>
        this.#find(this.#placeOf(path, name), asModule),
      );
      return module.exports;
    };
    const extensions = Object.fromEntries(
      [".js", ".json", ".node"].map((ending) => [
        ending,
        (module: { exports: unknown }, file: string) => {
          module.exports = require(file);
        },
      ]),
    );
    return Object.assign(require, { resolve, cache: {}, extensions, main: this.#main });
  }

  /** `name` comes from the application, and so may be one of the paths that it sees. */
  #placeOf(from: string, name: string, find: typeof placeOf = placeOf): string {
    const paths = this.#paths;
    const real = name.startsWith("file:")
      ? pathToFileURL(paths.real(fileURLToPath(name))).href
      : paths.real(name);
    try {
      return find(from, real);
    } catch (error) {
      if (paths === REAL_PATHS) throw error;
      // Node's own error has the real paths, and the frames of this loader.
      const { message, code = "MODULE_NOT_FOUND" } = error as NodeJS.ErrnoException;
      const shown = message.replaceAll(from, paths.shown(from)).replaceAll(real, name);
      throw this.#realm.error(shown, { code });
    }
  }

  #find(place: string, asModule: boolean): { readonly exports: unknown } {
    if (!isPath(place)) {
      const exports = this.builtinOf(place.replace(/^node:/, ""));
      return { exports: asModule ? this.#namespace(exports) : exports };
    }
    const { module } = this.#load(place);
    if (!asModule && module.kind === "module") {
      const own = Object.getOwnPropertyDescriptor(module.exports, FOR_REQUIRE);
      if (own !== undefined) return { exports: (module.exports as Exported)[FOR_REQUIRE] };
    }
    // In an import cycle, modules see each other's partial exports.
    if (!asModule || module.kind === "module") return module;
    return { exports: this.#namespace(module.exports) };
  }

  builtinOf(name: string): unknown {
    return getOrCreate(this.#builtins, name, () => this.#builtin(name));
  }

  readonly #namespaces = new Map<unknown, object>();

  /** Builds the namespace that Node gives a CommonJS import: the named exports plus a default. */
  #namespace(exports: unknown): unknown {
    let namespace = this.#namespaces.get(exports);
    if (namespace === undefined) {
      const hasNames = exports !== null && ["object", "function"].includes(typeof exports);
      const names = hasNames ? { ...(exports as object) } : {};
      namespace = Object.assign(this.#newObject(), names, { default: exports });
      Object.defineProperty(namespace, "__esModule", { value: true });
      this.#namespaces.set(exports, namespace);
    }
    return namespace;
  }
}

/** By the path that a module sees, across all trials in this process. */
const metas = new Map<string, Module["meta"]>();

function metaOf(filename: string): Module["meta"] {
  return { url: pathToFileURL(filename).href, filename, dirname: dirname(filename) };
}

function placeOf(from: string, name: string): string {
  if (name !== "bcrypt")
    return OWN_TWINS[name] ?? (name.startsWith("node:") ? name : resolved(from, name));
  // bcrypt is a common native add-on, and bcryptjs has the same API and hashes.
  try {
    return resolved(from, "bcryptjs");
  } catch {
    miss("a native add-on");
    throw new Error(
      "bcrypt is a native add-on, so a trial uses bcryptjs instead: npm install --save-dev bcryptjs",
    );
  }
}

function isPath(place: string): boolean {
  return place.startsWith("/") || /^[A-Za-z]:\\/.test(place);
}

/** Caches resolutions by importing module and name, across all trials in this process. */
const places = new Map<string, Map<string, string>>();

/** Resolves to a path or a built-in module's name. Throws like Node if there is none. */
function resolved(from: string, name: string): string {
  const ofModule = getOrCreate(places, from, () => new Map<string, string>());
  return getOrCreate(ofModule, name, () =>
    resolveAgain(nodeModule.createRequire(from), from, name),
  );
}

function resolveAgain(require: NodeJS.Require, from: string, name: string): string {
  if (name.startsWith("file:")) return fileURLToPath(name);
  try {
    return require.resolve(name);
  } catch (error) {
    const found = /^(\.{0,2}\/|\.\.?$)/.test(name)
      ? sourceOf(join(dirname(from), name))
      : (importOnly(require, name) ?? aliasedSource(from, name));
    if (found === null) throw error;
    return found;
  }
}

function aliasedSource(from: string, name: string): string | null {
  if (!/\.[cm]?tsx?$/.test(from)) return null;
  for (const place of aliased(from, name)) {
    const source = sourceOf(place);
    if (source !== null) return source;
  }
  return null;
}

/** Finds the TypeScript source for an import with a .js extension or none. */
function sourceOf(path: string): string | null {
  const bare = path.replace(/\.([cm]?)js$/, ".$1ts");
  const candidates = [
    bare,
    ...EXTENSIONS.flatMap((end) => [path + end, join(path, `index${end}`)]),
  ];
  return candidates.find((one) => existsSync(one) && statSync(one).isFile()) ?? null;
}

type Exports = string | null | { readonly [condition: string]: Exports };

/** Resolves an ESM-only package, whose exports use the `import` condition. */
function importOnly(require: NodeJS.Require, name: string): string | null {
  const parts = name.split("/");
  const own = parts.splice(0, name.startsWith("@") ? 2 : 1).join("/");
  const entry = parts.length === 0 ? "." : `./${parts.join("/")}`;
  for (const folder of require.resolve.paths(own) ?? []) {
    const file = join(folder, own, "package.json");
    if (!existsSync(file)) continue;
    const { exports = null } = JSON.parse(readFileSync(file, "utf8")) as {
      readonly exports?: Exports;
    };
    const target = targetOf(exports, entry);
    return target === null ? null : join(folder, own, target);
  }
  return null;
}

function targetOf(exports: Exports, entry: string): string | null {
  if (exports === null) return null;
  if (typeof exports === "string") return entry === "." ? exports : null;
  const isMap = Object.keys(exports).some((key) => key.startsWith("."));
  let target: Exports | undefined = isMap ? exports[entry] : entry === "." ? exports : null;
  while (typeof target === "object" && target !== null) {
    target = target["node"] ?? target["import"] ?? target["default"];
  }
  return target ?? null;
}
