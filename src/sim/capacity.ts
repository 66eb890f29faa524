/**
 * The limits of the nodes' networks, which their connections share.
 *
 * A message that has crossed its link is handed over once its bytes have passed both the sender's and the
 * receiver's port. The shares are max-min fair, as TCP's are over time: the connections at the tightest
 * port divide it equally, and what they cannot use of another port goes to the others there. A message that
 * exceeds its connection's window also takes the round trips for that, at the same time.
 */

import { isControlPacket } from "./control-packets.ts";
import type { EventHandle } from "./event-queue.ts";
import { EventKind, type Kernel } from "./kernel.ts";
import { LimitReached } from "./limits.ts";
import { Port, type PortDirection, PortUse, type SaturationChanged } from "./port.ts";
import type { Service } from "./service.ts";
import { type Micros, SECOND } from "./time.ts";
import type { Window } from "./window.ts";

/** One direction of a connection. */
export interface TransferPath {
  readonly from: number;
  readonly to: number;
  readonly service: Service<unknown>;
  readonly window: Window | null;
  /** A broken path moves no bytes, and leaves its share to the others. */
  isOpen(): boolean;
  deliver(sequence: number, message: unknown): void;
}

interface QueuedMessage {
  readonly sequence: number;
  readonly message: unknown;
  readonly since: Micros;
  bytesLeft: number;
}

/** A step of the sender: one of its messages no longer waits for a limited network. */
export interface MessageWaited {
  readonly kind: "MessageWaited";
  readonly to: number;
  readonly type: string;
  readonly since: Micros;
  /** False if it was dropped with its connection. */
  readonly hasLeft: boolean;
}

/** The messages that wait on one path, oldest first. */
interface Transfer {
  readonly path: TransferPath;
  readonly ports: readonly Port[];
  readonly messages: QueuedMessage[];
  bytesPerSecond: number;
  /** The port that has decided its rate. */
  bottleneck: Port | null;
  /** The round trips for which the oldest message still waits. */
  roundsLeft: number;
  /** The length of one since the ports were last divided. Infinity while the path is broken. */
  roundTrip: Micros;
}

export class Capacity {
  readonly #kernel: Kernel;
  readonly #ports: { readonly [Direction in PortDirection]: Port[] } = { in: [], out: [] };
  readonly #transfers = new Map<TransferPath, Transfer>();
  #full: readonly Port[] = [];
  #holdups: readonly PortUse[] = [];
  /** By sender and receiver. */
  readonly #windowUses = new Map<number, PortUse>();
  #fullWindows = new Map<PortUse, TransferPath>();
  #sharedAt: Micros = 0;
  #event: EventHandle = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  port(node: number, direction: PortDirection): Port {
    return (this.#ports[direction][node] ??= new Port(node));
  }

  /** The times at which windows held up the messages from one node to another. Null if none ever did. */
  windowUse(from: number, to: number): PortUse | null {
    return this.#windowUses.get(from * 65536 + to) ?? null;
  }

  /** Limits a node's rate until the returned function is called. */
  limit(node: number, direction: PortDirection, bytesPerSecond: number): () => void {
    if (!(bytesPerSecond > 0))
      throw new RangeError(
        `expected a positive number of bytes per second, found ${bytesPerSecond}`,
      );
    const port = this.port(node, direction);
    const { limits, rates } = port;
    limits.push(bytesPerSecond);
    rates.push(port.bytesPerSecond);
    this.share();
    return () => {
      limits.splice(limits.indexOf(bytesPerSecond), 1);
      rates.push(port.bytesPerSecond);
      this.share();
    };
  }

  /** Delivers the message at once if nothing limits its path. */
  send(path: TransferPath, sequence: number, message: unknown): void {
    const queued = {
      sequence,
      message,
      since: this.#kernel.now,
      bytesLeft: bytesOf(path.service, message),
    };
    const waiting = this.#transfers.get(path)?.messages;
    if (waiting !== undefined) {
      if (waiting.push(queued) > this.#kernel.limits.maxStalledMessages)
        throw new LimitReached("maxStalledMessages", waiting.length);
      return;
    }
    const ports = [this.port(path.from, "out"), this.port(path.to, "in")];
    const roundsLeft = path.window?.take(queued.bytesLeft, queued.since) ?? 0;
    const isFree = roundsLeft === 0 && ports.every(({ limits }) => limits.length === 0);
    if (path.from === path.to || isFree) {
      path.deliver(sequence, message);
      return;
    }
    this.#transfers.set(path, {
      path,
      ports,
      messages: [queued],
      bytesPerSecond: 0,
      bottleneck: null,
      roundsLeft,
      roundTrip: Infinity,
    });
    this.share();
  }

  /** Drops the messages that wait on a path. Returns false if there were none. */
  cancel(path: TransferPath | null): boolean {
    const transfer = path === null ? undefined : this.#transfers.get(path);
    if (transfer === undefined) return false;
    this.#transfers.delete(transfer.path);
    for (const queued of transfer.messages) this.#endWait(transfer.path, queued, false);
    this.share();
    return true;
  }

  #endWait(
    { from, to, service }: TransferPath,
    { message, since }: QueuedMessage,
    hasLeft: boolean,
  ): void {
    if (isControlPacket(message)) return;
    const type = service.typeOf(message);
    const step: MessageWaited = { kind: "MessageWaited", to, type, since, hasLeft };
    this.#kernel.observeStep(step, from);
  }

  isCarrying(type: string): boolean {
    return [...this.#transfers.values()].some(({ path, messages }) =>
      messages.some(
        ({ message }) => !isControlPacket(message) && path.service.typeOf(message) === type,
      ),
    );
  }

  /** Called by the kernel when the oldest message on a path has passed. */
  complete(path: TransferPath): void {
    const transfer = this.#transfers.get(path) as Transfer;
    const queued = transfer.messages.shift() as QueuedMessage;
    const { sequence, message } = queued;
    this.#endWait(path, queued, true);
    // None of the past time counts for the next message.
    transfer.bytesPerSecond = 0;
    transfer.roundTrip = Infinity;
    const [next] = transfer.messages;
    const { now } = this.#kernel;
    path.window?.arrived(now);
    if (next === undefined) this.#transfers.delete(path);
    else transfer.roundsLeft = path.window?.take(next.bytesLeft, now) ?? 0;
    this.share();
    path.deliver(sequence, message);
  }

  /** Call it when the latency of a link has changed. */
  shareIfWindowsWait(): void {
    if ([...this.#transfers.values()].some(({ roundsLeft }) => roundsLeft > 0)) this.share();
  }

  /** Divides the ports again. Call it whenever a path has opened or closed. */
  share(): void {
    const { now, queue } = this.#kernel;
    this.#advance(now);
    const open = [...this.#transfers.values()].filter(({ path }) => path.isOpen());
    for (const transfer of open) transfer.roundTrip = transfer.path.window?.roundTrip ?? 0;
    const full = shareFairly(open);
    let [first, endsAt] = [null as Transfer | null, Infinity];
    for (const transfer of open) {
      const { bytesLeft } = transfer.messages[0] as QueuedMessage;
      const ofBytes = bytesLeft === 0 ? 0 : (bytesLeft * SECOND) / transfer.bytesPerSecond;
      const at = now + Math.ceil(Math.max(ofBytes, windowWaitOf(transfer)));
      if (at < endsAt) [first, endsAt] = [transfer, at];
    }
    queue.cancel(this.#event);
    this.#event = first === null ? 0 : queue.push(endsAt, EventKind.Transfer, 0, first.path, null);
    this.#noteUse(full, endsAt);
    this.#noteHoldups(open, endsAt);
    this.#noteWindows(open, endsAt);
  }

  #advance(now: Micros): void {
    const elapsed = now - this.#sharedAt;
    const seconds = elapsed / SECOND;
    this.#sharedAt = now;
    for (const transfer of this.#transfers.values()) {
      const oldest = transfer.messages[0] as QueuedMessage;
      if (seconds > 0)
        oldest.bytesLeft = Math.max(0, oldest.bytesLeft - seconds * transfer.bytesPerSecond);
      if (transfer.roundsLeft > 0)
        transfer.roundsLeft = Math.max(0, transfer.roundsLeft - elapsed / transfer.roundTrip);
      transfer.bytesPerSecond = 0;
      transfer.roundTrip = Infinity;
    }
  }

  #noteUse(full: readonly Port[], until: Micros): void {
    const kernel = this.#kernel;
    const ports = new Set([...this.#full, ...full]);
    this.#full = full;
    for (const port of ports) {
      const { use } = port;
      const wasSaturated = use.isSaturated;
      if (full.includes(port)) use.fill(kernel.now, until);
      else use.drain(kernel.now);
      if (use.isSaturated === wasSaturated) continue;
      const step: SaturationChanged = { kind: "SaturationChanged", isSaturated: use.isSaturated };
      kernel.observeStep(step, port.node);
    }
  }

  #noteHoldups(open: readonly Transfer[], until: Micros): void {
    const { now } = this.#kernel;
    for (const use of this.#holdups) use.drain(now);
    this.#holdups = open.flatMap(
      ({ path: { from, to }, bottleneck: port }) =>
        port?.useBy(port.node === from ? to : from) ?? [],
    );
    for (const use of this.#holdups) use.fill(now, until);
  }

  #noteWindows(open: readonly Transfer[], until: Micros): void {
    const kernel = this.#kernel;
    const held = open.filter(({ roundsLeft, bottleneck }) => roundsLeft > 0 && bottleneck === null);
    if (held.length === 0 && this.#fullWindows.size === 0) return;
    const full = new Map<PortUse, TransferPath>();
    for (const { path } of held) {
      const key = path.from * 65536 + path.to;
      const use = this.#windowUses.get(key) ?? new PortUse();
      this.#windowUses.set(key, use);
      full.set(use, path);
    }
    for (const [use, { from, to, window }] of new Map([...this.#fullWindows, ...full])) {
      const wasSaturated = use.isSaturated;
      // A message's last window is full until it has been acknowledged.
      if (full.has(use)) use.fill(kernel.now, until);
      else use.drain(kernel.now + (window?.roundTrip ?? 0));
      if (use.isSaturated === wasSaturated) continue;
      const step: SaturationChanged = { kind: "SaturationChanged", isSaturated: use.isSaturated };
      for (const node of [from, to]) kernel.observeStep(step, node);
    }
    this.#fullWindows = full;
  }
}

function windowWaitOf({ roundsLeft, roundTrip }: Transfer): Micros {
  return roundsLeft * roundTrip;
}

/** The rate at which the oldest message's bytes pass just as its last round trip ends. */
function windowRateOf(transfer: Transfer): number {
  const { bytesLeft } = transfer.messages[0] as QueuedMessage;
  return transfer.roundsLeft > 0 ? (bytesLeft * SECOND) / windowWaitOf(transfer) : Infinity;
}

/** For a network without limits so far. Returns null if the message has fit its window, and so has passed. */
export function limitsFor(
  kernel: Kernel,
  window: Window,
  service: Service<unknown>,
  message: unknown,
): Capacity | null {
  const bytes = bytesOf(service, message);
  if (!window.fits(bytes, kernel.now)) return new Capacity(kernel);
  window.take(bytes, kernel.now);
  return null;
}

function bytesOf(service: Service<unknown>, message: unknown): number {
  return isControlPacket(message)
    ? 0
    : service.sizeOf(message) + (service.paddingOf?.(message) ?? 0);
}

/** Sets each transfer's rate, and returns the ports that are then at their limit. */
function shareFairly(transfers: readonly Transfer[]): Port[] {
  const uses = new Map<Port, { free: number; waiting: number }>();
  for (const transfer of transfers) {
    transfer.bytesPerSecond = windowRateOf(transfer);
    transfer.bottleneck = null;
    for (const port of transfer.ports) {
      if (port.limits.length === 0) continue;
      const use = uses.get(port) ?? { free: port.bytesPerSecond, waiting: 0 };
      use.waiting++;
      uses.set(port, use);
    }
  }
  const undecided = new Set(transfers);
  const decide = (transfer: Transfer): void => {
    undecided.delete(transfer);
    for (const port of transfer.ports) {
      const use = uses.get(port);
      if (use === undefined) continue;
      use.free -= transfer.bytesPerSecond;
      if (--use.waiting === 0) uses.delete(port);
    }
  };
  const full: Port[] = [];
  while (uses.size > 0) {
    const share = Math.min(...[...uses.values()].map(({ free, waiting }) => free / waiting));
    const before = undecided.size;
    // What a window keeps a connection from using goes to the others.
    for (const transfer of undecided) if (transfer.bytesPerSecond < share) decide(transfer);
    if (undecided.size < before) continue;
    for (const [port, { free, waiting }] of uses) if (free / waiting === share) full.push(port);
    for (const transfer of undecided) {
      transfer.bottleneck = transfer.ports.find((port) => full.includes(port)) ?? null;
      if (transfer.bottleneck === null) continue;
      transfer.bytesPerSecond = share;
      decide(transfer);
    }
  }
  return full;
}

export interface SendLimits {
  /** In bytes. */
  readonly window: number;
  /** The bytes per second that the window, the link and the receiver's network allow. */
  readonly ofPath: number;
  /** The bytes per second that all connections of this node share. Infinity without a limit. */
  readonly ofNode: number;
}

/** Returns null for a connection without a window. */
export function sendLimitsOf(window: Window | null, capacity: Capacity | null): SendLimits | null {
  if (window === null) return null;
  const rateOf = (node: number, direction: PortDirection): number =>
    capacity?.port(node, direction).bytesPerSecond ?? Infinity;
  return {
    window: window.size,
    ofPath: Math.min(window.bytesPerSecond, rateOf(window.link.to, "in")),
    ofNode: rateOf(window.link.from, "out"),
  };
}
