/** A realm's globals, with time and randomness taken from the simulation. */

import { Script } from "node:vm";
import type { Paths } from "../paths.ts";
import type { Realm } from "../realm.ts";
import { isCompiled } from "../source.ts";

/**
 * Time, randomness and errors are intrinsics of the realm, so they have to be patched from inside
 * it.
 */
const INTRINSICS = new Script(
  `(function (now, random, isError, isCompiled, textOf) {
  const RealDate = Date;
  function VirtualDate(...args) {
    if (new.target === undefined) return new RealDate(now()).toString();
    return Reflect.construct(RealDate, args.length === 0 ? [now()] : args, new.target);
  }
  Object.setPrototypeOf(VirtualDate, RealDate);
  Object.defineProperty(VirtualDate, "name", { value: "Date" });
  Object.defineProperty(VirtualDate, "length", { value: 7 });
  VirtualDate.prototype = RealDate.prototype;
  VirtualDate.now = now;
  RealDate.prototype.constructor = VirtualDate;
  globalThis.Date = VirtualDate;
  Math.random = random;
  const { hasInstance } = Symbol;
  const ordinary = Function.prototype[hasInstance];
  // Node's own functions throw errors of the outer world.
  Object.defineProperty(Error, hasInstance, {
    value(error) {
      return ordinary.call(this, error) || (this === Error && isError(error));
    },
  });
  // V8 queues a reaction in the world of its handler, so catch(console.error) would run outside of the trial.
  const { then } = Promise.prototype;
  const Own = Function;
  const inner = (handler) =>
    typeof handler !== "function" || handler instanceof Own ? handler : (value) => handler(value);
  Promise.prototype.then = function (fulfilled, rejected) {
    return then.call(this, inner(fulfilled), inner(rejected));
  };
  // Applications log and send their stacks, and the frames below theirs differ between a run and a campaign.
  Error.prepareStackTrace = (error, frames) =>
    [Error.prototype.toString.call(error)]
      .concat(frames.filter((frame) => isCompiled(frame.getFileName())).map(textOf))
      .join("\\n    at ");
  // Garbage collection is nondeterministic, so applications must not observe it.
  globalThis.FinalizationRegistry = class FinalizationRegistry {
    register() {}
    unregister() { return false; }
  };
  globalThis.WeakRef = class WeakRef {
    #target;
    constructor(target) { this.#target = target; }
    deref() { return this.#target; }
  };
  // It compiles on threads otherwise, and is ready when it likes.
  const { Module, Instance } = WebAssembly;
  WebAssembly.compile = async (bytes) => new Module(bytes);
  WebAssembly.instantiate = async (source, imports) => {
    if (source instanceof Module) return new Instance(source, imports);
    const module = new Module(source);
    return { module, instance: new Instance(module, imports) };
  };
  delete WebAssembly.compileStreaming;
  delete WebAssembly.instantiateStreaming;
  Atomics.wait = () => { throw new TypeError("Atomics.wait would stop the simulation"); };
})`,
  { filename: "kafka-trial:globals" },
);

/** These come from the host realm, because `Buffer` works only with the host's binary types. */
const BINARY = [
  "ArrayBuffer",
  "DataView",
  "Uint8Array",
  "Int8Array",
  "Uint8ClampedArray",
  "Uint16Array",
  "Int16Array",
  "Uint32Array",
  "Int32Array",
  "Float32Array",
  "Float64Array",
  "BigInt64Array",
  "BigUint64Array",
];
/** These need no clock, queue or network, and work unchanged. */
const PLAIN = [
  "AbortController",
  "Buffer",
  "CustomEvent",
  "DOMException",
  "Event",
  "EventTarget",
  "TextDecoder",
  "TextEncoder",
  "URL",
  "URLSearchParams",
  "atob",
  "btoa",
  "structuredClone",
];

interface Chance {
  /** The machine's wall clock in milliseconds. */
  readonly now: () => number;
  /** Returns a number in [0, 1). */
  readonly random: () => number;
}

export function setGlobals(
  realm: Realm,
  paths: Paths,
  { now, random }: Chance,
  own: { readonly [name: string]: unknown },
  /** Globals that are created on first access. */
  later: { readonly [name: string]: () => unknown },
): void {
  const isError = (error: unknown) =>
    Object.prototype.toString.call(error) === "[object Error]" || error instanceof DOMException;
  const textOf = (frame: NodeJS.CallSite): string =>
    String(frame).replace(frame.getFileName() as string, (path) => paths.inStack(path));
  INTRINSICS.runInContext(realm.context)(now, random, isError, isCompiled, textOf);
  const outer = globalThis as unknown as { readonly [name: string]: unknown };
  const set = (name: string, value: unknown) => {
    Object.defineProperty(realm.global, name, {
      value,
      writable: true,
      configurable: true,
      enumerable: false,
    });
  };
  for (const name of [...BINARY, ...PLAIN]) if (outer[name] !== undefined) set(name, outer[name]);
  for (const [name, value] of Object.entries(own)) set(name, value);
  for (const [name, make] of Object.entries(later)) {
    Object.defineProperty(realm.global, name, {
      get() {
        const value = make();
        set(name, value);
        return value;
      },
      set: (value) => set(name, value),
      configurable: true,
      enumerable: false,
    });
  }
  set("global", realm.global);
}
