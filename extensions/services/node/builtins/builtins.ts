/**
 * Node's built-in modules for an application in a trial.
 *
 * Some are used unchanged. Those that return promises, wait, use threads or access the machine are
 * reimplemented here. Requiring an unsupported module throws an error.
 */

import assert from "node:assert";
import * as buffer from "node:buffer";
import * as constants from "node:constants";
import * as diagnostics from "node:diagnostics_channel";
import * as events from "node:events";
import * as os from "node:os";
import * as path from "node:path";
import * as querystring from "node:querystring";
import * as stringDecoder from "node:string_decoder";
import * as url from "node:url";
import * as util from "node:util";
import { SERVICES } from "../../../../src/scenario/applications/services-schema.ts";
import { load } from "../../../runtime/load.ts";
import type { Paths } from "../paths.ts";
import {
  childProcessesOf,
  datagramsOf,
  domainsOf,
  http2Of,
  inspectorOf,
  threadStreamOf,
  threadsOf,
} from "./absent.ts";
import { asyncHooksOf } from "./async-hooks.ts";
import { cryptoOf, type RandomBytes } from "./chance.ts";
import { consumersOf } from "./consumers.ts";
import { filesOf, type OwnFiles } from "./files.ts";
import { webOf } from "./http/index.ts";
import { readlineOf } from "./lines.ts";
import { type ModuleFunctions, moduleOf } from "./module.ts";
import { netOf, type Surroundings } from "./net.ts";
import type { OwnProcess } from "./process.ts";
import { timerPromises } from "./timers.ts";
import { quietly, vmOf, webStreamsOf } from "./web.ts";
import { zlibOf } from "./zlib.ts";

type Call = (...args: unknown[]) => unknown;
type Table = { readonly [name: string]: unknown };

export interface Machine extends Surroundings {
  readonly random: RandomBytes;
  readonly files: OwnFiles;
  readonly paths: Paths;
  readonly process: OwnProcess;
  readonly console: object;
  readonly performance: object;
  /** Loads one of our own dependencies inside the realm. */
  readonly own: (name: string) => unknown;
  readonly modules: ModuleFunctions;
}

/** Modules that use no clock, threads or promises, and therefore work unchanged. */
const AS_THEY_ARE: { readonly [name: string]: object | undefined } = {
  constants,
  diagnostics_channel: diagnostics,
  "path/win32": path.win32,
  querystring,
  string_decoder: stringDecoder,
  "util/types": util.types,
};

const TWINS: { readonly [name: string]: (machine: Machine) => unknown } = {
  assert: ({ host }) => assertOf(assert, host.asserted),
  "assert/strict": ({ host }) => assertOf(assert.strict, host.asserted),
  async_hooks: asyncHooksOf,
  buffer: ({ realm }) => ({ ...buffer, Blob: realm.global["Blob"], File: realm.global["File"] }),
  child_process: childProcessesOf,
  cluster: () => ({ isMaster: true, isPrimary: true, isWorker: false, workers: {} }),
  console: ({ console }) => console,
  crypto: (machine) => cryptoOf(machine, machine.random),
  dgram: datagramsOf,
  dns: (machine) => ({ ...dnsOf(machine), promises: machine.builtin("dns/promises") }),
  "dns/promises": (machine) => dnsPromisesOf(machine),
  domain: domainsOf,
  events: eventsOf,
  fs: (machine) => filesOf(machine).fs,
  "fs/promises": (machine) => filesOf(machine).promises,
  http: (machine) => webOf(machine, false),
  http2: http2Of,
  https: (machine) => webOf(machine, true),
  inspector: inspectorOf,
  module: (machine) => moduleOf(machine.modules, NAMES, isBuiltin),
  net: (machine) => netOf(machine, false),
  os: ({ host }) => ({ ...osOf(host.name), ...(!host.seesRealHost && FIXED_OS) }),
  url: (machine) => (machine.host.seesRealHost ? url : urlOf(machine.process)),
  path: ({ process }) => pathsOf(process),
  "path/posix": ({ process }) => pathsOf(process),
  perf_hooks: ({ performance }) => performanceOf(performance),
  process: ({ process }) => process,
  punycode: () => quietly("node:punycode"),
  readline: (machine) => readlineOf(machine, false),
  "readline/promises": (machine) => readlineOf(machine, true),
  // The package itself exports Readable, where Node exports Stream.
  stream: ({ own }) => own("readable-stream/lib/stream.js"),
  "stream/consumers": consumersOf,
  "stream/web": webStreamsOf,
  sys: utilOf,
  "thread-stream": (machine) => threadStreamOf(machine, machine.process),
  "stream/promises": ({ builtin }) => (builtin("stream") as Table)["promises"],
  timers: ({ timers, realm }) => ({ ...timers, promises: timerPromises(realm, timers) }),
  "timers/promises": ({ timers, realm }) => timerPromises(realm, timers),
  tls: (machine) => netOf(machine, true),
  trace_events: () => ({ createTracing: () => ({ enable() {}, disable() {}, enabled: false }) }),
  tty: () => ({
    isatty: () => false,
    ReadStream: events.EventEmitter,
    WriteStream: events.EventEmitter,
  }),
  util: utilOf,
  v8: v8Of,
  vm: ({ realm }) => vmOf(realm),
  worker_threads: threadsOf,
  zlib: zlibOf,
};

const NAMES = [...Object.keys(AS_THEY_ARE), ...Object.keys(TWINS)].sort();

function isBuiltin(name: string): boolean {
  return NAMES.includes(name.replace(/^node:/, ""));
}

/** Throws an error in the application's realm if the module is unsupported. */
export function builtinOf(machine: Machine, name: string): unknown {
  const plain = AS_THEY_ARE[name];
  // Copy the module, so that the application cannot modify the shared one.
  const known = plain === undefined ? TWINS[name]?.(machine) : { ...plain };
  if (known !== undefined) return known;
  const text = `node:${name} is not available in a trial; the supported modules are ${NAMES.join(", ")}`;
  throw machine.realm.error(text, { code: "ERR_UNKNOWN_BUILTIN_MODULE" });
}

/** Wraps `assert` so that a failure is reported even if a library catches the error. */
function assertOf(
  module: typeof assert | typeof assert.strict,
  asserted: (observed: string) => void,
): unknown {
  const heard =
    (check: Call) =>
    (...args: unknown[]): unknown => {
      try {
        return check(...args);
      } catch (error) {
        if (error instanceof assert.AssertionError) asserted(error.message);
        throw error;
      }
    };
  const own = heard(module as unknown as Call);
  for (const [name, value] of Object.entries(module)) {
    const isCheck = typeof value === "function" && /^[a-z]/.test(name) && name !== "strict";
    Object.assign(own, { [name]: isCheck ? heard(value as Call) : value });
  }
  return Object.assign(own, { strict: own });
}

/** Promisifies a table of callback-style functions. */
function promisesOf({ realm }: Surroundings, table: Table): object {
  const entries = Object.entries(table).filter(([, value]) => typeof value === "function");
  return Object.fromEntries(
    entries.map(([name, value]) => [name, promisified(realm.global.Promise, value as Call)]),
  );
}

function promisified(Inner: PromiseConstructor, work: Call): Call {
  const own = (work as unknown as { readonly [name: symbol]: Call })[util.promisify.custom];
  if (own !== undefined) return own;
  return function (this: unknown, ...args: unknown[]) {
    return new Inner((resolve, reject) => {
      work.call(this, ...args, (error: unknown, value: unknown) => {
        if (error) reject(error);
        else resolve(value);
      });
    });
  };
}

function utilOf({ realm }: Surroundings): object {
  const promisify = (work: Call) => promisified(realm.global.Promise, work);
  const own = { promisify: Object.assign(promisify, { custom: util.promisify.custom }) };
  return { ...util, ...own };
}

function pathsOf(own: OwnProcess): object {
  const resolve = (...args: string[]) => path.resolve(own.cwd(), ...args);
  const relative = (from: string, to: string) => path.relative(resolve(from), resolve(to));
  const twin: { [name: string]: unknown } = { ...path, resolve, relative };
  twin["posix"] = twin;
  return twin;
}

/** `node:perf_hooks`, with the real-time measurements stubbed out. */
function performanceOf(performance: object): object {
  class PerformanceObserver {
    static readonly supportedEntryTypes = [];
    observe(): void {}
    disconnect(): void {}
  }
  const histogram = { enable: () => true, disable: () => true, reset() {}, percentile: () => 0 };
  const monitorEventLoopDelay = () => ({ ...histogram, min: 0, max: 0, mean: 0, stddev: 0 });
  const constants = {};
  return {
    performance,
    PerformanceObserver,
    monitorEventLoopDelay,
    constants,
    createHistogram: monitorEventLoopDelay,
  };
}

function v8Of(): object {
  const { serialize, deserialize } = load("node:v8") as typeof import("node:v8");
  const heap = { heap_size_limit: 4e9, used_heap_size: 2e7, total_heap_size: 3e7 };
  const calls = { setFlagsFromString: () => undefined, getHeapSpaceStatistics: () => [] };
  return { getHeapStatistics: () => heap, serialize, deserialize, ...calls };
}

function urlOf(own: OwnProcess): object {
  const pathToFileURL = (name: string): URL =>
    url.pathToFileURL(path.isAbsolute(name) ? name : path.join(own.cwd(), name));
  return { ...url, pathToFileURL };
}

const FIXED_OS = {
  homedir: () => "/",
  tmpdir: () => "/tmp",
  type: () => "Linux",
  platform: () => "linux",
  release: () => "6.1.0",
  version: () => "#1 SMP",
  arch: () => "x64",
  machine: () => "x86_64",
  getPriority: () => 0,
};

function osOf(hostname: string): object {
  const idle = { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 };
  return {
    ...os,
    hostname: () => hostname,
    cpus: () => [{ model: "virtual", speed: 2000, times: idle }],
    availableParallelism: () => 1,
    loadavg: () => [0, 0, 0],
    freemem: () => 4e9,
    totalmem: () => 8e9,
    uptime: () => 1000,
    networkInterfaces: () => ({}),
    userInfo: () => ({ username: "app", uid: 1000, gid: 1000, shell: "/bin/sh", homedir: "/" }),
  };
}

/** Every name resolves. An unknown host fails only when connecting. */
function dnsOf({ realm, names }: Surroundings): Table {
  const lookup = (name: string, ...args: unknown[]) => {
    const [options] = args;
    const one = { address: names.addressOf(name), family: 4 };
    const all = typeof options === "object" && options !== null && "all" in options && options.all;
    realm.nextTick(args.at(-1) as Call, all ? [null, [one]] : [null, one.address, one.family]);
  };
  const answer = (name: string, ...args: unknown[]) =>
    realm.nextTick(args.at(-1) as Call, [null, [names.addressOf(name)]]);
  const nothing = (...args: unknown[]) => {
    const error = realm.error("queryX ENODATA", { code: "ENODATA" });
    realm.nextTick(args.at(-1) as Call, [error]);
  };
  // `mongodb+srv://` URLs look up their servers with an SRV query.
  const resolveSrv = (name: string, done: Call) => {
    const [, domain] = /^_mongodb\._tcp\.(.+)/.exec(name) ?? [];
    const server = { name: `db.${domain}`, port: SERVICES.mongodb.port, priority: 0, weight: 0 };
    if (domain === undefined) nothing(done);
    else realm.nextTick(done, [null, [server]]);
  };
  const resolve = (name: string, ...args: unknown[]) => {
    const [type, done] = (args.length === 1 ? ["A", ...args] : args) as [string, Call];
    (type === "A" ? answer : type === "SRV" ? resolveSrv : nothing)(name, done);
  };
  const calls = {
    resolve,
    resolve4: answer,
    resolve6: nothing,
    resolveSrv,
    resolveTxt: nothing,
    resolveMx: nothing,
    resolveCname: nothing,
    reverse: nothing,
  };
  class Resolver {
    setServers(): void {}
    cancel(): void {}
  }
  Object.assign(Resolver.prototype, calls);
  const settings = {
    setDefaultResultOrder: () => undefined,
    getServers: () => [],
    setServers: () => undefined,
  };
  const codes = { NODATA: "ENODATA", NOTFOUND: "ENOTFOUND", ADDRCONFIG: 32, V4MAPPED: 8, ALL: 16 };
  return { lookup, ...calls, ...settings, ...codes, Resolver };
}

function dnsPromisesOf(machine: Machine): object {
  const dns = dnsOf(machine);
  const { lookup: called, ...others } = dns;
  const promises = promisesOf(machine, others);
  const { Promise: Inner } = machine.realm.global;
  const lookup = (name: string, options: object = {}) =>
    new Inner((resolve) => {
      (called as Call)(name, options, (_: null, address: unknown, family?: number) =>
        resolve(Array.isArray(address) ? address : { address, family }),
      );
    });
  class Resolver {}
  Object.assign(Resolver.prototype, promises);
  return { ...promises, lookup, Resolver };
}

/** Reuses Node's EventEmitter, but replaces the helpers that return promises. */
function eventsOf({ realm }: Surroundings): unknown {
  const { Promise: Inner } = realm.global;
  const once = (emitter: events.EventEmitter | EventTarget, name: string) =>
    new Inner((resolve, reject) => {
      if (emitter instanceof EventTarget) {
        emitter.addEventListener(name, (event) => resolve([event]), { once: true });
        return;
      }
      const failed = (error: unknown) => {
        emitter.off(name, happened);
        reject(error);
      };
      const happened = (...args: unknown[]) => {
        emitter.off("error", failed);
        resolve(args);
      };
      emitter.once(name, happened);
      if (name !== "error") emitter.once("error", failed);
    });
  // Older code calls it as a function in order to inherit from it.
  function EventEmitter(this: events.EventEmitter, options: unknown): void {
    (events.EventEmitter as unknown as Call).call(this, options);
  }
  EventEmitter.prototype = events.EventEmitter.prototype;
  Object.setPrototypeOf(EventEmitter, events.EventEmitter);
  /** An async iterator over an emitter's events. */
  const on = (emitter: events.EventEmitter, name: string) => {
    const seen: unknown[] = [];
    const waiting: ((step: object) => void)[] = [];
    const happened = (...args: unknown[]) => {
      const next = waiting.shift();
      if (next === undefined) seen.push(args);
      else next({ value: args, done: false });
    };
    emitter.on(name, happened);
    const iterator = {
      next: () =>
        new Inner((done) => {
          if (seen.length > 0) done({ value: seen.shift(), done: false });
          else waiting.push(done);
        }),
      return() {
        emitter.off(name, happened);
        return Inner.resolve({ value: undefined, done: true });
      },
      [Symbol.asyncIterator]: () => iterator,
    };
    return iterator;
  };
  const { errorMonitor } = events;
  return Object.assign(EventEmitter, {
    once,
    on,
    EventEmitter,
    default: EventEmitter,
    errorMonitor,
  });
}
