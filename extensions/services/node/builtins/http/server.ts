/** Servers for `node:http` and `node:https`. Requests on one connection are handled sequentially. */
import * as http from "node:http";
import { HttpReader, HttpSyntaxError } from "../../../host/neighbors/http-reader.ts";
import { Server, type Socket, type Surroundings, withoutEffect } from "../net.ts";
import { callable, oncePerRealm } from "../streams.ts";
import { type Headers, type IncomingMessage, incomingOf, outgoingOf } from "./messages.ts";

function makeResponse(of: Surroundings) {
  const Outgoing = outgoingOf(of);
  class ServerResponse extends Outgoing {
    statusCode = 200;
    statusMessage: string | undefined;
    strictContentLength = false;
    req: IncomingMessage;
    _sent100 = false;
    _expect_continue = false;

    constructor(request: IncomingMessage) {
      super();
      this.req = request;
      this.sendDate = true;
      if (request.method === "HEAD") this._hasBody = false;
      if (request.httpVersion === "1.0") this.useChunkedEncodingByDefault = false;
    }

    assignSocket(socket: Socket): void {
      this.socket = socket;
      this.emit("socket", socket);
      this._send();
    }

    detachSocket(): void {
      this.socket = null;
    }

    writeHead(status: number, reason?: string | Headers, headers?: Headers): this {
      const all = typeof reason === "string" ? headers : (reason ?? headers);
      this.statusCode = Number(status);
      this.statusMessage =
        typeof reason === "string"
          ? reason
          : (this.statusMessage ?? http.STATUS_CODES[this.statusCode] ?? "unknown");
      const entries = Array.isArray(all) ? pairs(all) : Object.entries(all ?? {});
      for (const [name, value] of entries) if (value !== undefined) this.setHeader(name, value);
      if ([204, 304].includes(this.statusCode) || this.statusCode < 200) {
        this._hasBody = false;
        this.removeHeader("content-length");
      }
      this._storeHeader(`HTTP/1.1 ${this.statusCode} ${this.statusMessage}`);
      return this;
    }

    override _implicitHeader(): void {
      this.writeHead(this.statusCode);
    }

    writeContinue(done?: () => void): void {
      this._sent100 = true;
      this.socket?.write("HTTP/1.1 100 Continue\r\n\r\n", done);
    }

    writeProcessing(done?: () => void): void {
      this.socket?.write("HTTP/1.1 102 Processing\r\n\r\n", done);
    }

    writeEarlyHints(_hints: object, done?: () => void): void {
      done?.();
    }
  }
  return callable(ServerResponse);
}

function pairs(list: readonly unknown[]): [string, string][] {
  if (Array.isArray(list[0])) return list as [string, string][];
  const found: [string, string][] = [];
  for (let i = 0; i < list.length; i += 2) found.push([String(list[i]), String(list[i + 1])]);
  return found;
}

export const responseOf = oncePerRealm(makeResponse);
export type ServerResponse = InstanceType<ReturnType<typeof makeResponse>>;

export class HttpServer extends Server {
  keepAliveTimeout = 5_000;
  keepAliveTimeoutBuffer = 1_000;
  headersTimeout = 60_000;
  requestTimeout = 300_000;
  timeout = 0;
  maxHeadersCount: number | null = null;
  maxRequestsPerSocket = 0;
  readonly _idleSockets = new Set<Socket>();

  constructor(of: Surroundings, secure: boolean, options: unknown, listener: unknown) {
    super(of, secure, options, listener);
    const settings = typeof options === "object" && options !== null ? options : {};
    for (const name of ["keepAliveTimeout", "headersTimeout", "requestTimeout"]) {
      const value = (settings as { readonly [name: string]: unknown })[name];
      if (value !== undefined) Object.assign(this, { [name]: value });
    }
    this.on("connection", (socket: Socket) => new Exchange(of, this, socket));
  }

  override _event(): string {
    return "request";
  }

  override close(done?: (error?: unknown) => void): this {
    super.close(done);
    this.closeIdleConnections();
    return this;
  }

  closeIdleConnections(): void {
    for (const socket of this._idleSockets) socket.destroy();
  }

  closeAllConnections(): void {
    for (const socket of [...this._sockets]) socket.destroy();
  }

  setTimeout(milliseconds: number, done?: () => void): this {
    this.timeout = milliseconds;
    if (done !== undefined) this.on("timeout", done);
    return this;
  }
}

withoutEffect(HttpServer, "setSecureContext");

/** One connection of a server. */
class Exchange {
  readonly #of: Surroundings;
  readonly #server: HttpServer;
  readonly #socket: Socket;
  readonly #reader: HttpReader;
  #request: IncomingMessage | null = null;
  #response: ServerResponse | null = null;

  constructor(of: Surroundings, server: HttpServer, socket: Socket) {
    this.#of = of;
    this.#server = server;
    this.#socket = socket;
    this.#reader = new HttpReader(
      {
        head: (head) => {
          const request = new (incomingOf(of))(socket)._take(head) as IncomingMessage;
          this.#request = request;
          this.#server._idleSockets.delete(socket);
          socket.setTimeout(server.timeout);
          if (head.upgrade && this.#upgrades(request)) return "other";
          this.#reader.pause();
          this.#begin(request, head.keepAlive);
          return "body";
        },
        body: (text) => void this.#request?.push(Buffer.from(text, "latin1")),
        end: () => {
          const request = this.#request;
          if (request === null) return;
          request.complete = true;
          request.push(null);
        },
      },
      "requests",
    );
    const received = (bytes: Buffer) => this.#received(bytes);
    socket.on("data", received);
    socket.on("end", () => socket.end());
    socket.on("error", (error) => {
      if (server.listenerCount("clientError") > 0) server.emit("clientError", error, socket);
    });
    socket.on("timeout", () => {
      if (!server.emit("timeout", socket)) socket.destroy();
    });
    socket.once("close", () => this.#lost());
  }

  #received(bytes: Buffer): void {
    try {
      this.#reader.push(bytes.toString("latin1"));
    } catch (error) {
      if (!(error instanceof HttpSyntaxError)) throw error;
      const own = this.#of.realm.error(error.message, { code: error.code, bytesParsed: 0 });
      if (this.#server.emit("clientError", own, this.#socket)) return;
      this.#socket.end("HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n");
    }
  }

  /** Returns false if there is no upgrade listener, in which case it is an ordinary request. */
  #upgrades(request: IncomingMessage): boolean {
    const event = request.method === "CONNECT" ? "connect" : "upgrade";
    if (this.#server.listenerCount(event) === 0) return false;
    request.upgrade = true;
    request.complete = true;
    this.#socket.removeAllListeners("data");
    this.#request = null;
    this.#of.realm.nextTick(() => {
      const rest = Buffer.from(this.#reader.takeRest(), "latin1");
      this.#server.emit(event, request, this.#socket, rest);
    }, []);
    return true;
  }

  #begin(request: IncomingMessage, keepAlive: boolean): void {
    const response = new (responseOf(this.#of))(request) as ServerResponse;
    this.#response = response;
    response.shouldKeepAlive = keepAlive;
    response.assignSocket(this.#socket);
    response.once("finish", () => this.#onResponse(request, response));
    const expects = String(request.headers["expect"] ?? "").toLowerCase() === "100-continue";
    if (expects && this.#server.emit("checkContinue", request, response)) return;
    if (expects) response.writeContinue();
    this.#server.emit("request", request, response);
  }

  #onResponse(request: IncomingMessage, response: ServerResponse): void {
    this.#response = null;
    response.detachSocket();
    response._close();
    // Discard any unread part of the request.
    if (!request.readableEnded) request.resume();
    if (!response.shouldKeepAlive || !this.#server.listening) {
      this.#socket.end();
      return;
    }
    this.#server._idleSockets.add(this.#socket);
    this.#socket.setTimeout(this.#server.keepAliveTimeout);
    this.#reader.resume();
  }

  #lost(): void {
    this.#server._idleSockets.delete(this.#socket);
    const request = this.#request;
    if (request !== null && !request.complete) {
      const error = this.#of.realm.error("aborted", { code: "ECONNRESET" });
      request.destroy(error);
    }
    this.#response?._close();
    this.#response = null;
  }
}
