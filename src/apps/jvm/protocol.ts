/**
 * What a process outside and the simulator say to each other, over two pipes: the process writes to its file
 * descriptor 4 and reads from 3.
 *
 * They take turns. The process runs until nothing in it can run any more, and says "idle until"; then it
 * stands still until it is told the time, after all that has come in since. The language that it is written
 * in does not matter.
 *
 * A message is its kind (1 byte), the length of its body (4), a number (8), and the body; little endian.
 *
 * | from the process | number | body |
 * |---|---|---|
 * | `I` idle until | nanoseconds of its clock; -1: until something comes in | |
 * | `C` connect | socket, odd | `host port` |
 * | `L` listen | socket, odd | `host port` |
 * | `W` write | socket | bytes |
 * | `H` sends no more, and still listens | socket | |
 * | `X` close | socket | |
 * | `P` print | 1 out, 2 err | text |
 * | `F` a sync begins, and its thread waits | inode | length of the file (8), ticket (8) |
 * | `N` the write at which it was to end is next: it stands still for ever | | |
 * | `E` exit | code | |
 *
 * | to the process | number | body |
 * |---|---|---|
 * | `T` it is now; ends what is told | nanoseconds of its clock | the same since 1970 (8) |
 * | `O` opened | socket | |
 * | `R` received | socket | bytes |
 * | `H` the peer sends no more, and may still listen | socket | |
 * | `Z` closed by the peer | socket | |
 * | `B` broken, or refused | socket | |
 * | `A` accepted | socket, even | listening socket (8), `address port` |
 * | `S` a sync is done | ticket | |
 * | `D` the disk from now on | writes until it ends; 0: it does not | `-`, `f` full, `e` failing; paths that fail |
 * | `K` SIGTERM | | |
 */
import { closeSync, readSync, writeSync } from "node:fs";

export type Said = "I" | "C" | "L" | "W" | "H" | "X" | "P" | "F" | "N" | "E";
export type Told = "T" | "O" | "R" | "H" | "Z" | "B" | "A" | "S" | "D" | "K";

export interface Message {
  readonly kind: Said;
  readonly number: number;
  readonly body: Buffer;
}

const HEADER = 13;
const NOTHING = Buffer.alloc(0);

export function messageOf(kind: Told, number: number, body: Uint8Array = NOTHING): Buffer {
  const message = Buffer.allocUnsafe(HEADER + body.length);
  message[0] = kind.charCodeAt(0);
  message.writeUInt32LE(body.length, 1);
  message.writeBigInt64LE(BigInt(number), 5);
  message.set(body, HEADER);
  return message;
}

export function longOf(value: number | bigint): Buffer {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeBigInt64LE(BigInt(value));
  return bytes;
}

/** The simulator's ends of both pipes. */
export class Pipe {
  readonly #reader: number;
  readonly #writer: number;
  readonly #chunk = Buffer.allocUnsafe(1 << 16);
  #from = 0;
  #to = 0;

  constructor(reader: number, writer: number) {
    this.#reader = reader;
    this.#writer = writer;
  }

  /** False: nobody is there. */
  write(messages: readonly Buffer[]): boolean {
    const all = messages.length === 1 ? (messages[0] as Buffer) : Buffer.concat(messages);
    try {
      for (let at = 0; at < all.length; ) at += writeSync(this.#writer, all, at);
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EPIPE") return false;
      throw error;
    }
  }

  /** Waits for the next message; null: the process has ended. */
  read(): Message | null {
    const header = this.#take(HEADER);
    const body = header && this.#take(header.readUInt32LE(1));
    if (header === null || body === null) return null;
    const kind = String.fromCharCode(header[0] as number) as Said;
    return { kind, number: Number(header.readBigInt64LE(5)), body };
  }

  /** Waits until the process has ended and all its files are closed. */
  drain(): void {
    while (this.#fill()) this.#from = this.#to;
  }

  close(): void {
    closeSync(this.#reader);
    closeSync(this.#writer);
  }

  #fill(): boolean {
    this.#from = 0;
    this.#to = readSync(this.#reader, this.#chunk, 0, this.#chunk.length, null);
    return this.#to > 0;
  }

  #take(length: number): Buffer | null {
    if (length === 0) return NOTHING;
    const taken = Buffer.allocUnsafe(length);
    for (let at = 0; at < length; ) {
      if (this.#from === this.#to && !this.#fill()) return null;
      const some = this.#chunk.copy(
        taken,
        at,
        this.#from,
        Math.min(this.#to, this.#from + length - at),
      );
      at += some;
      this.#from += some;
    }
    return taken;
  }
}
