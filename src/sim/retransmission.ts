/**
 * The retransmission state of one side of a connection: the messages stalled by a broken path, and
 * the exponential backoff for resending them.
 */
import { MILLISECOND, type Micros, SECOND } from "./time.ts";

export interface TcpTimers {
  readonly firstRetransmission: Micros;
  readonly firstSynRetry: Micros;
  readonly maxRetransmission: Micros;
  readonly synGiveUp: Micros;
  readonly dataGiveUp: Micros;
}

/** Returns Linux's timers, divided by `speedup`. */
export function tcpTimers(speedup = 1): TcpTimers {
  const scaled = (time: Micros): Micros => Math.floor(time / speedup);
  return {
    firstRetransmission: scaled(200 * MILLISECOND),
    firstSynRetry: scaled(SECOND),
    maxRetransmission: scaled(120 * SECOND),
    // tcp_syn_retries = 6.
    synGiveUp: scaled(127 * SECOND),
    // tcp_retries2 = 15.
    dataGiveUp: scaled(924 * SECOND),
  };
}

export interface Stalled {
  readonly sequence: number;
  readonly message: unknown;
}

export class Retransmission {
  readonly #timers: TcpTimers;
  #stalled: Stalled[] = [];
  /** When the handshake started, or when the first stalled message was held. */
  #since: Micros = 0;
  #delay: Micros;
  /** Messages dropped by packet loss, each with the time at which its retransmission succeeds. */
  #lost: { readonly sequence: number; readonly at: Micros }[] = [];
  /**
   * Messages from this sequence number on are never delivered, because of power loss or a drop
   * rule.
   */
  #goneFrom = Number.POSITIVE_INFINITY;

  constructor(timers: TcpTimers) {
    this.#timers = timers;
    this.#delay = timers.firstRetransmission;
  }

  get length(): number {
    return this.#stalled.length;
  }

  get messages(): unknown[] {
    return this.#stalled.map(({ message }) => message);
  }

  get since(): Micros {
    return this.#since;
  }

  /** Starts the handshake's backoff. */
  startHandshake(now: Micros): void {
    this.#since = now;
    this.#delay = this.#timers.firstSynRetry;
  }

  endHandshake(): void {
    this.#delay = this.#timers.firstRetransmission;
  }

  handshakeFailed(now: Micros): boolean {
    return now - this.#since > this.#timers.synGiveUp;
  }

  dataFailed(now: Micros): boolean {
    return now - this.#since > this.#timers.dataGiveUp;
  }

  /** Inserts in sequence order, because an in-flight message can stall after later ones. */
  hold(sequence: number, message: unknown, now: Micros): void {
    const stalled = this.#stalled;
    let position = stalled.length;
    while (position > 0 && (stalled[position - 1] as Stalled).sequence > sequence) position--;
    stalled.splice(position, 0, { sequence, message });
    if (stalled.length > 1) return;
    this.#since = now;
    this.#delay = this.#timers.firstRetransmission;
  }

  /** Removes and returns all stalled messages, in order. */
  take(): readonly Stalled[] {
    const stalled = this.#stalled;
    this.#stalled = [];
    return stalled;
  }

  /** Records that a lost message will be retransmitted successfully at `at`. */
  sendAgain(sequence: number, at: Micros, now: Micros): void {
    if (at <= now) return;
    this.#lost = this.#lost.filter((known) => known.at > now && known.sequence !== sequence);
    this.#lost.push({ sequence, at });
  }

  /**
   * Handles power loss. Lost and stalled messages are never retransmitted, so those after them are not
   * delivered either.
   */
  forget(now: Micros): void {
    for (const { sequence } of this.take()) this.lose(sequence);
    for (const { sequence, at } of this.#lost) {
      if (at > now && sequence < this.#goneFrom) this.#goneFrom = sequence;
    }
  }

  /** Drops this message permanently, along with all later ones. Returns true. */
  lose(sequence: number): true {
    if (sequence < this.#goneFrom) this.#goneFrom = sequence;
    return true;
  }

  isGone(sequence: number): boolean {
    return sequence >= this.#goneFrom;
  }

  /** Returns the delay before the next attempt, doubling it each time. */
  nextDelay(): Micros {
    const delay = this.#delay;
    this.#delay = Math.min(delay * 2, this.#timers.maxRetransmission);
    return delay;
  }
}

/** Returns the delay caused by retransmitting a lost message, or `dataGiveUp` if the connection breaks. */
export function lossPenalty(timers: TcpTimers, isLost: (waited: Micros) => boolean): Micros {
  let penalty = 0;
  let timeout = timers.firstRetransmission;
  while (isLost(penalty)) {
    penalty += timeout;
    timeout *= 2;
    if (penalty > timers.dataGiveUp) return timers.dataGiveUp;
  }
  return penalty;
}
