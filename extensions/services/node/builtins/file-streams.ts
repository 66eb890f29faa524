/** Read and write streams for an application's files. */
import type { Surroundings } from "./net.ts";
import { type Base, oncePerRealm, type StreamModule, streamsOf } from "./streams.ts";

const PIECE = 65_536;

interface Files {
  read(path: unknown): Buffer;
  write(path: unknown, bytes: Buffer, isNew: boolean): void;
}

interface Options {
  readonly flags?: string;
  readonly encoding?: BufferEncoding;
  readonly start?: number;
  readonly end?: number;
  readonly highWaterMark?: number;
}

export const fileStreamsOf = oncePerRealm((of: Surroundings & { readonly content: Files }) => {
  const Readable: Base<StreamModule["Readable"]> = streamsOf(of).Readable;
  const Writable: Base<StreamModule["Writable"]> = streamsOf(of).Writable;
  const { realm, content } = of;
  const settings = (options: unknown): Options =>
    typeof options === "string"
      ? { encoding: options as BufferEncoding }
      : ((options ?? {}) as Options);
  class ReadStream extends Readable {
    readonly path: unknown;
    bytesRead = 0;
    readonly _range: Options;
    _left: Buffer | null = null;

    constructor(path: unknown, options?: unknown) {
      const { encoding, highWaterMark = PIECE, ...range } = settings(options);
      super({ highWaterMark, ...(encoding === undefined ? {} : { encoding }) });
      this.path = path;
      this._range = range;
    }

    override _read(size: number): void {
      if (this._left === null) {
        try {
          const { start = 0, end = Number.POSITIVE_INFINITY } = this._range;
          this._left = content.read(this.path).subarray(start, end + 1);
        } catch (error) {
          this.destroy(error as Error);
          return;
        }
        this.emit("open", 10);
        this.emit("ready");
      }
      const piece = this._left.subarray(0, size);
      this._left = this._left.subarray(piece.length);
      this.bytesRead += piece.length;
      this.push(piece.length === 0 ? null : piece);
    }

    close(done?: () => void): void {
      if (done !== undefined) this.once("close", done);
      this.destroy();
    }
  }
  class WriteStream extends Writable {
    readonly path: unknown;
    readonly fd = 10;
    bytesWritten = 0;
    _isNew: boolean;

    constructor(path: unknown, options?: unknown) {
      super({ decodeStrings: true });
      this.path = path;
      this._isNew = !(settings(options).flags ?? "w").startsWith("a");
      realm.nextTick(() => {
        this._write(Buffer.alloc(0), "binary", () => {});
        this.emit("open", this.fd);
        this.emit("ready");
      }, []);
    }

    override _write(bytes: Buffer, _encoding: string, done: (error?: Error) => void): void {
      content.write(this.path, bytes, this._isNew);
      this._isNew = false;
      this.bytesWritten += bytes.length;
      done();
    }

    close(done?: () => void): void {
      if (done !== undefined) this.once("close", done);
      this.end();
    }
  }
  return {
    ReadStream,
    WriteStream,
    createReadStream: (path: unknown, options?: unknown) => new ReadStream(path, options),
    createWriteStream: (path: unknown, options?: unknown) => new WriteStream(path, options),
  };
});
