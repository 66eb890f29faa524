/** Client requests and keep-alive agents for `node:http` and `node:https`. */
import { EventEmitter } from "node:events";
import { type HttpHead, HttpReader, HttpSyntaxError } from "../../../host/neighbors/http-reader.ts";
import { type Socket, type Surroundings, socketsOf } from "../net.ts";
import { type Base, callable, oncePerRealm } from "../streams.ts";
import { type Headers, type IncomingMessage, incomingOf, outgoingOf } from "./messages.ts";

export interface RequestOptions {
  readonly protocol?: string;
  readonly host?: string;
  readonly hostname?: string;
  readonly port?: number | string;
  readonly defaultPort?: number;
  readonly method?: string;
  readonly path?: string;
  readonly headers?: Headers | readonly string[];
  readonly auth?: string;
  readonly timeout?: number;
  readonly signal?: AbortSignal;
  readonly setHost?: boolean;
  readonly socketPath?: string;
  readonly agent?: AnyAgent | false | null;
  readonly createConnection?: (
    options: object,
    done: (error: unknown, socket: Socket) => void,
  ) => Socket | undefined;
}

type Ready = (error: unknown, socket?: Socket) => void;

interface AnyAgent {
  readonly defaultPort?: number;
  readonly protocol?: string;
  addRequest(request: unknown, options: RequestOptions): void;
}

interface AgentSettings {
  readonly keepAlive?: boolean;
  readonly maxSockets?: number;
  readonly maxFreeSockets?: number;
  readonly timeout?: number;
}

interface Waiting {
  readonly request: ClientRequest;
  readonly options: RequestOptions;
}

/**
 * Close an idle connection this long before the server's keep-alive timeout, so that no request is
 * lost.
 */
const BEFORE_THE_SERVER = 1_000;
const KEPT_FOR = 5_000;

function makeAgent(of: Surroundings, secure: boolean) {
  const { timers } = of;
  const Emitter: Base<typeof EventEmitter> = EventEmitter;
  const idleTimers = new WeakMap<Socket, { close(): unknown }[]>();
  class Agent extends Emitter {
    readonly defaultPort = secure ? 443 : 80;
    readonly protocol = secure ? "https:" : "http:";
    readonly options: AgentSettings;
    readonly keepAlive: boolean;
    readonly keepAliveMsecs = 1_000;
    maxSockets: number;
    maxFreeSockets: number;
    maxTotalSockets = Number.POSITIVE_INFINITY;
    sockets: { [name: string]: Socket[] } = {};
    freeSockets: { [name: string]: Socket[] } = {};
    requests: { [name: string]: Waiting[] } = {};

    constructor(options: AgentSettings = {}) {
      super();
      this.options = { ...options };
      this.keepAlive = options.keepAlive ?? false;
      this.maxSockets = options.maxSockets ?? Number.POSITIVE_INFINITY;
      this.maxFreeSockets = options.maxFreeSockets ?? 256;
    }

    getName({ host = "localhost", port = "" }: RequestOptions = {}): string {
      return `${host}:${port}:`;
    }

    addRequest(request: ClientRequest, options: RequestOptions): void {
      const name = this.getName(options);
      const free = this.freeSockets[name] ?? [];
      const kept = free.shift();
      if (free.length === 0) delete this.freeSockets[name];
      if (kept !== undefined) {
        this._use(name, kept);
        request.reusedSocket = true;
        request.onSocket(kept);
        return;
      }
      if ((this.sockets[name]?.length ?? 0) < this.maxSockets) {
        this.createSocket(request, options, (error, socket) => {
          if (error) request.destroy(error);
          else request.onSocket(socket as Socket);
        });
        return;
      }
      const waiting = this.requests[name] ?? [];
      this.requests[name] = waiting;
      waiting.push({ request, options });
    }

    createSocket(request: ClientRequest, options: RequestOptions, done: Ready): void {
      const name = this.getName(options);
      let isDone = false;
      const ready: Ready = (error, socket) => {
        if (isDone) return;
        isDone = true;
        if (socket !== undefined) this._install(name, socket, options);
        done(error, socket);
      };
      const socket = this.createConnection({ ...options, ...this.options }, ready);
      if (socket != null) ready(null, socket);
      else if (isDone) request.emit("socket-created");
    }

    createConnection(options: RequestOptions, _done?: Ready): Socket | undefined {
      return connectionOf(of, options, secure);
    }

    _install(name: string, socket: Socket, options: RequestOptions): void {
      this._use(name, socket);
      socket.on("free", () => this._free(name, socket));
      idleTimers.set(socket, []);
      socket.on("close", () => {
        this._drop(this.sockets, name, socket);
        this._drop(this.freeSockets, name, socket);
        this._next(name, options);
        for (const timer of idleTimers.get(socket) ?? []) timer.close();
      });
    }

    _use(name: string, socket: Socket): void {
      const used = this.sockets[name] ?? [];
      this.sockets[name] = used;
      used.push(socket);
    }

    _drop(table: { [name: string]: Socket[] }, name: string, socket: Socket): void {
      const left = (table[name] ?? []).filter((one) => one !== socket);
      if (left.length > 0) table[name] = left;
      else delete table[name];
    }

    _next(name: string, options: RequestOptions): void {
      const [next, ...others] = this.requests[name] ?? [];
      if (next === undefined) return;
      if (others.length > 0) this.requests[name] = others;
      else delete this.requests[name];
      this.addRequest(next.request, next.options ?? options);
    }

    _free(name: string, socket: Socket): void {
      this._drop(this.sockets, name, socket);
      const free = this.freeSockets[name] ?? [];
      const isKept = this.keepAlive && !socket.destroyed && free.length < this.maxFreeSockets;
      if (!isKept) {
        socket.destroySoon();
        return;
      }
      this.freeSockets[name] = free;
      free.push(socket);
      // An idle connection must not keep the process alive.
      socket.unref();
      const kept = timers.setTimeout(() => {
        if (this.freeSockets[name]?.includes(socket) === true) socket.destroy();
      }, KEPT_FOR - BEFORE_THE_SERVER);
      kept.unref();
      idleTimers.get(socket)?.push(kept);
      this._next(name, {});
    }

    destroy(): void {
      for (const list of [this.sockets, this.freeSockets]) {
        for (const socket of Object.values(list).flat()) socket.destroy();
      }
    }
  }
  return callable(Agent);
}

const plainAgent = oncePerRealm((of: Surroundings) => makeAgent(of, false));
const secureAgent = oncePerRealm((of: Surroundings) => makeAgent(of, true));
const globalAgents = oncePerRealm((of: Surroundings) => ({
  http: new (plainAgent(of))({ keepAlive: true }),
  https: new (secureAgent(of))({ keepAlive: true }),
}));

export function agentsOf(of: Surroundings, secure: boolean) {
  const { http, https } = globalAgents(of);
  return { Agent: secure ? secureAgent(of) : plainAgent(of), globalAgent: secure ? https : http };
}

function connectionOf(of: Surroundings, options: RequestOptions, secure: boolean): Socket {
  const { Socket, TLSSocket } = socketsOf(of);
  const { host, port, socketPath } = options;
  const place = socketPath === undefined ? { host, port } : { path: socketPath };
  return new (secure ? TLSSocket : Socket)().connect(place) as Socket;
}

function makeRequest(of: Surroundings) {
  const Outgoing = outgoingOf(of);
  const { realm } = of;
  class ClientRequest extends Outgoing {
    method: string;
    path: string;
    host: string;
    protocol: string;
    agent: AnyAgent | null;
    aborted = false;
    reusedSocket = false;
    res: IncomingMessage | null = null;
    timeoutCb: unknown = null;
    maxHeadersCount: number | null = null;
    _release: () => void = () => {};

    constructor(options: RequestOptions, secure: boolean, done?: (response: unknown) => void) {
      super();
      const own = agentsOf(of, secure);
      this.agent = options.agent === false ? new own.Agent() : (options.agent ?? own.globalAgent);
      this.protocol = options.protocol ?? this.agent.protocol ?? (secure ? "https:" : "http:");
      const usual = options.defaultPort ?? this.agent.defaultPort ?? (secure ? 443 : 80);
      const port = Number(options.port || usual);
      this.method = (options.method ?? "GET").toUpperCase();
      this.path = options.path || "/";
      this.host = (options.hostname ?? options.host ?? "localhost").replace(/^\[|\]$/g, "");
      this.useChunkedEncodingByDefault = !/^(GET|HEAD|DELETE|OPTIONS|TRACE|CONNECT)$/.test(
        this.method,
      );
      this._take(options, port === usual ? this.host : `${this.host}:${port}`);
      if (done !== undefined) this.once("response", done);
      const { signal, timeout } = options;
      signal?.addEventListener("abort", () => this.destroy(abortError(of, signal)), { once: true });
      if (timeout !== undefined) this.setTimeout(timeout);
      const whole = { ...options, host: this.host, port };
      realm.nextTick(() => this._connect(whole, secure), []);
    }

    _take({ headers = {}, auth, setHost = true }: RequestOptions, host: string): void {
      if (Array.isArray(headers)) {
        for (let i = 0; i < headers.length; i += 2) this.appendHeader(headers[i], headers[i + 1]);
      } else {
        for (const [name, value] of Object.entries(headers as Headers)) {
          if (value !== undefined) this.setHeader(name, value);
        }
      }
      if (setHost && !this.hasHeader("host")) this.setHeader("Host", host);
      if (auth !== undefined && auth !== null && !this.hasHeader("authorization")) {
        this.setHeader("Authorization", `Basic ${Buffer.from(auth).toString("base64")}`);
      }
    }

    _connect(options: RequestOptions, secure: boolean): void {
      if (this.destroyed) return;
      const { createConnection } = options;
      if (createConnection === undefined) {
        (this.agent ?? agentsOf(of, secure).globalAgent).addRequest(this, options);
        return;
      }
      const socket = createConnection(options, (error, later) => {
        if (error) this.destroy(error);
        else this.onSocket(later);
      });
      if (socket != null) this.onSocket(socket);
    }

    override _implicitHeader(): void {
      this._storeHeader(`${this.method} ${this.path} HTTP/1.1`);
    }

    onSocket(socket: Socket): void {
      if (this.destroyed) {
        socket.emit("free");
        return;
      }
      this.socket = socket;
      socket.ref();
      this._listen(socket);
      this.emit("socket", socket);
      this._send();
    }

    _listen(socket: Socket): void {
      const reader = new HttpReader(
        {
          head: (head) => this._onResponse(head, socket, reader),
          body: (text) => void this.res?.push(Buffer.from(text, "latin1")),
          end: () => this._complete(),
        },
        "answers",
      );
      const received = (bytes: Buffer) => {
        try {
          reader.push(bytes.toString("latin1"));
        } catch (error) {
          if (!(error instanceof HttpSyntaxError)) throw error;
          this.destroy(realm.error(error.message, { code: error.code }));
        }
      };
      const ended = () => {
        if (reader.isWithin && reader.finish()) return;
        const error = realm.error("socket hang up", { code: "ECONNRESET" });
        if (this.res === null) this._failed(error);
        else if (!this.res.complete)
          this.res.destroy(realm.error("aborted", { code: "ECONNRESET" }));
      };
      const failed = (error: unknown) => this._failed(error);
      const closed = () => {
        ended();
        this._close();
      };
      const timedOut = () => this.emit("timeout");
      const events = {
        data: received,
        end: ended,
        error: failed,
        close: closed,
        timeout: timedOut,
      };
      for (const [event, listener] of Object.entries(events)) socket.on(event, listener);
      this._release = () => {
        for (const [event, listener] of Object.entries(events)) socket.off(event, listener);
      };
    }

    /** Emits at most one error, and none after the response has arrived. */
    _failed(error: unknown): void {
      if (this.errored !== null || this.res !== null) return;
      this.errored = error;
      realm.nextTick(() => this.emit("error", error), []);
    }

    override destroy(error?: unknown): this {
      if (this.destroyed) return this;
      this.destroyed = true;
      const reported = error ?? realm.error("socket hang up", { code: "ECONNRESET" });
      this._failed(reported);
      this.res?.destroy(error as Error);
      if (this.socket !== null) this.socket.destroy();
      else this._close();
      return this;
    }

    abort(): void {
      if (this.aborted) return;
      this.aborted = true;
      realm.nextTick(() => this.emit("abort"), []);
      this.destroy();
    }

    setNoDelay(): void {}
    setSocketKeepAlive(): void {}

    override _close(): void {
      if (this._closed) return;
      this._closed = true;
      this.closed = true;
      this.destroyed = true;
      realm.nextTick(() => this.emit("close"), []);
    }

    _onResponse(head: HttpHead, socket: Socket, reader: HttpReader): "body" | "nothing" | "other" {
      if (head.status === 101 || this.method === "CONNECT") {
        const event = this.method === "CONNECT" ? "connect" : "upgrade";
        const response = new (incomingOf(of))(socket)._take(head) as IncomingMessage;
        response.complete = true;
        this._release();
        realm.nextTick(() => {
          const rest = Buffer.from(reader.takeRest(), "latin1");
          if (!this.emit(event, response, socket, rest)) socket.destroy();
        }, []);
        return "other";
      }
      if (head.status < 200) {
        if (head.status === 100) this.emit("continue");
        this.emit("information", { statusCode: head.status, statusMessage: head.reason });
        return "nothing";
      }
      const response = new (incomingOf(of))(socket)._take(head) as IncomingMessage;
      this.res = response;
      Object.assign(response, { req: this });
      this.shouldKeepAlive &&= head.keepAlive;
      // Discard the response if there is no listener.
      if (!this.emit("response", response)) response.resume();
      return this.method === "HEAD" ? "nothing" : "body";
    }

    _complete(): void {
      const { res, socket } = this;
      if (res === null || socket === null) return;
      res.complete = true;
      res.push(null);
      this._release();
      this.socket = null;
      if (this.shouldKeepAlive && this.finished) socket.emit("free");
      else socket.destroySoon();
      if (socket.listenerCount("error") === 0) socket.on("error", () => {});
      this._close();
    }
  }
  return callable(ClientRequest);
}

function abortError({ realm }: Surroundings, signal: AbortSignal): Error {
  const details = { code: "ABORT_ERR", name: "AbortError", cause: signal.reason };
  return realm.error("The operation was aborted", details);
}

export const requestOf = oncePerRealm(makeRequest);
export type ClientRequest = InstanceType<ReturnType<typeof makeRequest>>;
