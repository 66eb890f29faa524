/** One side of a connection, which flows can read message by message or pipe to another side. */
import type { SocketHandler, VirtualSocket } from "../../../../src/cluster/sockets.ts";
import { Completion, type Flow } from "../../../../src/sim/index.ts";

/** Returns the length of the first message, or Infinity if too few bytes have arrived to tell. */
export type Framing = (bytes: Buffer) => number;

/** Thrown by a read from a connection that has ended. */
export class ConnectionClosed extends Error {}

export class Channel implements SocketHandler {
  readonly #socket: VirtualSocket;
  #buffer: Buffer = Buffer.alloc(0);
  #state: "open" | "finished" | "ended" = "open";
  #onChange = () => {};

  constructor(open: (handler: SocketHandler) => VirtualSocket) {
    this.#socket = open(this);
  }

  opened(): void {}

  received(bytes: Uint8Array): void {
    this.#buffer = Buffer.concat([this.#buffer, bytes]);
    this.#onChange();
  }

  finished(): void {
    this.#state = "finished";
    this.#onChange();
  }

  ended(): void {
    this.#state = "ended";
    this.#onChange();
  }

  write(bytes: Uint8Array): void {
    this.#socket.write(bytes);
  }

  close(): void {
    this.#socket.end();
  }

  /** Throws ConnectionClosed. */
  *read(framing: Framing): Flow<Buffer> {
    for (;;) {
      const message = this.#take(framing);
      if (message !== null) return message;
      if (this.#state !== "open") throw new ConnectionClosed("the connection was closed");
      const changed = new Completion<void>();
      this.#onChange = () => changed.resolve();
      yield* changed.wait();
    }
  }

  /**
   * Forwards all further messages and the end of the stream. `filter` returns what to send, or null.
   * While `isEarly` is true, the output waits for the next message.
   */
  pipe(
    to: Channel,
    framing: Framing,
    filter: (message: Buffer) => Buffer | null,
    isEarly = (): boolean => false,
  ): void {
    const output: Buffer[] = [];
    this.#onChange = () => {
      for (let message = this.#take(framing); message !== null; message = this.#take(framing)) {
        const forwarded = filter(message);
        if (forwarded !== null) output.push(forwarded);
      }
      const waits = this.#state === "open" && isEarly();
      if (output.length > 0 && !waits) to.write(Buffer.concat(output.splice(0)));
      if (this.#state === "finished") to.#socket.finish();
      if (this.#state === "ended") to.close();
    };
    this.#onChange();
  }

  #take(framing: Framing): Buffer | null {
    const buffer = this.#buffer;
    const length = buffer.length === 0 ? Number.POSITIVE_INFINITY : framing(buffer);
    if (length > buffer.length) return null;
    // A malformed length takes everything, and the receiver rejects it.
    const end = length > 0 ? length : buffer.length;
    this.#buffer = buffer.subarray(end);
    return buffer.subarray(0, end);
  }
}
