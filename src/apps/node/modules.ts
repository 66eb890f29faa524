/** The modules of one life of an application: each is run once, within the realm, and nobody else has it. */
import { existsSync, readFileSync, statSync } from "node:fs";
// By this name a bundle has its own.
import * as nodeModule from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { aliased } from "./path-aliases.ts";
import type { Realm } from "./realm.ts";
import { type CompiledModule, compileModule, FOR_REQUIRE } from "./source.ts";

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
  /** Command-line tools ask which files can be loaded. */
  readonly extensions: object;
  main?: unknown;
};

type Exported = { readonly [name: string]: unknown };

type Body = (...words: unknown[]) => unknown;

/** Packages that stand for a module of Node in browsers, or need threads. */
const OWN_TWINS: { readonly [name: string]: string } = {
  "process/": "process",
  "thread-stream": "thread-stream",
};

const EXTENSIONS = [".js", ".json", ".ts", ".mjs", ".cjs", ".mts", ".cts"];

export class Modules {
  readonly #realm: Realm;
  readonly #builtin: (name: string) => unknown;
  readonly #builtins = new Map<string, unknown>();
  readonly #modules = new Map<string, Module>();
  /** The promises of those that wait at their top level. */
  readonly #results = new Map<string, unknown>();
  #main: Module | null = null;

  constructor(realm: Realm, builtin: (name: string) => unknown) {
    this.#realm = realm;
    this.#builtin = builtin;
  }

  /** Runs the application's own module: a promise when it waits at its top level. */
  run(path: string): unknown {
    const run = () => this.#load(path, "main").result;
    const before = this.#awaitedFor(path).filter((one) => one !== path);
    return before.length === 0 ? run() : this.#loadInTurn(before).then(run);
  }

  /** A module's imports in the order in which they run, up to the last one that waits at its top level. */
  #awaitedFor(root: string): string[] {
    const seen = new Set<string>();
    const order: string[] = [];
    const visit = (path: string) => {
      if (!isPath(path) || seen.has(path)) return;
      seen.add(path);
      for (const name of compileModule(path).imports ?? []) visit(placeOf(path, name));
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

  /** What a module exports. */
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
      const text = `${path}: it waits at its top level, so it cannot be loaded by require or in a cycle of imports`;
      throw this.#realm.error(text, { code: "ERR_REQUIRE_ASYNC_MODULE" });
    }
    const module = this.#newModule(path, kind);
    if (as === "main") this.#main = module;
    this.#modules.set(path, module);
    const value = script.runInContext(this.#realm.context) as Body;
    if (kind === "json") module.exports = value;
    else {
      const { exports, require } = module;
      try {
        const result = value.call(exports, exports, require, module, path, dirname(path));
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
    const asModule = this.requireFrom(path, true);
    return {
      id: path,
      filename: path,
      exports: this.#newObject(),
      loaded: false,
      kind,
      meta: { url: pathToFileURL(path).href, filename: path, dirname: dirname(path) },
      // Also `import(new URL(...))`.
      import: (name) =>
        Inner.resolve()
          .then(() => this.#loadInTurn(this.#awaitedFor(placeOf(path, String(name)))))
          .then(() => asModule(String(name))),
      require,
      children: [],
      paths: [],
    };
  }

  #newObject(): object {
    return new (this.#realm.global["Object"] as ObjectConstructor)();
  }

  /** `asModule`: for `import`, which sees the exports of CommonJS as the default. */
  requireFrom(path: string, asModule: boolean): Require {
    const resolve = (name: string) => resolved(path, name);
    // Some libraries ask for their parts at each call.
    const known = new Map<string, { readonly exports: unknown }>();
    const require = (name: string): unknown => {
      let module = known.get(name);
      if (module === undefined) {
        module = this.#find(placeOf(path, name), asModule);
        known.set(name, module);
      }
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
    // Modules that need each other see what is there so far.
    if (!asModule || module.kind === "module") return module;
    return { exports: this.#namespace(module.exports) };
  }

  builtinOf(name: string): unknown {
    let module = this.#builtins.get(name);
    if (module === undefined) {
      module = this.#builtin(name);
      this.#builtins.set(name, module);
    }
    return module;
  }

  readonly #namespaces = new Map<unknown, object>();

  /** As Node shows CommonJS to `import`: the names, and all of it as the default. */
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

function placeOf(from: string, name: string): string {
  if (name !== "bcrypt")
    return OWN_TWINS[name] ?? (name.startsWith("node:") ? name : resolved(from, name));
  // The one native add-on that many services have, and bcryptjs has the same functions and hashes.
  try {
    return resolved(from, "bcryptjs");
  } catch {
    throw new Error(
      "bcrypt is a native add-on; in a trial bcryptjs stands in for it: npm install --save-dev bcryptjs",
    );
  }
}

function isPath(place: string): boolean {
  return place.startsWith("/") || /^[A-Za-z]:\\/.test(place);
}

/** By the folder that asks, and what it asks for: the same in all trials of this process. */
const places = new Map<string, string>();

/** A path, or the name of a module of Node. Throws as Node does. */
function resolved(from: string, name: string): string {
  const question = `${dirname(from)}\0${name}`;
  let place = places.get(question);
  if (place === undefined) {
    place = resolveAnew(nodeModule.createRequire(from), from, name);
    places.set(question, place);
  }
  return place;
}

function resolveAnew(require: NodeJS.Require, from: string, name: string): string {
  if (name.startsWith("file:")) return fileURLToPath(name);
  try {
    return require.resolve(name);
  } catch (error) {
    const found = /^\.{0,2}\//.test(name)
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

/** TypeScript is imported by the name of what it becomes, or by none. */
function sourceOf(path: string): string | null {
  const bare = path.replace(/\.([cm]?)js$/, ".$1ts");
  const candidates = [
    bare,
    ...EXTENSIONS.flatMap((end) => [path + end, join(path, `index${end}`)]),
  ];
  return candidates.find((one) => existsSync(one) && statSync(one).isFile()) ?? null;
}

type Exports = string | null | { readonly [condition: string]: Exports };

/** Packages that only `import` may use name their files under that condition. */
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
