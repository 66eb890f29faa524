/**
 * The messages of one sender that wait for a lost packet, their own or an earlier one.
 *
 * All of a message's losses are sampled when it is sent, so that it takes only one event. If the loss
 * rate then falls, the retransmissions that are still to come are sampled again.
 */
import type { EventHandle } from "./event-queue.ts";
import { lossPenalty, type TcpTimers } from "./retransmission.ts";
import type { Micros } from "./time.ts";

export interface DelayedMessage {
  readonly sequence: number;
  readonly message: unknown;
  readonly sentAt: Micros;
  /** When it would arrive if nothing were lost or ahead of it. */
  readonly earliest: Micros;
  /** The time until its last retransmission. */
  penalty: Micros;
  arrivesAt: Micros;
  event: EventHandle;
}

export class DelayedMessages {
  readonly #timers: TcpTimers;
  /** By sequence number, in the order of their arrival. */
  readonly #messages = new Map<number, DelayedMessage>();
  /** The arrival of the last message before these. */
  readonly #notBefore: Micros;

  constructor(timers: TcpTimers, notBefore: Micros) {
    this.#timers = timers;
    this.#notBefore = notBefore;
  }

  get isEmpty(): boolean {
    return this.#messages.size === 0;
  }

  add(delayed: DelayedMessage): void {
    this.#messages.set(delayed.sequence, delayed);
  }

  /** Removes a message whose time has come. Returns false if TCP has given up on it. */
  take(sequence: number): boolean {
    const penalty = this.#messages.get(sequence)?.penalty ?? 0;
    this.#messages.delete(sequence);
    return penalty < this.#timers.dataGiveUp;
  }

  /** Shortens the delays, and calls `update` for each message. Returns when the last one arrives. */
  resample(
    now: Micros,
    isStillLost: () => boolean,
    update: (delayed: DelayedMessage, isEarlier: boolean) => void,
  ): Micros {
    let last = Math.max(now, this.#notBefore);
    for (const delayed of this.#messages.values()) {
      const { sentAt, penalty, earliest, arrivesAt } = delayed;
      delayed.penalty = lossPenalty(
        this.#timers,
        (waited) => waited < penalty && (sentAt + waited <= now || isStillLost()),
      );
      last = Math.max(last, earliest + delayed.penalty);
      delayed.arrivesAt = last;
      update(delayed, last < arrivesAt);
    }
    return last;
  }
}
