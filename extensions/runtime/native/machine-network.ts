/** Connects a kernel's sockets to the simulated network. A writer waits while its peer is not reading. */
import type { SocketHandler, VirtualSocket } from "../../../src/cluster/sockets.ts";
import {
  type CloseReason,
  MILLISECOND,
  type ProcessContext,
  type Timer,
} from "../../../src/sim/index.ts";
import { longOf, type Message, messageOf } from "../protocol.ts";
import { TcpTimeouts } from "./tcp-timeouts.ts";

export interface Network {
  /** `host` is a name or an IPv4 address. Returns null if nothing is listening there. */
  connect(host: string, port: number, handler: SocketHandler): VirtualSocket | null;
  /** `host` and `from` are IPv4 addresses. The returned function stops listening. */
  listen(
    port: number,
    accept: (socket: VirtualSocket, from: string) => SocketHandler,
    host: string,
  ): () => void;
}

/** The kernel lets a program write this much before the peer must take it. kernel/sockets.h has the same. */
const WINDOW = 1 << 20;
/** Below this, it is not worth asking whether the peer has caught up. */
const WORTH_ASKING = WINDOW / 16;
/** While a writer may be waiting, the peer is checked at intervals that double up to this limit. */
const LONGEST_INTERVAL = 64 * MILLISECOND;
const FIRST_PORT = 30_000;
const PORTS = 10_000;

interface Connection {
  readonly socket: VirtualSocket;
  /** The bytes written since the peer was last seen to have taken everything. */
  written: number;
  isFull: boolean;
  /** Absent until the program enables one of them. */
  timeouts?: TcpTimeouts;
}

export class MachineNetwork {
  readonly #context: ProcessContext;
  readonly #network: Network;
  readonly #send: (message: Buffer) => void;
  readonly #connections = new Map<number, Connection>();
  readonly #listeners = new Map<number, () => void>();
  /** The connections on which at least WORTH_ASKING bytes have been written. */
  readonly #busy = new Set<number>();
  readonly #timer: Timer;
  #interval = MILLISECOND;
  #accepted = 0;

  constructor(context: ProcessContext, network: Network, send: (message: Buffer) => void) {
    this.#context = context;
    this.#network = network;
    this.#send = send;
    this.#timer = context.timer(() => {
      for (const grant of this.grants()) send(grant);
      this.#checkAgainIn(Math.min(2 * this.#interval, LONGEST_INTERVAL));
    });
  }

  handle({ kind, number: id, body }: Message): void {
    const connection = this.#connections.get(id);
    if (kind === "C") this.#connect(id, ...addressOf(body));
    else if (kind === "L") this.#listen(id, ...addressOf(body));
    else if (kind === "X") this.#close(id, body.length > 0);
    else if (connection === undefined) return;
    else if (kind === "W") this.#write(id, connection, body);
    else if (kind === "H") connection.socket.finish();
    else if (kind === "K") this.#setTimeouts(id, connection, body);
    else if (kind === "J") connection.isFull = body.length > 0;
  }

  /** The messages that let the program write again to peers that have caught up. */
  grants(): Buffer[] {
    const grants: Buffer[] = [];
    for (const id of this.#busy) {
      const connection = this.#connections.get(id) as Connection;
      if (connection.socket.isDrained?.() === false) continue;
      connection.written = 0;
      this.#busy.delete(id);
      grants.push(messageOf("G", id));
    }
    return grants;
  }

  #write(id: number, connection: Connection, bytes: Buffer): void {
    connection.socket.write(bytes);
    connection.timeouts?.sent();
    connection.written += bytes.length;
    if (connection.written < WORTH_ASKING) return;
    this.#busy.add(id);
    this.#checkAgainIn(MILLISECOND);
  }

  #setTimeouts(id: number, connection: Connection, settings: Buffer): void {
    const transport = connection.socket.transport?.();
    const isEnabled = settings.readInt32LE(0) > 0 || settings.readInt32LE(12) > 0;
    if (transport !== undefined && isEnabled) {
      connection.timeouts ??= new TcpTimeouts(this.#context, transport, (reason) => {
        this.#close(id, true);
        this.#ended(id, reason);
      });
    }
    connection.timeouts?.configure(settings);
  }

  #ended(id: number, reason: CloseReason): void {
    this.#connections.get(id)?.timeouts?.cancel();
    const body = Buffer.from(reason === "timeout" ? reason : "");
    this.#send(messageOf(reason === "closed" ? "Z" : "B", id, body));
  }

  #checkAgainIn(interval: number): void {
    this.#interval = interval;
    if (this.#busy.size > 0) this.#timer.set(interval);
  }

  #handlerOf(id: number): SocketHandler {
    return {
      opened: () => this.#send(messageOf("O", id)),
      received: (bytes) => {
        this.#connections.get(id)?.timeouts?.heard();
        this.#send(messageOf("R", id, bytes));
      },
      finished: () => this.#send(messageOf("H", id)),
      ended: (reason) => this.#ended(id, reason),
      isFull: () => this.#connections.get(id)?.isFull === true,
    };
  }

  #connect(id: number, host: string, port: number): void {
    const socket = this.#network.connect(host, port, this.#handlerOf(id));
    if (socket === null) this.#send(messageOf("B", id));
    else this.#connections.set(id, { socket, written: 0, isFull: false });
  }

  #listen(listener: number, host: string, port: number): void {
    const accept = (socket: VirtualSocket, from: string): SocketHandler => {
      const id = 2 * ++this.#accepted;
      const peer = Buffer.from(`${from} ${FIRST_PORT + (this.#accepted % PORTS)}`);
      this.#connections.set(id, { socket, written: 0, isFull: false });
      this.#send(messageOf("A", id, Buffer.concat([longOf(listener), peer])));
      return this.#handlerOf(id);
    };
    this.#listeners.get(listener)?.();
    this.#listeners.set(listener, this.#network.listen(port, accept, host));
  }

  #close(id: number, resets: boolean): void {
    const connection = this.#connections.get(id);
    connection?.timeouts?.cancel();
    if (resets) connection?.socket.transport?.()?.abort();
    connection?.socket.end();
    this.#listeners.get(id)?.();
    for (const table of [this.#connections, this.#listeners, this.#busy]) table.delete(id);
  }
}

/** `host port` */
function addressOf(body: Buffer): [host: string, port: number] {
  const text = body.toString();
  const space = text.lastIndexOf(" ");
  return [text.slice(0, space), Number(text.slice(space + 1))];
}
