/** The parts of `node:module` that libraries use. */

export interface ModuleFunctions {
  /** Returns the `require` function for a file. */
  readonly requireFrom: (path: string) => unknown;
  /** Throws if the module does not exist. */
  readonly resolve: (from: string, name: string) => string;
}

export function moduleOf(
  { requireFrom, resolve }: ModuleFunctions,
  builtinModules: readonly string[],
  isBuiltin: (name: string) => boolean,
): object {
  const createRequire = (from: unknown) =>
    requireFrom(from instanceof URL ? from.pathname : String(from).replace(/^file:\/\//, ""));
  function Module(this: object, id = ""): void {
    Object.assign(this, { id, exports: {}, children: [], loaded: false, paths: [] });
  }
  /** Some libraries wrap this to observe loading. Our loader never calls it. */
  Module.prototype.require = function (this: { readonly id: string }, name: string) {
    return (requireFrom(this.id) as (name: string) => unknown)(name);
  };
  return Object.assign(Module, {
    Module,
    createRequire,
    builtinModules,
    isBuiltin,
    globalPaths: [],
    _cache: {},
    _extensions: { ".js": () => undefined, ".json": () => undefined, ".node": () => undefined },
    _load: (name: string, parent?: { readonly filename?: string }) =>
      (requireFrom(parent?.filename ?? "/") as (name: string) => unknown)(name),
    _resolveFilename: (name: string, parent?: { readonly filename?: string }) =>
      resolve(parent?.filename ?? "/", name),
    _nodeModulePaths: () => [],
    register: () => undefined,
    syncBuiltinESMExports: () => undefined,
    findSourceMap: () => undefined,
    enableCompileCache: () => undefined,
  });
}
