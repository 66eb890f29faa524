/** Bridges the differences between fast-check 4 and 5. */
import * as fc from "fast-check";

/** A synchronous property. It is an `IPropertyWithHooks` in fast-check 4, and a `Property` in 5. */
export type Property<Values extends [unknown, ...unknown[]]> = ReturnType<
  typeof fc.property<Values>
>;

/** What an arbitrary's `shrink` returns: a `Stream` in fast-check 4, and a native iterator in 5. */
export type Shrinks<T> = ReturnType<fc.Arbitrary<T>["shrink"]>;

type Plugin = (...args: unknown[]) => {
  onAllRunsComplete?(details: unknown): unknown;
  afterAll?(): unknown;
};

/** The exports that only one of the versions has. */
const { stream, defaultReporter } = fc as unknown as {
  readonly stream?: <T>(values: Iterator<fc.Value<T>>) => Shrinks<T>;
  readonly defaultReporter?: () => Plugin;
};

/** Joins lists of smaller values, and evaluates them lazily. */
export function shrinksOf<T>(...lists: Iterable<fc.Value<T>>[]): Shrinks<T> {
  const values = (function* () {
    for (const list of lists) yield* list;
  })();
  return stream?.(values) ?? (values as unknown as Shrinks<T>);
}

/**
 * Like `fc.assert`, but throws a failure in both versions. fast-check 5 also runs a synchronous property at
 * once, but only rejects a promise, which a synchronous test would never see.
 */
export function assertSynchronously<Values extends [unknown, ...unknown[]]>(
  property: Property<Values>,
  parameters: fc.Parameters<Values>,
): void {
  const all = { ...fc.readConfigureGlobal(), ...parameters } as Record<string, unknown>;
  // A reporter decides by itself whether a failure throws.
  if (all["reporter"] || all["asyncReporter"] || all["noDefaultPlugins"])
    throw new TypeError("assertProperty: cannot have a reporter. Use fc.assert for that");
  if (defaultReporter === undefined) {
    fc.assert(property, parameters);
    return;
  }
  const errors: unknown[] = [];
  let isComplete = false;
  const noting = (hook: () => unknown): unknown => {
    try {
      return hook();
    } catch (error) {
      errors.push(error);
      throw error;
    }
  };
  const watched =
    (plugin: Plugin): Plugin =>
    (...args) => {
      const hooks = plugin(...args);
      return {
        ...hooks,
        onAllRunsComplete: (details) => noting(() => hooks.onAllRunsComplete?.(details)),
        afterAll: () => noting(() => hooks.afterAll?.()),
      };
    };
  // The first plugin's `afterAll` is called last.
  const completion: Plugin = () => ({
    afterAll() {
      isComplete = true;
    },
  });
  const given = (all["plugins"] ?? []) as Plugin[];
  const plugins = [completion, ...[...given, defaultReporter()].map(watched)];
  const options = { ...parameters, plugins, noDefaultPlugins: true } as fc.Parameters<Values>;
  const outcome = Promise.resolve(fc.assert(property, options));
  if (isComplete && errors.length === 0) return;
  outcome.catch(() => {});
  if (errors.length > 0) throw errors[0];
  throw new TypeError("assertProperty: a plugin has not finished. Use await fc.assert for that");
}
