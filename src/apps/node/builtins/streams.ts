/** The streams of an application: their promises and ticks are those of its realm. */
import type * as Streams from "node:stream";
import type { Realm } from "../realm.ts";

export interface OwnModules {
  /** A module of a package of this tool, run within the realm. */
  readonly own: (name: string) => unknown;
  /** One of Node's own. */
  readonly builtin: (name: string) => unknown;
}

export type StreamModule = typeof Streams;

/** A class to derive from, without what it has itself: published types cannot name that of event emitters. */
export type Base<Class> = Class extends new (
  ...words: infer Words
) => infer Made
  ? new (
      ...words: Words
    ) => Made
  : never;

export function streamsOf({ builtin }: OwnModules): StreamModule {
  return builtin("stream") as StreamModule;
}

/** What is made once for each realm. */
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
 * A class that older code may call as a function, to derive from it: what its constructor makes is put on
 * the object that there is.
 */
export function callable<C extends abstract new (...words: never[]) => object>(Class: C): C {
  function Callable(this: object, ...words: never[]): object {
    if (new.target !== undefined) return Reflect.construct(Class, words, new.target) as object;
    const made = Reflect.construct(Class, words) as object;
    Object.defineProperties(this, Object.getOwnPropertyDescriptors(made));
    return this;
  }
  Callable.prototype = Class.prototype;
  Object.setPrototypeOf(Callable, Class);
  Object.defineProperty(Callable, "name", { value: Class.name });
  return Callable as unknown as C;
}
