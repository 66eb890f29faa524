/**
 * The protocol between the simulator and an external process in any language. The process writes to
 * file descriptor 4 and reads from 3.
 *
 * The two take turns. The process runs until it has nothing to do, sends "idle until", and blocks.
 * The simulator then sends any input, followed by the current time.
 *
 * A message has a kind (1 byte), a body length (4), a number (8) and the body, all little-endian.
 *
 * | from the process | number | body |
 * |---|---|---|
 * | `I` idle until | nanoseconds on its clock, or -1 to wait for input | |
 * | `C` connect | socket (odd) | `host port` |
 * | `L` listen | socket (odd) | `host port` |
 * | `W` write | socket | bytes |
 * | `H` half-close | socket | |
 * | `X` close | socket | not empty for a reset |
 * | `K` set timeouts | socket | keepalive idle and interval in s, probes, user timeout in ms (4 each) |
 * | `P` print | 1 for stdout, 2 for stderr | text |
 * | `P` reached a probe; the only message that does not wait for the turn's end | 9 | the probe (4, big-endian) |
 * | `F` start a sync and block the thread | inode | file length (8), ticket (8) |
 * | `B` block the thread at a blocked file | ticket | its path |
 * | `M` modified files in this turn; precedes the turn's other messages | | |
 * | `V` a report on its state at the end of this turn; precedes all but `M` | | text |
 * | `J` its queue of received bytes has filled, or is no longer full | socket | not empty if it is full |
 * | `Y` depends on a file of the host | how (`FILE_USES` in native/machine.ts) | its path |
 * | `Q` asked for a feature that the machine lacks | | its name |
 * | `T` a stall is holding up a thread | stall | the thread's name |
 * | `N` reached the crash point and blocked forever | | |
 * | `E` exit | code | |
 * | `U` cannot be simulated, and has ended | | the reason |
 *
 * | to the process | number | body |
 * |---|---|---|
 * | `T` current time; ends the input | nanoseconds on its clock | nanoseconds since 1970 (8) |
 * | `O` opened | socket | |
 * | `R` received | socket | bytes |
 * | `H` half-closed by the peer | socket | |
 * | `Z` closed by the peer | socket | |
 * | `B` broken or refused | socket | not empty if it timed out |
 * | `A` accepted | socket (even) | listening socket (8), `address port` |
 * | `G` the peer has taken everything that was written | socket | |
 * | `S` sync completed, or blocked thread released | ticket | not empty if the disk ignored it |
 * | `D` disk state | steps until the crash, or 0 | [`d`elete, `t`runcate] `-`, `f`ull or `e`rror; paths |
 * | `F` set the blocked files | | a glob for their paths, or empty for none |
 * | `L` start or end a stall of threads | stall | their share in parts per million (8), or empty to end it |
 * | `K` signal | its number, or 0 for SIGTERM | |
 *
 * A native program's `I` also has a body: the writes that are left until the crash point (8).
 */
import { execFileSync } from "node:child_process";
import { closeSync, openSync, readSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";

export type ProcessMessageKind =
  | "I"
  | "C"
  | "L"
  | "W"
  | "H"
  | "X"
  | "P"
  | "F"
  | "B"
  | "M"
  | "V"
  | "J"
  | "Y"
  | "K"
  | "Q"
  | "T"
  | "N"
  | "E"
  | "U";
export type SimulatorMessageKind =
  | "T"
  | "O"
  | "R"
  | "H"
  | "Z"
  | "B"
  | "A"
  | "G"
  | "S"
  | "D"
  | "F"
  | "L"
  | "K";

export interface Message {
  readonly kind: ProcessMessageKind;
  readonly number: number;
  readonly body: Buffer;
}

const HEADER = 13;
const NOTHING = Buffer.alloc(0);

export function messageOf(
  kind: SimulatorMessageKind,
  number: number,
  body: Uint8Array = NOTHING,
): Buffer {
  const message = Buffer.allocUnsafe(HEADER + body.length);
  message[0] = kind.charCodeAt(0);
  message.writeUInt32LE(body.length, 1);
  // Two halves are faster than a BigInt.
  message.writeUInt32LE(number >>> 0, 5);
  message.writeInt32LE(Math.floor(number / 2 ** 32), 9);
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

  /** Returns false if the process has exited. */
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

  /** Blocks until the next message. Returns null if the process has exited. */
  read(): Message | null {
    if (this.#from === this.#to && !this.#fill()) return null;
    const isBuffered = this.#to - this.#from >= HEADER;
    const [header, at] = isBuffered ? [this.#chunk, this.#from] : [this.#take(HEADER), 0];
    if (header === null) return null;
    if (isBuffered) this.#from += HEADER;
    const kind = String.fromCharCode(header[at] as number) as ProcessMessageKind;
    const number = header.readUInt32LE(at + 5) + header.readInt32LE(at + 9) * 2 ** 32;
    const body = this.#take(header.readUInt32LE(at + 1));
    return body === null ? null : { kind, number, body };
  }

  /** Waits until the process has ended and all its files are closed. */
  drain(): void {
    while (this.#fill()) this.#from = this.#to;
  }

  /** Closes the process's input, which makes it end, and waits until it has. */
  hangUp(): void {
    closeSync(this.#writer);
    this.drain();
    closeSync(this.#reader);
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

/**
 * Creates both pipes in `folder`. Pass `theirs` to the process as descriptors 3 and 4, and close them
 * once it has started. They are FIFOs, because Node cannot create a pipe that both sides use synchronously.
 */
export function openPipe(folder: string): { readonly pipe: Pipe; readonly theirs: number[] } {
  const paths = [join(folder, "input"), join(folder, "output")] as const;
  for (const path of paths) rmSync(path, { force: true });
  execFileSync("mkfifo", paths);
  const [input, output] = [openEnds(paths[0]), openEnds(paths[1])];
  return { pipe: new Pipe(output.reader, input.writer), theirs: [input.reader, output.writer] };
}

function openEnds(path: string): { readonly reader: number; readonly writer: number } {
  // Opening one end blocks until the other is open, so open both first.
  const both = openSync(path, "r+");
  const ends = { reader: openSync(path, "r"), writer: openSync(path, "w") };
  closeSync(both);
  rmSync(path);
  return ends;
}
