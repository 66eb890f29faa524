/**
 * TCP's flow control: a connection carries one window for each round trip.
 *
 * The window is the smaller of the sender's and the receiver's socket buffer. Slow start and congestion are
 * not modeled. A message that fits into what is left of the window costs no time and no event.
 */
import type { Link } from "./link.ts";
import { type Micros, SECOND } from "./time.ts";

/** The sizes that a process asks for. Zero or less leaves a buffer to the operating system. */
export interface BufferSizes {
  send: number;
  receive: number;
}

/** Linux doubles the size that a process asks for, and has a minimum. */
const GRANTED_PER_BYTE = 2;
const SMALLEST = 4_608;
/** Linux grows a buffer up to these sizes, which are the maximums of `tcp_wmem` and `tcp_rmem`. */
const AUTOMATIC: BufferSizes = { send: 4_194_304, receive: 6_291_456 };

/** The buffers of the connections that a machine opens or accepts from now on. */
export class SocketBuffers {
  opened: Partial<BufferSizes> = {};
  /** While it is null, the connections to this machine have no window. */
  accepted: Partial<BufferSizes> | null = null;
  /** If true, the connections that it opens have no window. */
  isExempt = false;
}

interface Side {
  readonly machine: { readonly buffers: SocketBuffers };
}

/** Returns the windows of a new connection for `link`, which leads from its opener, and for `back`. */
export function windowsOf(
  opener: Side,
  acceptor: Side,
  link: Link,
  back: Link,
): [Window, Window] | [null, null] {
  const { opened, isExempt } = opener.machine.buffers;
  const { accepted } = acceptor.machine.buffers;
  if (accepted === null || isExempt || link.from === link.to) return [null, null];
  return [
    new Window(Math.min(granted(opened, "send"), granted(accepted, "receive")), link, back),
    new Window(Math.min(granted(accepted, "send"), granted(opened, "receive")), back, link),
  ];
}

function granted(sizes: Partial<BufferSizes>, buffer: keyof BufferSizes): number {
  const asked = sizes[buffer] ?? 0;
  return asked > 0 ? Math.max(SMALLEST, GRANTED_PER_BYTE * asked) : AUTOMATIC[buffer];
}

/** One direction of a connection. */
export class Window {
  readonly size: number;
  readonly link: Link;
  readonly #back: Link;
  #unacknowledged = 0;
  #countedAt: Micros = 0;

  constructor(size: number, link: Link, back: Link) {
    this.size = size;
    this.link = link;
    this.#back = back;
  }

  get roundTrip(): Micros {
    return Math.max(1, delayOf(this.link) + delayOf(this.#back));
  }

  /** The most that the window and the link's bandwidth let through. */
  get bytesPerSecond(): number {
    return Math.min((this.size * SECOND) / this.roundTrip, this.link.bytesPerSecond || Infinity);
  }

  /** True if a message can pass now, without waiting for an acknowledgment. */
  fits(bytes: number, now: Micros): boolean {
    return this.#unacknowledgedAt(now) + bytes <= this.size;
  }

  /** Counts a message, and returns the round trips for which its last byte has to wait. */
  take(bytes: number, now: Micros): number {
    const total = this.#unacknowledgedAt(now) + bytes;
    this.#unacknowledged = total;
    this.#countedAt = now;
    if (total <= this.size) return 0;
    const rounds = Math.ceil(total / this.size) - 1;
    // A link with a bandwidth has already taken some of that time.
    const { bytesPerSecond } = this.link;
    const spent = bytesPerSecond > 0 ? (bytes * SECOND) / bytesPerSecond / this.roundTrip : 0;
    return Math.max(0, rounds - spent);
  }

  /** Call it when a message that had to wait has arrived. Only its last window is then unacknowledged. */
  arrived(now: Micros): void {
    this.#unacknowledged = Math.min(this.#unacknowledgedAt(now), this.size);
    this.#countedAt = now;
  }

  #unacknowledgedAt(now: Micros): number {
    const acknowledged = ((now - this.#countedAt) * this.size) / this.roundTrip;
    return Math.max(0, this.#unacknowledged - acknowledged);
  }
}

/** A link's own tail stands for the work of the hosts on a message, which acknowledgments do not need. */
function delayOf({ latency, extraLatency }: Link): Micros {
  return latency.minimum + (extraLatency === null ? 0 : extraLatency.minimum + extraLatency.tail);
}
