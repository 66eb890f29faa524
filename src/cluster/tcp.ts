/**
 * Plain TCP between a trial's machines, for any protocol other than Kafka's.
 *
 * Bytes travel as immutable strings with one character per byte. Half-close is supported.
 */

import { bytesToText, textToBytes } from "../protocol/bytes.ts";
import {
  type Connection,
  hashString,
  type ProcessContext,
  type Service,
  type Transport,
} from "../sim/index.ts";
import { getOrCreate } from "../util/maps.ts";
import type { SocketHandler, VirtualSocket } from "./sockets.ts";

/** The message that marks the end of one side's data. */
const NO_MORE = "";

const services = new Map<number, Service<string>>();

/** Returns the service for all traffic on a port. */
export function tcpService(port: number): Service<string> {
  return getOrCreate(services, port, () => ({
    name: `tcp:${port}`,
    typeOf: (bytes) => (bytes === NO_MORE ? "TCP.end" : "TCP.data"),
    sizeOf: (bytes) => bytes.length + 40,
    digest: (bytes) => hashString(bytes),
  }));
}

/** One side of a connection, as the socket of a process. */
class Side implements VirtualSocket {
  readonly #handler: () => SocketHandler;
  readonly #onWrite: ((bytes: Uint8Array) => void) | undefined;
  #connection: Connection<string> | null = null;
  /** Whether this side, and the peer, have stopped sending. */
  #silent = false;
  #peerSilent = false;

  constructor(handler: () => SocketHandler, onWrite?: (bytes: Uint8Array) => void) {
    this.#onWrite = onWrite;
    this.#handler = handler;
  }

  attach(connection: Connection<string>): void {
    this.#connection = connection;
  }

  write(bytes: Uint8Array): void {
    this.#onWrite?.(bytes);
    if (!this.#silent && bytes.length > 0) this.#connection?.send(bytesToText(bytes));
  }

  finish(): void {
    if (this.#silent) return;
    this.#silent = true;
    this.#connection?.send(NO_MORE);
    this.#closeIfDone();
  }

  end(): void {
    this.#connection?.close();
    this.#connection = null;
  }

  transport(): Transport | undefined {
    return this.#connection?.transport;
  }

  isDrained(): boolean {
    return this.#connection?.isDrained?.() ?? true;
  }

  isFull(): boolean {
    return this.#handler().isFull?.() ?? false;
  }

  onOpen(): void {
    this.#handler().opened();
  }

  onMessage(_connection: Connection<string>, text: string): void {
    if (text !== NO_MORE) {
      this.#handler().received(textToBytes(text));
      return;
    }
    this.#peerSilent = true;
    this.#handler().finished?.();
    this.#closeIfDone();
  }

  onClose(_connection: Connection<string>, reason: Parameters<SocketHandler["ended"]>[0]): void {
    this.#connection = null;
    this.#handler().ended(reason);
  }

  #closeIfDone(): void {
    if (this.#silent && this.#peerSilent) this.end();
  }
}

export function openTcp(
  context: ProcessContext,
  to: { readonly node: number; readonly port: number },
  handler: SocketHandler,
  onWrite?: (bytes: Uint8Array) => void,
): VirtualSocket {
  const side = new Side(() => handler, onWrite);
  side.attach(context.connect(to.node, tcpService(to.port), side));
  return side;
}

/** Accepts connections on a port until the process ends or the returned function is called. */
export function listenTcp(
  context: ProcessContext,
  port: number,
  accept: (socket: VirtualSocket, from: number) => SocketHandler,
): () => void {
  const service = tcpService(port);
  context.listen(service, (connection) => {
    let handler: SocketHandler;
    const side = new Side(() => handler);
    side.attach(connection);
    handler = accept(side, connection.peerNode);
    return side;
  });
  return () => context.unlisten(service as never);
}
