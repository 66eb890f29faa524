/** A connection to one broker. Each request uses the newest version that both sides support. */
import { connect, isIP, type Socket } from "node:net";
import { type ConnectionOptions, connect as connectTls } from "node:tls";
import type { RequestOf, ResponseOf } from "../../../src/protocol/api.ts";
import { type AnyApi, WIRE_APIS, type WireApiName } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { FrameSplitter, readResponseBody, writeRequest } from "../../../src/protocol/frame.ts";
import { Reader } from "../../../src/protocol/reader.ts";
import type { Partly } from "../../../src/protocol/schema.ts";
import { KafkaError, NetworkError } from "./errors.ts";

export interface Address {
  readonly host: string;
  readonly port: number;
}

export type WireRequest<W extends WireApiName> = Partly<RequestOf<(typeof WIRE_APIS)[W]>>;
export type WireResponse<W extends WireApiName> = ResponseOf<(typeof WIRE_APIS)[W]>;

/** Version caps. Later versions identify topics only by ID. */
const NEWEST: { readonly [W in WireApiName]?: number } = {
  Produce: 12,
  Fetch: 12,
  OffsetCommit: 9,
  OffsetFetch: 9,
  TxnOffsetCommit: 5,
};
/** Brokers older than 2.4 reject the flexible version. */
const API_VERSIONS = [3, 0] as const;
const LARGEST_RESPONSE = 1_073_741_824;
const SHORTEST_RESPONSE = 4;

interface Waiting {
  readonly api: AnyApi;
  readonly version: number;
  readonly done: (body: unknown) => void;
  readonly failed: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
}

export class BrokerConnection {
  readonly #socket: Socket;
  readonly #clientId: string;
  readonly #name: string;
  readonly #splitter = new FrameSplitter(LARGEST_RESPONSE, SHORTEST_RESPONSE);
  readonly #waiting = new Map<number, Waiting>();
  readonly #versions = new Map<number, readonly [number, number]>();
  #nextId = 1;
  #lost: NetworkError | null = null;

  private constructor(socket: Socket, { host, port }: Address, clientId: string) {
    this.#socket = socket;
    this.#name = `${host}:${port}`;
    this.#clientId = clientId;
    socket.on("data", (bytes) => this.#receive(bytes as Buffer));
    // OpenSSL's errors have a short reason, and the error for a host with several addresses has only a code.
    socket.on("error", (error: NodeJS.ErrnoException & { reason?: string }) =>
      this.#lose(error.reason ?? (error.message || `${error.code}`)),
    );
    socket.on("close", () => this.#lose("the connection was closed"));
  }

  /** Throws NetworkError. */
  static async open(
    address: Address,
    clientId: string,
    timeoutMs: number,
    tls?: ConnectionOptions,
  ): Promise<BrokerConnection> {
    // Load balancers route by the server name, which Node does not send by default.
    const named = isIP(address.host) === 0 && { servername: address.host };
    const socket = tls ? connectTls({ ...tls, ...address, ...named }) : connect(address);
    socket.setNoDelay();
    const connection = new BrokerConnection(socket, address, clientId);
    const timer = setTimeout(
      () => socket.destroy(new Error(`no response within ${timeoutMs} ms`)),
      timeoutMs,
    );
    try {
      await new Promise<void>((opened, failed) => {
        socket.once(tls ? "secureConnect" : "connect", opened);
        socket.once("close", () => failed(connection.#lost));
      });
      await connection.#learnVersions(timeoutMs);
    } catch (error) {
      socket.destroy();
      throw error;
    } finally {
      clearTimeout(timer);
    }
    return connection;
  }

  async #learnVersions(timeoutMs: number): Promise<void> {
    const client = { clientSoftwareName: "kafka-trial", clientSoftwareVersion: "0" };
    for (const version of API_VERSIONS) {
      this.#versions.set(WIRE_APIS.ApiVersions.key, [version, version]);
      const { errorCode, apiKeys } = await this.request("ApiVersions", client, timeoutMs);
      if (errorCode === ErrorCode.UNSUPPORTED_VERSION) continue;
      for (const one of apiKeys) this.#versions.set(one.apiKey, [one.minVersion, one.maxVersion]);
      return;
    }
  }

  get isOpen(): boolean {
    return this.#lost === null;
  }

  /** Throws NetworkError, or KafkaError if the broker supports no version of the request that we do. */
  request<W extends WireApiName>(
    name: W,
    body: WireRequest<W>,
    timeoutMs: number,
  ): Promise<WireResponse<W>> {
    const { api, version, id } = this.#send(name, body);
    return new Promise<unknown>((done, failed) => {
      const timer = setTimeout(() => {
        this.#lose(`no response to ${name} within ${timeoutMs} ms`);
        this.#socket.destroy();
      }, timeoutMs);
      this.#waiting.set(id, { api, version, done, failed, timer });
    }) as Promise<WireResponse<W>>;
  }

  /** Sends a request that gets no response (acks=0). */
  sendWithoutResponse<W extends WireApiName>(name: W, body: WireRequest<W>): void {
    this.#send(name, body);
  }

  #send<W extends WireApiName>(name: W, body: WireRequest<W>) {
    if (this.#lost !== null) throw this.#lost;
    const api = WIRE_APIS[name] as unknown as AnyApi;
    const version = this.#versionOf(name, api);
    const id = this.#nextId++;
    const header = { version, correlationId: id, clientId: this.#clientId };
    this.#socket.write(writeRequest(api, header, body));
    return { api, version, id };
  }

  #versionOf(name: WireApiName, { key, versions: [oldest, newest] }: AnyApi): number {
    const theirs = this.#versions.get(key);
    if (theirs !== undefined) {
      const version = Math.min(NEWEST[name] ?? newest, theirs[1]);
      if (version >= Math.max(oldest, theirs[0])) return version;
    }
    throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, `${this.#name} does not support ${name}`);
  }

  #receive(bytes: Buffer): void {
    try {
      for (const frame of this.#splitter.push(bytes)) {
        const reader = new Reader(frame);
        const id = reader.int32();
        const waiting = this.#waiting.get(id);
        if (waiting === undefined) continue;
        this.#waiting.delete(id);
        clearTimeout(waiting.timer);
        this.#response(waiting, reader);
      }
    } catch (error) {
      this.#lose((error as Error).message);
      this.#socket.destroy();
    }
  }

  /** An undecodable response fails its request and leaves the connection unusable. */
  #response({ api, version, done, failed }: Waiting, reader: Reader): void {
    try {
      done(readResponseBody(api, responseVersion(api, version, reader), reader));
    } catch (error) {
      const why = `cannot decode version ${version} of the response to API ${api.key}`;
      failed(new NetworkError(`${this.#name}: ${why}: ${(error as Error).message}`));
      throw error;
    }
  }

  #lose(why: string): void {
    this.#lost ??= new NetworkError(`${this.#name}: ${why}`);
    for (const { timer, failed } of this.#waiting.values()) {
      clearTimeout(timer);
      failed(this.#lost);
    }
    this.#waiting.clear();
  }

  close(): void {
    this.#socket.end();
    this.#socket.destroySoon();
  }
}

/** A broker that does not support the requested ApiVersions version responds in version 0. */
function responseVersion({ key }: AnyApi, version: number, reader: Reader): number {
  if (key !== WIRE_APIS.ApiVersions.key) return version;
  const errorCode = new Reader(reader.bytes, reader.at).int16();
  return errorCode === ErrorCode.UNSUPPORTED_VERSION ? 0 : version;
}
