/**
 * `node:net` and `node:tls` over the simulated network. Sockets reach only the trial's brokers and
 * other machines.
 *
 * TLS does not encrypt, because there is no eavesdropper in a trial.
 */
import { EventEmitter } from "node:events";
import * as net from "node:net";
import type { Duplex as AnyDuplex } from "node:stream";
import type { CloseReason } from "../../../../src/sim/index.ts";
import type {
  ApplicationHost,
  SocketHandler,
  VirtualSocket,
} from "../../host/application-runtime.ts";
import type { Realm } from "../realm.ts";
import type { HostNames } from "./names.ts";
import {
  type Base,
  type OwnModules,
  oncePerRealm,
  type StreamModule,
  streamsOf,
} from "./streams.ts";
import type { Timers } from "./timers.ts";

export interface Address {
  readonly host?: string;
  readonly hostname?: string;
  readonly port?: number | string;
  readonly timeout?: number;
  readonly path?: string;
  /** An existing connection to upgrade to TLS. */
  readonly socket?: AnyDuplex;
  readonly signal?: AbortSignal;
  readonly allowHalfOpen?: boolean;
}

export type Done = ((...args: unknown[]) => void) | undefined;

export interface Surroundings extends OwnModules {
  readonly realm: Realm;
  readonly host: ApplicationHost;
  readonly timers: Timers;
  readonly names: HostNames;
  /** The timers, sockets and servers that keep the process alive. */
  readonly handles: Set<object>;
}

const ERRORS: { readonly [reason in CloseReason]?: string } = {
  refused: "ECONNREFUSED",
  reset: "ECONNRESET",
  timeout: "ETIMEDOUT",
};

const HIGH_WATER_MARK = 65_536;
const SECURE = { getProtocol: "TLSv1.3", getPeerCertificate: {}, getCipher: { name: "none" } };

/** Creates the Socket class, or TLSSocket if `secure` is true. */
function makeSocketClass(of: Surroundings, secure: boolean) {
  const Duplex: Base<StreamModule["Duplex"]> = streamsOf(of).Duplex;
  const { realm, host, timers, handles, names } = of;
  return class Socket extends Duplex {
    connecting = false;
    bytesRead = 0;
    bytesWritten = 0;
    remoteAddress: string | undefined;
    remotePort: number | undefined;
    remoteFamily: string | undefined;
    localAddress = "10.0.0.1";
    localPort = 40_000;
    timeout = 0;
    encrypted = secure;
    authorized = secure;
    alpnProtocol = false;
    _virtual: VirtualSocket | null = null;
    _idle: unknown = null;
    /** Callbacks to run once connected. */
    _unsent: (() => void)[] = [];

    constructor(options?: Address | null) {
      const { allowHalfOpen = false } = options ?? {};
      super({ allowHalfOpen, highWaterMark: HIGH_WATER_MARK });
      const { signal } = options ?? {};
      signal?.addEventListener("abort", () => this.destroy(signal.reason), { once: true });
    }

    get readyState(): string {
      if (this.connecting) return "opening";
      if (this.destroyed || this._virtual === null) return "closed";
      return this.writable ? "open" : "readOnly";
    }

    get pending(): boolean {
      return this.connecting || this._virtual === null;
    }

    get bufferSize(): number {
      return this.writableLength;
    }

    connect(...args: unknown[]): this {
      const { address, done } = addressOf(args);
      const name = names.nameOf(address.host ?? "localhost");
      const port = Number(address.port);
      this.connecting = true;
      handles.add(this);
      if (done !== undefined) this.once(secure ? "secureConnect" : "connect", done);
      if (address.timeout !== undefined) this.setTimeout(address.timeout);
      const place = address.path ?? `${name}:${port}`;
      this._virtual =
        address.path === undefined ? host.connect(name, port, this._handler(name, port)) : null;
      if (this._virtual === null) realm.nextTick(() => this._ended("refused", place), []);
      return this;
    }

    /** Attaches a connection that a server has accepted. */
    _accept(virtual: VirtualSocket, from: string): SocketHandler {
      this._virtual = virtual;
      handles.add(this);
      this._at(names.addressOf(from), 40_000);
      return this._handler(from, 40_000);
    }

    _handler(name: string, port: number): SocketHandler {
      return {
        opened: () => realm.turn(() => this._opened(name, port)),
        received: (bytes) => realm.turn(() => this._received(bytes)),
        finished: () => realm.turn(() => this._finished()),
        ended: (reason) => realm.turn(() => this._ended(reason, `${name}:${port}`)),
      };
    }

    _at(address: string, port: number): void {
      this.remoteAddress = address;
      this.remotePort = port;
      this.remoteFamily = "IPv4";
    }

    _opened(name: string, port: number): void {
      if (this.destroyed) return;
      this.connecting = false;
      this._at(names.addressOf(name), port);
      this.emit("lookup", null, this.remoteAddress, 4, name);
      for (const write of this._unsent.splice(0)) write();
      this.emit("connect");
      if (secure) this.emit("secureConnect");
      this.emit("ready");
    }

    _received(bytes: Uint8Array): void {
      if (this.destroyed) return;
      this.bytesRead += bytes.length;
      this._active();
      this.push(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
    }

    /** Emits the end of the stream even if nothing is reading it. */
    _finished(): void {
      if (this.destroyed || this.readableEnded) return;
      this.push(null);
      this.read(0);
    }

    _ended(reason: CloseReason, address: string): void {
      if (this.destroyed) return;
      const wasConnecting = this.connecting;
      this._virtual = null;
      const code = ERRORS[reason] ?? (wasConnecting ? "ECONNRESET" : undefined);
      if (code === undefined) {
        this._finished();
        return;
      }
      const syscall = wasConnecting ? "connect" : "read";
      const text = wasConnecting ? `connect ${code} ${address}` : `read ${code}`;
      const [, host = "", port = ""] = /^(.*):(\d+)$/.exec(address) ?? [];
      const place = wasConnecting ? { address: names.addressOf(host), port: Number(port) } : {};
      this.destroy(realm.error(text, { code, syscall, errno: -111, ...place }));
    }

    override _read(): void {}

    override _write(data: Buffer, _encoding: BufferEncoding, done: (error?: Error) => void): void {
      if (this.connecting) {
        this._unsent.push(() => this._write(data, _encoding, done));
        return;
      }
      if (this._virtual === null) {
        done(realm.error("write EPIPE", { code: "EPIPE", syscall: "write", errno: -32 }));
        return;
      }
      this.bytesWritten += data.length;
      this._active();
      // Copy the data, because the writer may reuse its buffer.
      this._virtual.write(new Uint8Array(data));
      done();
    }

    override _writev(chunks: { chunk: Buffer }[], done: (error?: Error) => void): void {
      const all = Buffer.concat(chunks.map(({ chunk }) => chunk));
      this._write(all, "binary", done);
    }

    override _final(done: (error?: Error) => void): void {
      if (this.connecting) {
        this._unsent.push(() => this._final(done));
        return;
      }
      this._virtual?.finish();
      done();
    }

    override _destroy(error: Error | null, done: (error: Error | null) => void): void {
      this.connecting = false;
      this._unsent = [];
      handles.delete(this);
      this._virtual?.end();
      this._virtual = null;
      this.setTimeout(0);
      done(error);
    }

    destroySoon(): void {
      if (this.writable) this.end();
      if (this.writableFinished) this.destroy();
      else this.once("finish", () => this.destroy());
    }

    resetAndDestroy(): this {
      return this.destroy();
    }

    setTimeout(milliseconds: number, done?: () => void): this {
      this.timeout = milliseconds;
      if (done !== undefined) {
        if (milliseconds === 0) this.off("timeout", done);
        else this.once("timeout", done);
      }
      this._active();
      return this;
    }

    /** Restarts the idle timeout. */
    _active(): void {
      if (this._idle !== null) timers.clearTimeout(this._idle);
      this._idle = null;
      if (!(this.timeout > 0)) return;
      this._idle = timers.setTimeout(() => this.emit("timeout"), this.timeout).unref();
    }

    ref(): this {
      if (this._virtual !== null) handles.add(this);
      return this;
    }

    unref(): this {
      handles.delete(this);
      return this;
    }

    address(): object {
      return { address: this.localAddress, family: "IPv4", port: this.localPort };
    }

    /** Upgrades an existing connection to TLS, passing its bytes through unchanged. */
    _over(plain: AnyDuplex): this {
      this._virtual = {
        write: (bytes) => void plain.write(Buffer.from(bytes)),
        finish: () => void plain.end(),
        end: () => void plain.destroy(),
      };
      handles.add(this);
      plain.on("data", (bytes: Buffer) => this._received(bytes));
      plain.on("end", () => this._finished());
      plain.on("error", (error) => this.destroy(error));
      plain.on("close", () => this._finished());
      realm.nextTick(() => this._opened("localhost", 443), []);
      return this;
    }
  };
}

export const socketsOf = oncePerRealm((of: Surroundings) => {
  const Socket = makeSocketClass(of, false);
  const TLSSocket = makeSocketClass(of, true);
  for (const One of [Socket, TLSSocket]) {
    withoutEffect(One, "setKeepAlive setNoDelay setServername disableRenegotiation enableTrace");
  }
  for (const [name, answer] of Object.entries(SECURE)) {
    Object.defineProperty(TLSSocket.prototype, name, { value: () => answer });
  }
  return { Socket, TLSSocket };
});

export type Socket = InstanceType<ReturnType<typeof makeSocketClass>>;

/** Adds no-op methods. */
export function withoutEffect(to: { readonly prototype: object }, names: string): void {
  for (const name of names.split(" ")) {
    Object.defineProperty(to.prototype, name, {
      configurable: true,
      writable: true,
      value(this: unknown) {
        return this;
      },
    });
  }
}

/** `(port, host, done)`, `(path, done)` or `(options, done)`. */
function addressOf(args: readonly unknown[]): { address: Address; done: Done } {
  const done = args.find((word) => typeof word === "function") as Done;
  const [first, second] = args;
  if (typeof first === "object" && first !== null) return { address: first as Address, done };
  if (Number.isNaN(Number(first))) return { address: { path: String(first) }, done };
  const host = typeof second === "string" ? { host: second } : {};
  return { address: { port: Number(first), ...host }, done };
}

/** The first port assigned to a server that does not specify one. */
const FIRST_FREE_PORT = 40_001;
const nextPorts = new WeakMap<Realm, number>();

export class Server extends EventEmitter {
  listening = false;
  maxConnections: number | undefined;
  readonly _of: Surroundings;
  readonly _secure: boolean;
  readonly _sockets = new Set<Socket>();
  _port = 0;
  _path: string | null = null;
  _stop: (() => void) | null = null;

  constructor(of: Surroundings, secure: boolean, options: unknown, listener: unknown) {
    super();
    this._of = of;
    this._secure = secure;
    const heard = typeof options === "function" ? options : listener;
    const event = this._event();
    if (typeof heard === "function") this.on(event, heard as () => void);
  }

  /** The event for which the constructor's callback is registered. */
  _event(): string {
    return this._secure ? "secureConnection" : "connection";
  }

  listen(...args: unknown[]): this {
    const { address, done } = addressOf(args);
    const { realm, host, handles } = this._of;
    if (done !== undefined) this.once("listening", done);
    this._path = address.path ?? null;
    const free = nextPorts.get(realm) ?? FIRST_FREE_PORT;
    this._port = Number(address.port ?? 0) || free;
    if (this._port === free) nextPorts.set(realm, free + 1);
    if (this._path === null) {
      this._stop = host.listen(this._port, (virtual, from) => this._accepted(virtual, from));
      if (this._stop === null) {
        const text = `listen EADDRINUSE: address already in use :::${this._port}`;
        const details = { code: "EADDRINUSE", syscall: "listen", port: this._port, errno: -98 };
        realm.nextTick(() => this.emit("error", realm.error(text, details)), []);
        return this;
      }
    }
    this.listening = true;
    handles.add(this);
    realm.nextTick(() => this.emit("listening"), []);
    return this;
  }

  _accepted(virtual: VirtualSocket, from: string): SocketHandler {
    const { Socket, TLSSocket } = socketsOf(this._of);
    const socket = new (this._secure ? TLSSocket : Socket)() as Socket;
    const handler = socket._accept(virtual, from);
    socket.localPort = this._port;
    this._sockets.add(socket);
    socket.once("close", () => {
      this._sockets.delete(socket);
      this._closeIfDone();
    });
    this._of.realm.turn(() => {
      this.emit("connection", socket);
      if (this._secure) this.emit("secureConnection", socket);
    });
    return handler;
  }

  close(done?: (error?: unknown) => void): this {
    const { realm, handles } = this._of;
    if (!this.listening) {
      const error = realm.error("Server is not running.", { code: "ERR_SERVER_NOT_RUNNING" });
      if (done !== undefined) realm.nextTick(done, [error]);
      return this;
    }
    if (done !== undefined) this.once("close", done);
    this.listening = false;
    handles.delete(this);
    this._stop?.();
    this._closeIfDone();
    return this;
  }

  _closeIfDone(): void {
    if (this.listening || this._sockets.size > 0) return;
    this._of.realm.nextTick(() => this.emit("close"), []);
  }

  getConnections(done: (error: null, count: number) => void): this {
    this._of.realm.nextTick(done as () => void, [null, this._sockets.size]);
    return this;
  }

  address(): object | string | null {
    if (!this.listening) return null;
    return this._path ?? { address: "0.0.0.0", family: "IPv4", port: this._port };
  }

  ref(): this {
    if (this.listening) this._of.handles.add(this);
    return this;
  }

  unref(): this {
    this._of.handles.delete(this);
    return this;
  }
}

withoutEffect(Server, "addContext setSecureContext setTicketKeys");

/** `node:net`, or `node:tls` with `secure`. */
export function netOf(of: Surroundings, secure: boolean): object {
  const sockets = socketsOf(of);
  const Own = secure ? sockets.TLSSocket : sockets.Socket;
  const connect = (...args: unknown[]) => {
    const { address, done } = addressOf(args);
    const socket = new Own(address);
    if (address.socket === undefined) return socket.connect(...args);
    if (done !== undefined) socket.once("secureConnect", done);
    return socket._over(address.socket);
  };
  class OwnServer extends Server {
    constructor(options?: unknown, listener?: unknown) {
      super(of, secure, options, listener);
    }
  }
  Object.defineProperty(OwnServer, "name", { value: "Server" });
  const { isIP, isIPv4, isIPv6, BlockList, SocketAddress } = net;
  const plain = { isIP, isIPv4, isIPv6, BlockList, SocketAddress, Stream: Own };
  const ofTls = {
    createSecureContext: () => ({ context: {} }),
    checkServerIdentity: () => undefined,
    rootCertificates: [],
    DEFAULT_MIN_VERSION: "TLSv1.2",
    DEFAULT_MAX_VERSION: "TLSv1.3",
    getCiphers: () => [],
  };
  return {
    connect,
    createConnection: connect,
    createServer: (options?: unknown, listener?: unknown) => new OwnServer(options, listener),
    [secure ? "TLSSocket" : "Socket"]: Own,
    Server: OwnServer,
    getDefaultAutoSelectFamily: () => false,
    setDefaultAutoSelectFamily: () => undefined,
    getDefaultAutoSelectFamilyAttemptTimeout: () => 250,
    setDefaultAutoSelectFamilyAttemptTimeout: () => undefined,
    ...(secure ? ofTls : plain),
  };
}
