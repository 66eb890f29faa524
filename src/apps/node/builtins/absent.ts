/**
 * Modules of Node whose work needs what a trial has not: other processes, threads, datagrams, HTTP/2.
 * They can be loaded, and say so when they are used.
 */
import { EventEmitter } from "node:events";
import { promisify } from "node:util";
import { load } from "../../load.ts";
import type { Surroundings } from "./net.ts";
import type { OwnProcess } from "./process.ts";
import { channelsOf } from "./web.ts";

type Call = (...words: unknown[]) => unknown;

function absence({ realm }: Surroundings, what: string): Error {
  return realm.error(`${what} not there in a trial`, {
    code: "ERR_FEATURE_UNAVAILABLE_ON_PLATFORM",
  });
}

export function childProcessesOf(of: Surroundings): object {
  const { realm } = of;
  const error = () => absence(of, "other processes are");
  const called: Call = (...words) => {
    const done = words.at(-1);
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
    Object.assign((...words: unknown[]) => called(...words), {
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
      throw absence(of, "threads are");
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

/** What `pino.transport()` hands its lines to: a thread that formats them. Here they are printed as they are. */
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

/** Datagrams are sent, and nobody gets them, as it is with most that collect metrics. */
export function datagramsOf({ realm, handles }: Surroundings): object {
  class Socket extends EventEmitter {
    send(...words: unknown[]): void {
      const done = words.at(-1);
      if (typeof done === "function") realm.nextTick(done as Call, [null, 0]);
    }

    bind(...words: unknown[]): this {
      const done = words.find((word) => typeof word === "function");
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
    post(...words: unknown[]): void {
      const done = words.at(-1);
      if (typeof done === "function")
        of.realm.nextTick(done as Call, [absence(of, "an inspector is")]);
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

/** What runs in a domain runs; its errors are those of the process. */
export function domainsOf(): object {
  const create = () =>
    Object.assign(new EventEmitter(), {
      run: (work: Call, ...words: unknown[]) => work(...words),
      bind: (work: Call) => work,
      add: () => undefined,
      remove: () => undefined,
      enter: () => undefined,
      exit: () => undefined,
    });
  return { create, createDomain: create, active: null };
}
