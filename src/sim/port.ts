/** One direction of a node's network: its rate, and the times at which all of that was in use. */
import { MILLISECOND, type Micros } from "./time.ts";

export type PortDirection = "in" | "out";

/** A node has begun or ceased to be saturated in one direction. */
export interface SaturationChanged {
  readonly kind: "SaturationChanged";
  readonly isSaturated: boolean;
  /** Set if it is one of the node's disks that holds up work, and not its network. */
  readonly isOfDisk?: true;
}

/** A port was at its limit for nine tenths of this span or more. */
export interface Saturation {
  readonly from: Micros;
  /** Infinity while it is at its limit. */
  to: Micros;
  idle: Micros;
}

/** Every message fills a port for an instant, so a shorter span is no saturation. */
const SHORTEST: Micros = 100 * MILLISECOND;
/** A sender that waits for a round trip between its messages still saturates a port. */
const LONGEST_GAP: Micros = 50 * MILLISECOND;

export class Port {
  readonly node: number;
  /** In bytes per second. The lowest applies. */
  readonly limits: number[] = [];
  /** Its rate after each change of the limits. */
  readonly rates: number[] = [];
  readonly use = new PortUse();
  readonly #peers: PortUse[] = [];

  constructor(node: number) {
    this.node = node;
  }

  /** Infinity without a limit. */
  get bytesPerSecond(): number {
    return Math.min(...this.limits);
  }

  /** Returns the part of its use in which it held up the messages from or to this node. */
  useBy(peer: number): PortUse {
    return (this.#peers[peer] ??= new PortUse());
  }
}

export class PortUse {
  isSaturated = false;
  readonly #spans: Saturation[] = [];

  saturations(now: Micros): Saturation[] {
    return this.#spans.filter(({ from, to }) => Math.min(to, now) - from >= SHORTEST);
  }

  /** It will be at its limit until `until`, unless something changes. */
  fill(now: Micros, until: Micros): void {
    let span = this.#spans.at(-1);
    if (span === undefined || !continues(span, now)) {
      if (span !== undefined && span.to - span.from < SHORTEST) this.#spans.pop();
      span = { from: now, to: Infinity, idle: 0 };
      this.#spans.push(span);
    }
    span.idle += Math.max(0, now - span.to);
    span.to = Infinity;
    this.isSaturated ||= until - span.from >= SHORTEST;
  }

  drain(now: Micros): void {
    (this.#spans.at(-1) as Saturation).to = now;
    this.isSaturated = false;
  }
}

function continues({ from, to, idle }: Saturation, now: Micros): boolean {
  const gap = now - to;
  return gap <= LONGEST_GAP && 10 * (idle + gap) <= now - from;
}
