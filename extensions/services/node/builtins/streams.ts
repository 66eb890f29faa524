/** Streams for an application, using its realm's promises and ticks. */
import type * as Streams from "node:stream";
import type { Realm } from "../realm.ts";

export interface OwnModules {
  /** Loads one of our own dependencies inside the realm. */
  readonly own: (name: string) => unknown;
  /** Loads a Node built-in. */
  readonly builtin: (name: string) => unknown;
}

export type StreamModule = typeof Streams;

/**
 * A base class type without its static members, which published declarations cannot name for event
 * emitters.
 */
export type Base<Class> = Class extends new (
  ...args: infer Words
) => infer Made
  ? new (
      ...args: Words
    ) => Made
  : never;

export function streamsOf({ builtin }: OwnModules): StreamModule {
  return builtin("stream") as StreamModule;
}

/** Memoizes a factory per realm. */
export function oncePerRealm<Of extends { readonly realm: Realm }, T>(
  make: (of: Of) => T,
): (of: Of) => T {
  const made = new WeakMap<Realm, T>();
  return (of) => {
    let known = made.get(of.realm);
    if (known === undefined) {
      known = make(of);
      made.set(of.realm, known);
    }
    return known;
  };
}

/**
 * Lets older code inherit from a class by calling it as a function. The constructor's fields are
 * copied onto `this`.
 */
export function callable<C extends abstract new (...args: never[]) => object>(Class: C): C {
  function Callable(this: object, ...args: never[]): object {
    if (new.target !== undefined) return Reflect.construct(Class, args, new.target) as object;
    const made = Reflect.construct(Class, args) as object;
    Object.defineProperties(this, Object.getOwnPropertyDescriptors(made));
    return this;
  }
  Callable.prototype = Class.prototype;
  Object.setPrototypeOf(Callable, Class);
  Object.defineProperty(Callable, "name", { value: Class.name });
  return Callable as unknown as C;
}
