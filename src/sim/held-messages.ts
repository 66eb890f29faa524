/**
 * The messages that a `hold` rule keeps from their receiver.
 *
 * A held message has only been delayed, so holding causes nothing that a network could not. As with TCP,
 * everything after it on its connection waits too, including the sender's close.
 */

/** The first message that waits on a connection. */
export interface HeldMessage {
  /** Such as `Fetch.request`. */
  readonly type: string;
  /** The IDs of the sending and the receiving node. */
  readonly from: number;
  readonly to: number;
  readonly message: unknown;
  /** True once the sender has closed the connection, and so no longer expects a response. */
  isAbandoned(): boolean;
  /** Delivers the message, and those after it up to the next one that a rule holds. */
  release(): void;
  /** Resets the connection, which loses the messages that still wait on it. */
  discard(): void;
}

/** The receiving side of a connection. */
export interface Receiver {
  /** Returns the type of a message that a rule holds, and otherwise null. */
  typeIfHeld(message: unknown): string | null;
  deliver(sequence: number, message: unknown): void;
  reset(): void;
  isAbandoned(): boolean;
}

interface Arrival {
  readonly sequence: number;
  readonly message: unknown;
}

/** What has arrived on one connection and has not been delivered. */
export class Inbox {
  readonly #held: Set<HeldMessage>;
  readonly #route: Pick<HeldMessage, "from" | "to">;
  readonly #receiver: Receiver;
  readonly #waiting: Arrival[] = [];
  #first: HeldMessage | null = null;
  #isClosed = false;

  /** `held` lists the first waiting message of every connection, oldest first. */
  constructor(held: Set<HeldMessage>, route: Pick<HeldMessage, "from" | "to">, receiver: Receiver) {
    this.#held = held;
    this.#route = route;
    this.#receiver = receiver;
  }

  add(sequence: number, message: unknown): void {
    this.#waiting.push({ sequence, message });
    this.#deliverUnheld();
  }

  /** Forgets the waiting messages, and all that still arrive. */
  close(): void {
    this.#isClosed = true;
    this.#unlist();
  }

  #unlist(): void {
    if (this.#first !== null) this.#held.delete(this.#first);
    this.#first = null;
  }

  #deliverUnheld(): void {
    while (!this.#isClosed && this.#first === null && this.#waiting.length > 0) {
      const arrival = this.#waiting.shift() as Arrival;
      const type = this.#receiver.typeIfHeld(arrival.message);
      if (type === null) this.#receiver.deliver(arrival.sequence, arrival.message);
      else this.#hold(type, arrival);
    }
  }

  #hold(type: string, { sequence, message }: Arrival): void {
    const held: HeldMessage = {
      type,
      ...this.#route,
      message,
      isAbandoned: () => this.#receiver.isAbandoned(),
      release: () => {
        if (this.#first !== held) return;
        this.#unlist();
        this.#receiver.deliver(sequence, message);
        this.#deliverUnheld();
      },
      discard: () => {
        this.close();
        this.#receiver.reset();
      },
    };
    this.#first = held;
    this.#held.add(held);
  }
}
