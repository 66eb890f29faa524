/**
 * Incoming and outgoing messages for `node:http`.
 *
 * As in Node, an outgoing message is not a `Writable`, and other code can inherit from these
 * classes by calling them.
 */
import type { EventEmitter } from "node:events";
import type { HttpHead } from "../../../host/neighbors/http-reader.ts";
import type { Socket, Surroundings } from "../net.ts";
import { type Base, callable, oncePerRealm, type StreamModule, streamsOf } from "../streams.ts";

export type Text = string | Uint8Array;
type Callback = (error?: unknown) => void;
export type HeaderValue = string | number | readonly string[];
export type Headers = { readonly [name: string]: HeaderValue | undefined };

/** For these headers, the first value wins. Other repeated headers are joined. */
const SINGLE = new Set(
  (
    "age authorization content-length content-type etag expires from host if-modified-since " +
    "if-unmodified-since last-modified location max-forwards proxy-authorization referer retry-after " +
    "server user-agent"
  ).split(" "),
);

function makeIncoming(of: Surroundings) {
  const Readable: Base<StreamModule["Readable"]> = streamsOf(of).Readable;
  class IncomingMessage extends Readable {
    socket: Socket | null;
    httpVersion = "1.1";
    httpVersionMajor = 1;
    httpVersionMinor = 1;
    headers: { [name: string]: string | string[] } = {};
    headersDistinct: { [name: string]: string[] } = {};
    rawHeaders: string[] = [];
    trailers = {};
    rawTrailers: string[] = [];
    method: string | undefined;
    url = "";
    statusCode: number | null = null;
    statusMessage: string | null = null;
    complete = false;
    aborted = false;
    upgrade = false;

    constructor(socket: Socket | null = null) {
      super();
      this.socket = socket;
    }

    get connection(): Socket | null {
      return this.socket;
    }

    override _read(): void {}

    override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
      if (!this.complete) {
        this.aborted = true;
        this.emit("aborted");
        this.socket?.destroy(error ?? undefined);
      }
      // Emit the error only if there is a listener.
      done(this.listenerCount("error") === 0 ? null : error);
    }

    setTimeout(milliseconds: number, done?: () => void): this {
      this.socket?.setTimeout(milliseconds, done);
      return this;
    }

    _take(head: HttpHead): this {
      const { method, url, status, reason, version, headers } = head;
      this.httpVersion = version;
      this.httpVersionMinor = Number(version.slice(2));
      if (status === 0) {
        this.method = method;
        this.url = url;
      } else {
        this.statusCode = status;
        this.statusMessage = reason;
      }
      for (const [name, value] of headers) this._header(name, value);
      return this;
    }

    _header(name: string, value: string): void {
      this.rawHeaders.push(name, value);
      const key = name.toLowerCase();
      const all = this.headersDistinct[key] ?? [];
      this.headersDistinct[key] = all;
      all.push(value);
      const known = this.headers[key];
      if (key === "set-cookie") this.headers[key] = all;
      else if (known === undefined) this.headers[key] = value;
      else if (!SINGLE.has(key)) {
        this.headers[key] = `${known as string}${key === "cookie" ? "; " : ", "}${value}`;
      }
    }
  }
  return callable(IncomingMessage);
}

export const incomingOf = oncePerRealm(makeIncoming);
export type IncomingMessage = InstanceType<ReturnType<typeof makeIncoming>>;

function makeOutgoing(of: Surroundings) {
  const { realm } = of;
  const Stream = streamsOf(of).Stream as unknown as new () => EventEmitter;
  class OutgoingMessage extends Stream {
    writable = true;
    finished = false;
    destroyed = false;
    writableEnded = false;
    writableFinished = false;
    writableHighWaterMark = 16_384;
    writableLength = 0;
    writableNeedDrain = false;
    writableObjectMode = false;
    writableCorked = 0;
    errored: unknown = null;
    closed = false;
    sendDate = false;
    chunkedEncoding = false;
    shouldKeepAlive = true;
    useChunkedEncodingByDefault = true;
    socket: Socket | null = null;
    /** The serialized head, or null if it has not been written yet. */
    _header: string | null = null;
    _hasBody = true;
    _headers = new Map<string, readonly [name: string, value: HeaderValue]>();
    _unsent: Buffer[] = [];
    /** The stream library uses these fields to recognize a server response. */
    _closed = false;
    _defaultKeepAlive = true;
    _removedConnection = false;
    _removedContLen = false;
    _removedTE = false;
    _trailers = "";

    get connection(): Socket | null {
      return this.socket;
    }

    get headersSent(): boolean {
      return this._header !== null;
    }

    setHeader(name: string, value: HeaderValue): this {
      if (this._header !== null) {
        const text = "Cannot set headers after they are sent to the client";
        throw realm.error(text, { code: "ERR_HTTP_HEADERS_SENT" });
      }
      if (value === undefined) {
        const text = `Invalid value "undefined" for header "${name}"`;
        throw realm.error(text, { code: "ERR_HTTP_INVALID_HEADER_VALUE" });
      }
      this._headers.set(String(name).toLowerCase(), [String(name), value]);
      return this;
    }

    setHeaders(headers: Iterable<[string, HeaderValue]>): this {
      for (const [name, value] of headers) this.setHeader(name, value);
      return this;
    }

    appendHeader(name: string, value: HeaderValue): this {
      const before = this.getHeader(name);
      const list = [before ?? [], value].flat().map(String);
      return this.setHeader(name, list);
    }

    getHeader(name: string): HeaderValue | undefined {
      return this._headers.get(String(name).toLowerCase())?.[1];
    }

    getHeaders(): Headers {
      return Object.fromEntries([...this._headers].map(([key, [, value]]) => [key, value]));
    }

    getHeaderNames(): string[] {
      return [...this._headers.keys()];
    }

    getRawHeaderNames(): string[] {
      return [...this._headers.values()].map(([name]) => name);
    }

    hasHeader(name: string): boolean {
      return this._headers.has(String(name).toLowerCase());
    }

    removeHeader(name: string): void {
      this._headers.delete(String(name).toLowerCase());
    }

    addTrailers(trailers: object): void {
      for (const [name, value] of Object.entries(trailers))
        this._trailers += `${name}: ${value}\r\n`;
    }

    /** Overridden by subclasses. */
    _implicitHeader(): void {}

    /** Serializes the head. `first` is the request or status line. */
    _storeHeader(first: string): void {
      const has = (name: string) => this._headers.has(name);
      const lines = [first];
      for (const [name, value] of this._headers.values()) {
        for (const one of Array.isArray(value) ? value : [value]) lines.push(`${name}: ${one}`);
      }
      if (this.sendDate && !has("date")) {
        const now = new (realm.global["Date"] as DateConstructor)();
        lines.push(`Date: ${now.toUTCString()}`);
      }
      const connection = String(this.getHeader("connection") ?? "").toLowerCase();
      if (connection.includes("close")) this.shouldKeepAlive = false;
      if (!has("connection"))
        lines.push(`Connection: ${this.shouldKeepAlive ? "keep-alive" : "close"}`);
      const coding = String(this.getHeader("transfer-encoding") ?? "").toLowerCase();
      if (coding.includes("chunked")) this.chunkedEncoding = true;
      else if (this._hasBody && !has("content-length") && this.useChunkedEncodingByDefault) {
        this.chunkedEncoding = true;
        lines.push("Transfer-Encoding: chunked");
      }
      this._header = `${lines.join("\r\n")}\r\n\r\n`;
      this._unsent.push(Buffer.from(this._header, "latin1"));
    }

    flushHeaders(): void {
      if (this._header === null) this._implicitHeader();
      this._send();
    }

    write(chunk: Text, encoding?: BufferEncoding | Callback, done?: Callback): boolean {
      const callback = typeof encoding === "function" ? encoding : done;
      if (this.finished) {
        this._complain("write after end", "ERR_STREAM_WRITE_AFTER_END", callback);
        return false;
      }
      if (this._header === null) this._implicitHeader();
      this._part(chunk, typeof encoding === "string" ? encoding : "utf8");
      this._send();
      if (callback !== undefined) realm.nextTick(callback, []);
      return true;
    }

    _complain(text: string, code: string, callback: Callback | undefined): void {
      const error = realm.error(text, { code });
      realm.nextTick(() => {
        callback?.(error);
        this.emit("error", error);
      }, []);
    }

    _part(chunk: Text, encoding: BufferEncoding): void {
      const bytes = typeof chunk === "string" ? Buffer.from(chunk, encoding) : Buffer.from(chunk);
      if (!this._hasBody || bytes.length === 0) return;
      if (!this.chunkedEncoding) this._unsent.push(bytes);
      else {
        const size = Buffer.from(`${bytes.length.toString(16)}\r\n`);
        this._unsent.push(size, bytes, Buffer.from("\r\n"));
      }
    }

    end(chunk?: Text | Callback, encoding?: BufferEncoding | Callback, done?: Callback): this {
      const callback = [chunk, encoding, done].find((one) => typeof one === "function");
      if (callback !== undefined && !this.writableFinished)
        this.once("finish", callback as Callback);
      if (this.finished) return this;
      const data = typeof chunk === "function" || chunk == null ? "" : chunk;
      const coding = typeof encoding === "string" ? encoding : "utf8";
      if (this._header === null) {
        const length = typeof data === "string" ? Buffer.byteLength(data, coding) : data.length;
        if (!this.hasHeader("content-length") && !this.hasHeader("transfer-encoding")) {
          if (length > 0 || this.useChunkedEncodingByDefault) this._length(length);
        }
        this._implicitHeader();
      }
      this._part(data, coding);
      if (this.chunkedEncoding && this._hasBody) {
        this._unsent.push(Buffer.from(`0\r\n${this._trailers}\r\n`));
      }
      this.finished = true;
      this.writableEnded = true;
      this._send();
      return this;
    }

    /** Sets Content-Length when the whole body is known. */
    _length(bytes: number): void {
      if (this._hasBody) this._headers.set("content-length", ["Content-Length", bytes]);
    }

    /** Flushes the buffered data if there is a connection. */
    _send(): void {
      const { socket } = this;
      if (socket === null || this.destroyed) return;
      if (this._unsent.length > 0) socket.write(Buffer.concat(this._unsent.splice(0)));
      if (!this.finished || this.writableFinished) return;
      this.writableFinished = true;
      this.emit("prefinish");
      realm.nextTick(() => this.emit("finish"), []);
    }

    destroy(error?: unknown): this {
      if (this.destroyed) return this;
      this.destroyed = true;
      this.errored = error ?? null;
      if (this.socket !== null) this.socket.destroy(error as Error);
      else this._close();
      return this;
    }

    _close(): void {
      if (this._closed) return;
      this._closed = true;
      this.closed = true;
      this.destroyed = true;
      realm.nextTick(() => this.emit("close"), []);
    }

    setTimeout(milliseconds: number, done?: () => void): this {
      if (done !== undefined) this.once("timeout", done);
      if (this.socket !== null) this.socket.setTimeout(milliseconds);
      else this.once("socket", (socket: Socket) => socket.setTimeout(milliseconds));
      return this;
    }

    cork(): void {}
    uncork(): void {}

    pipe(): void {
      const error = realm.error("Cannot pipe, not readable", { code: "ERR_STREAM_CANNOT_PIPE" });
      this.emit("error", error);
    }
  }
  return callable(OutgoingMessage);
}

export const outgoingOf = oncePerRealm(makeOutgoing);
