/** The types for connections, services and their handlers. The implementation is in `endpoint.ts`. */

import type { Capacity, SendLimits } from "./capacity.ts";
import type { HeldMessage } from "./held-messages.ts";
import type { Kernel, Task } from "./kernel.ts";
import type { Link } from "./link.ts";
import type { ActiveRule } from "./message-rule.ts";
import type { RandomStream } from "./random.ts";
import type { TcpTimers } from "./retransmission.ts";
import type { Service } from "./service.ts";
import type { Micros } from "./time.ts";
import type { SocketBuffers } from "./window.ts";

export type { Service };

/** Why a connection ended, as its user sees it. */
export type CloseReason = "closed" | "reset" | "refused" | "timeout";

export interface ConnectionHandler<M> {
  /** Called on the connecting side when the handshake completes. */
  onOpen?(connection: Connection<M>): void;
  onMessage(connection: Connection<M>, message: M): void;
  /** Called at most once, and never after this side has called `close`. */
  onClose(connection: Connection<M>, reason: CloseReason): void;
  /** True while the process has not read what it has received, and has no room for more. */
  isFull?(): boolean;
}

/** The operations on which a socket's keepalive, user timeout and abortive close are built. */
export interface Transport {
  /** The outcome of a keepalive probe that is sent now. */
  probe(): "acknowledged" | "lost" | "reset";
  /** When the handshake or the retransmission that is in progress started. Null if there is none. */
  stalledSince(): Micros | null;
  /** Closes with a reset, and discards the messages that are waiting for a broken path. */
  abort(): void;
  /** What limits the messages that this side sends. Null if they have no window. */
  sendLimits(): SendLimits | null;
}

/** One process's handle to a connection. */
export interface Connection<M> {
  /** Absent if the connection does not cross the simulated network. */
  readonly transport?: Transport;
  /** Id of the node at the other end. */
  readonly peerNode: number;
  readonly open: boolean;
  /** True if the peer's process has taken every message and has room for more. */
  isDrained?(): boolean;
  /** Delivery is ordered and reliable while the connection lasts. Does nothing once it is closed. */
  send(message: M): void;
  /** Messages already sent are still delivered. This side's handler is not called again. */
  close(): void;
}

/** The operating system's view of one side of a connection, on which crashes and faults act. */
export interface ConnectionEnd {
  readonly service: Service<unknown>;
  readonly peerNode: number;
  /** True on the side that has connected. */
  readonly isOpener: boolean;
  close(): void;
  /** Drops this side without notifying the peer, as on power loss. */
  vanish(): void;
  /** Both sides see a reset. */
  reset(): void;
  /** Silently drops all further traffic in both directions. */
  forgetPath(): void;
}

/** The part of a process that an endpoint needs. */
export interface EndpointOwner {
  readonly kernel: Kernel;
  readonly alive: boolean;
  readonly node: number;
  readonly machine: { readonly powered: boolean; readonly buffers: SocketBuffers };
  readonly endpoints: Set<ConnectionEnd>;
  dispatch(task: Task, arg: number, data: unknown): void;
}

/** Returns the handler for an incoming connection, or null to refuse it. */
export type Acceptor<M> = (connection: Connection<M>) => ConnectionHandler<M> | null;

/** A process that can be connected to. */
export interface NetworkProcess extends EndpointOwner {
  acceptorOf(service: string): Acceptor<unknown> | undefined;
}

/** Observes every message, for reports. A tap must not change the world. */
export interface MessageTap {
  /** Called when a message is sent. It may still be delayed or lost. */
  sent(from: number, to: number, service: Service<unknown>, message: unknown): void;
  /** Called when a message reaches the receiving node. */
  arrived(from: number, to: number, service: Service<unknown>, message: unknown): void;
}

/** What the network did to a message. `drop`, `delay` and `break` are the effects of message rules. */
export type Hindrance =
  | "blocked"
  | "dead-path"
  | "old-address"
  | "slow"
  | "lost"
  | "reset"
  | "drop"
  | "delay"
  | "break";

/** Observes one connection from the side that opened it. A watcher must not change the world. */
export interface ConnectionWatcher {
  opened(): void;
  sent(message: unknown): void;
  received(message: unknown): void;
  /** `delay` is Infinity if the message waits until it is released, and 0 if the connection breaks. */
  hindered(isFromOpener: boolean, hindrance: Hindrance, delay: Micros): void;
  /** The messages that were blocked in this direction are on their way again. */
  released(isFromOpener: boolean): void;
  /** The loss rate has fallen, so the messages that were lost in this direction arrive by then. */
  retransmittedBy(isFromOpener: boolean, time: Micros): void;
  closed(isByOpener: boolean): void;
}

/** Returns the watcher for a new connection. `to` is the node that the opener means to reach. */
export type WatchConnection = (
  from: number,
  to: number,
  service: Service<unknown>,
) => ConnectionWatcher;

/** The part of the network that an endpoint needs. */
export interface EndpointNetwork {
  /** Null if messages are not being observed. */
  readonly tap: MessageTap | null;
  readonly watch: WatchConnection | null;
  /** Null until a node has had a limit, or a message has exceeded its window. */
  capacity: Capacity | null;
  readonly rules: readonly ActiveRule[];
  readonly held: Set<HeldMessage>;
  readonly tcp: TcpTimers;
  retransmissions: number;
  readonly ruleRandom: RandomStream;
  link(from: number, to: number): Link;
  /** Returns the type of a message that a rule holds at its receiver, and otherwise null. */
  typeIfHeld(
    service: Service<unknown>,
    message: unknown,
    route: Pick<Link, "from" | "to">,
  ): string | null;
  isPowered(node: number): boolean;
  processAt(node: number): NetworkProcess | null;
  acceptorAt(node: number, service: string): Acceptor<unknown> | undefined;
}
