/**
 * Stubs for Node modules that a trial cannot support: child processes, threads, UDP and HTTP/2.
 * They load normally and report an error when used.
 */
import { EventEmitter } from "node:events";
import { promisify } from "node:util";
import { load } from "../../../runtime/load.ts";
import { miss } from "../missed-features.ts";
import type { Surroundings } from "./net.ts";
import type { OwnProcess } from "./process.ts";
import { channelsOf } from "./web.ts";

type Call = (...args: unknown[]) => unknown;

function absence({ realm }: Surroundings, what: string): Error {
  return realm.error(`${what} not available in a trial`, {
    code: "ERR_FEATURE_UNAVAILABLE_ON_PLATFORM",
  });
}

export function childProcessesOf(of: Surroundings): object {
  const { realm } = of;
  const error = () => {
    miss("child processes");
    return absence(of, "child processes are");
  };
  const called: Call = (...args) => {
    const done = args.at(-1);
    const child = Object.assign(new EventEmitter(), {
      stdout: new EventEmitter(),
      stderr: new EventEmitter(),
    });
    const stdin = Object.assign(new EventEmitter(), { write: () => true, end: () => undefined });
    realm.nextTick(() => {
      if (typeof done === "function") done(error(), "", "");
      else child.emit("error", error());
    }, []);
    return Object.assign(child, {
      stdin,
      kill: () => false,
      unref: () => undefined,
      pid: undefined,
    });
  };
  const refused = () => {
    throw error();
  };
  const later = (): Call =>
    Object.assign((...args: unknown[]) => called(...args), {
      [promisify.custom]: () => realm.global.Promise.reject(error()),
    });
  return {
    ChildProcess: EventEmitter,
    exec: later(),
    execFile: later(),
    spawn: called,
    fork: called,
    execSync: refused,
    execFileSync: refused,
    spawnSync: () => ({
      error: error(),
      status: null,
      signal: null,
      pid: 0,
      stdout: null,
      stderr: null,
    }),
  };
}

export function threadsOf(of: Surroundings): object {
  class Worker {
    constructor() {
      miss("worker threads");
      throw absence(of, "worker threads are");
    }
  }
  return {
    ...channelsOf(of),
    Worker,
    isMainThread: true,
    parentPort: null,
    threadId: 0,
    workerData: null,
    resourceLimits: {},
    SHARE_ENV: Symbol.for("nodejs.worker_threads.SHARE_ENV"),
    getEnvironmentData: () => undefined,
    setEnvironmentData: () => undefined,
    markAsUntransferable: () => undefined,
    moveMessagePortToContext: (port: unknown) => port,
    receiveMessageOnPort: () => undefined,
  };
}

/** Replaces the worker thread behind `pino.transport()`. Lines are printed without formatting. */
export function threadStreamOf({ realm }: Surroundings, own: OwnProcess): unknown {
  return class ThreadStream extends EventEmitter {
    writable = true;
    closed = false;
    destroyed = false;
    writableObjectMode = false;

    constructor() {
      super();
      realm.nextTick(() => this.emit("ready"), []);
    }

    write(line: string): boolean {
      own.stdout.write(line);
      return true;
    }

    end(): void {
      this.closed = true;
      this.destroyed = true;
      realm.nextTick(() => this.emit("close"), []);
    }

    flush(done?: () => void): void {
      if (done !== undefined) realm.nextTick(done, []);
    }

    flushSync(): void {}
    ref(): void {}
    unref(): void {}
  };
}

/** Datagrams are silently discarded, which suits typical metrics clients. */
export function datagramsOf({ realm, handles }: Surroundings): object {
  class Socket extends EventEmitter {
    send(...args: unknown[]): void {
      const done = args.at(-1);
      if (typeof done === "function") realm.nextTick(done as Call, [null, 0]);
    }

    bind(...args: unknown[]): this {
      const done = args.find((word) => typeof word === "function");
      if (done !== undefined) this.once("listening", done as () => void);
      handles.add(this);
      realm.nextTick(() => this.emit("listening"), []);
      return this;
    }

    close(done?: () => void): this {
      if (done !== undefined) this.once("close", done);
      handles.delete(this);
      realm.nextTick(() => this.emit("close"), []);
      return this;
    }

    address(): object {
      return { address: "0.0.0.0", family: "IPv4", port: 40_000 };
    }

    unref(): this {
      handles.delete(this);
      return this;
    }

    ref(): this {
      return this;
    }

    setBroadcast(): void {}
  }
  return { Socket, createSocket: () => new Socket() };
}

export function http2Of(of: Surroundings): object {
  const { constants, sensitiveHeaders, getDefaultSettings } = load(
    "node:http2",
  ) as typeof import("node:http2");
  const refused = () => {
    miss("HTTP/2");
    throw absence(of, "HTTP/2 is");
  };
  class Http2ServerRequest {}
  class Http2ServerResponse {}
  const messages = { Http2ServerRequest, Http2ServerResponse };
  const calls = { connect: refused, createServer: refused, createSecureServer: refused };
  return { constants, sensitiveHeaders, getDefaultSettings, ...calls, ...messages };
}

export function inspectorOf(of: Surroundings): object {
  class Session extends EventEmitter {
    connect(): void {}
    disconnect(): void {}
    post(...args: unknown[]): void {
      const done = args.at(-1);
      if (typeof done === "function")
        of.realm.nextTick(done as Call, [absence(of, "the inspector is")]);
    }
  }
  return {
    Session,
    url: () => undefined,
    open: () => undefined,
    close: () => undefined,
    console: {},
  };
}

/** Domains run their callbacks but do not catch errors. */
export function domainsOf(): object {
  const create = () =>
    Object.assign(new EventEmitter(), {
      run: (work: Call, ...args: unknown[]) => work(...args),
      bind: (work: Call) => work,
      add: () => undefined,
      remove: () => undefined,
      enter: () => undefined,
      exit: () => undefined,
    });
  return { create, createDomain: create, active: null };
}
