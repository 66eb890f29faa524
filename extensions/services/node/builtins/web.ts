/**
 * Node's web APIs: `fetch` from undici, streams from their reference implementation, and signals
 * and channels on the simulated clock. Each is loaded on first use, because most applications need
 * none of them.
 */
import { EventEmitter } from "node:events";
import { load } from "../../../runtime/load.ts";
import type { Realm } from "../realm.ts";
import type { Surroundings } from "./net.ts";
import { type Base, oncePerRealm } from "./streams.ts";
import { compressed } from "./zlib.ts";

type Table = { readonly [name: string]: unknown };

const OF_FETCH = ["fetch", "Headers", "Request", "Response", "FormData"] as const;
/** These are globals only in some releases of Node. */
const OF_LATER_FETCH = ["WebSocket", "CloseEvent", "EventSource", "MessageEvent"] as const;

const OF_STREAMS = [
  "ReadableStream",
  "ReadableStreamDefaultReader",
  "ReadableStreamBYOBReader",
  "ReadableStreamBYOBRequest",
  "ReadableByteStreamController",
  "ReadableStreamDefaultController",
  "TransformStream",
  "TransformStreamDefaultController",
  "WritableStream",
  "WritableStreamDefaultController",
  "WritableStreamDefaultWriter",
  "ByteLengthQueuingStrategy",
  "CountQueuingStrategy",
] as const;

/** Returns a lazy factory for each global. */
export function webGlobals(of: Surroundings): { readonly [name: string]: () => unknown } {
  const there = globalThis as unknown as Table;
  const later = OF_LATER_FETCH.filter((name) => there[name] !== undefined);
  const undici = () => of.own("undici") as Table;
  const entries: [string, () => unknown][] = [
    ...[...OF_FETCH, ...later].map(
      (name) => [name, () => undici()[name]] as [string, () => unknown],
    ),
    ...[...OF_STREAMS, ...MORE_STREAMS].map(
      (name) => [name, () => webStreamsOf(of)[name]] as [string, () => unknown],
    ),
    ...(["MessageChannel", "MessagePort", "BroadcastChannel"] as const).map(
      (name) => [name, () => channelsOf(of)[name]] as [string, () => unknown],
    ),
    ["AbortSignal", () => signalsOf(of)],
  ];
  return Object.fromEntries(entries);
}

const MORE_STREAMS = [
  "TextEncoderStream",
  "TextDecoderStream",
  "CompressionStream",
  "DecompressionStream",
] as const;

const TEXTS = `(function (TransformStream, TextEncoder, TextDecoder, compressed, collect) {
  const one = (transform, flush) => new TransformStream({ transform, flush });
  const whole = (work) => {
    const parts = [];
    return one((part) => void parts.push(part), (to) => to.enqueue(work(collect(parts))));
  };
  return {
    TextEncoderStream: class TextEncoderStream {
      constructor() {
        const encoder = new TextEncoder();
        return Object.assign(one((text, to) => to.enqueue(encoder.encode(text))), { encoding: "utf-8" });
      }
    },
    TextDecoderStream: class TextDecoderStream {
      constructor(encoding, options) {
        const decoder = new TextDecoder(encoding, options);
        const add = (text, to) => { if (text !== "") to.enqueue(text); };
        return Object.assign(one((bytes, to) => add(decoder.decode(bytes, { stream: true }), to),
          (to) => add(decoder.decode(), to)), { encoding: decoder.encoding });
      }
    },
    CompressionStream: class CompressionStream {
      constructor(format) { return whole((bytes) => compressed(format, bytes, true)); }
    },
    DecompressionStream: class DecompressionStream {
      constructor(format) { return whole((bytes) => compressed(format, bytes, false)); }
    },
  };
})`;

/** `node:stream/web` */
export const webStreamsOf = oncePerRealm((of: Surroundings): Table => {
  const polyfill = of.own("web-streams-polyfill") as Table;
  const make = of.realm.evaluate(TEXTS) as (...args: unknown[]) => Table;
  const collect = (parts: readonly Uint8Array[]) => Buffer.concat(parts);
  const texts = make(polyfill["TransformStream"], TextEncoder, TextDecoder, compressed, collect);
  return { ...Object.fromEntries(OF_STREAMS.map((name) => [name, polyfill[name]])), ...texts };
});

/** `AbortSignal`, with timeouts in virtual time. */
const signalsOf = oncePerRealm(({ realm, timers }: Surroundings) => {
  function Signal(): never {
    throw new realm.global.TypeError("Illegal constructor");
  }
  Signal.prototype = AbortSignal.prototype;
  Object.defineProperty(Signal, "name", { value: "AbortSignal" });
  return Object.assign(Signal, {
    abort: (reason?: unknown) => AbortSignal.abort(reason),
    any: (signals: AbortSignal[]) => {
      const controller = new AbortController();
      for (const signal of signals) {
        const abort = () => controller.abort(signal.reason);
        if (signal.aborted) abort();
        else signal.addEventListener("abort", abort, { once: true });
      }
      return controller.signal;
    },
    timeout(milliseconds: number) {
      const controller = new AbortController();
      const text = "The operation was aborted due to timeout";
      const abort = () => controller.abort(new DOMException(text, "TimeoutError"));
      timers.setTimeout(abort, milliseconds).unref();
      return controller.signal;
    },
  });
});

type Heard = (event: { readonly data: unknown }) => void;

/** One end of a message channel. Messages are copied and delivered in a later turn. */
const Emitter: Base<typeof EventEmitter> = EventEmitter;

class Port extends Emitter {
  onmessage: Heard | null = null;
  _peers: () => Iterable<Port> = () => [];
  _of: Surroundings;

  constructor(of: Surroundings) {
    super();
    this._of = of;
  }

  postMessage(value: unknown): void {
    const copy = (this._of.realm.global["structuredClone"] as typeof structuredClone)(value);
    for (const peer of this._peers()) this._of.timers.setImmediate(() => peer._onMessage(copy));
  }

  _onMessage(data: unknown): void {
    this.emit("message", data);
    this.onmessage?.({ data });
  }

  addEventListener(name: string, listener: Heard): void {
    this.on(name, (data: unknown) => listener({ data }));
  }

  removeEventListener(name: string, _listener: Heard): void {
    this.removeAllListeners(name);
  }

  close(): void {
    this._peers = () => [];
    this._of.realm.nextTick(() => this.emit("close"), []);
  }

  start(): void {}
  ref(): void {}
  unref(): void {}
}

export const channelsOf = oncePerRealm((of: Surroundings) => {
  const named = new Map<string, Set<Port>>();
  class MessagePort extends Port {
    constructor() {
      super(of);
    }
  }
  class MessageChannel {
    readonly port1 = new MessagePort();
    readonly port2 = new MessagePort();
    constructor() {
      this.port1._peers = () => [this.port2];
      this.port2._peers = () => [this.port1];
    }
  }
  class BroadcastChannel extends Port {
    readonly name: string;
    constructor(name: string) {
      super(of);
      this.name = String(name);
      const all = named.get(this.name) ?? new Set();
      named.set(this.name, all.add(this));
      this._peers = () => [...all].filter((one) => one !== this);
    }
    override close(): void {
      named.get(this.name)?.delete(this);
      super.close();
    }
  }
  return { MessagePort, MessageChannel, BroadcastChannel };
});

/** Loads a host module with its deprecation warning suppressed. */
export function quietly(name: string): unknown {
  const before = process.noDeprecation;
  process.noDeprecation = true;
  try {
    return load(name);
  } finally {
    process.noDeprecation = before as boolean;
  }
}

/** `node:vm`, for contexts that the application creates itself. */
export function vmOf(realm: Realm): object {
  const vm = load("node:vm") as typeof import("node:vm");
  class Script extends vm.Script {
    override runInThisContext(options?: object): unknown {
      return this.runInContext(realm.context, options);
    }
  }
  const runInThisContext = (code: string, options?: object | string) =>
    vm.runInContext(code, realm.context, options);
  return { ...vm, Script, runInThisContext };
}
