/**
 * The limits of the nodes' networks, which their connections share.
 *
 * A message that has crossed its link is handed over once its bytes have passed both the sender's and the
 * receiver's port. The shares are max-min fair, as TCP's are over time: the connections at the tightest port
 * divide it equally, and what they cannot use of another port goes to the others there.
 */

import { isControlPacket } from "./control-packets.ts";
import type { EventHandle } from "./event-queue.ts";
import { EventKind, type Kernel } from "./kernel.ts";
import { LimitReached } from "./limits.ts";
import { Port, type PortDirection, type PortUse, type SaturationChanged } from "./port.ts";
import type { Service } from "./service.ts";
import { type Micros, SECOND } from "./time.ts";

/** One direction of a connection. */
export interface TransferPath {
  readonly from: number;
  readonly to: number;
  readonly service: Service<unknown>;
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
}

export class Capacity {
  readonly #kernel: Kernel;
  readonly #ports: { readonly [Direction in PortDirection]: Port[] } = { in: [], out: [] };
  readonly #transfers = new Map<TransferPath, Transfer>();
  #full: readonly Port[] = [];
  #holdups: readonly PortUse[] = [];
  #sharedAt: Micros = 0;
  #event: EventHandle = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  port(node: number, direction: PortDirection): Port {
    return (this.#ports[direction][node] ??= new Port(node));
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
    if (path.from === path.to || ports.every(({ limits }) => limits.length === 0)) {
      path.deliver(sequence, message);
      return;
    }
    this.#transfers.set(path, {
      path,
      ports,
      messages: [queued],
      bytesPerSecond: 0,
      bottleneck: null,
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
    if (transfer.messages.length === 0) this.#transfers.delete(path);
    this.share();
    path.deliver(sequence, message);
  }

  /** Divides the ports again. Call it whenever a path has opened or closed. */
  share(): void {
    const { now, queue } = this.#kernel;
    this.#advance(now);
    const open = [...this.#transfers.values()].filter(({ path }) => path.isOpen());
    const full = shareFairly(open);
    let [first, endsAt] = [null as Transfer | null, Infinity];
    for (const transfer of open) {
      const { bytesLeft } = transfer.messages[0] as QueuedMessage;
      const at = now + Math.ceil((bytesLeft * SECOND) / transfer.bytesPerSecond);
      if (at < endsAt) [first, endsAt] = [transfer, at];
    }
    queue.cancel(this.#event);
    this.#event = first === null ? 0 : queue.push(endsAt, EventKind.Transfer, 0, first.path, null);
    this.#noteUse(full, endsAt);
    this.#noteHoldups(open, endsAt);
  }

  #advance(now: Micros): void {
    const seconds = (now - this.#sharedAt) / SECOND;
    this.#sharedAt = now;
    for (const transfer of this.#transfers.values()) {
      const oldest = transfer.messages[0] as QueuedMessage;
      if (seconds > 0)
        oldest.bytesLeft = Math.max(0, oldest.bytesLeft - seconds * transfer.bytesPerSecond);
      transfer.bytesPerSecond = 0;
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
    transfer.bytesPerSecond = Infinity;
    transfer.bottleneck = null;
    for (const port of transfer.ports) {
      if (port.limits.length === 0) continue;
      const use = uses.get(port) ?? { free: port.bytesPerSecond, waiting: 0 };
      use.waiting++;
      uses.set(port, use);
    }
  }
  const full: Port[] = [];
  while (uses.size > 0) {
    const share = Math.min(...[...uses.values()].map(({ free, waiting }) => free / waiting));
    for (const [port, { free, waiting }] of uses) if (free / waiting === share) full.push(port);
    for (const transfer of transfers) {
      if (transfer.bottleneck !== null) continue;
      transfer.bottleneck = transfer.ports.find((port) => full.includes(port)) ?? null;
      if (transfer.bottleneck === null) continue;
      transfer.bytesPerSecond = share;
      for (const port of transfer.ports) {
        const use = uses.get(port);
        if (use === undefined) continue;
        use.free -= share;
        if (--use.waiting === 0) uses.delete(port);
      }
    }
  }
  return full;
}
