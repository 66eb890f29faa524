/**
 * `node:zlib` without threads, whose timing would be nondeterministic. Results arrive on the next
 * tick, and a stream compresses all of its input when it ends.
 */
import type * as Zlib from "node:zlib";
import { load } from "../../../runtime/load.ts";
import type { Surroundings } from "./net.ts";
import { callable, streamsOf } from "./streams.ts";

type Table = { readonly [name: string]: unknown };
type Sync = (bytes: Uint8Array, options?: object) => Buffer;

const STREAMS = [
  "Deflate",
  "Inflate",
  "Gzip",
  "Gunzip",
  "DeflateRaw",
  "InflateRaw",
  "Unzip",
  "BrotliCompress",
  "BrotliDecompress",
];

export function zlibOf(of: Surroundings): object {
  const zlib = load("node:zlib") as Table;
  const { Transform } = streamsOf(of);
  const twins: { [name: string]: unknown } = { ...zlib };
  for (const [name, work] of Object.entries(zlib)) {
    const later = name.replace(/Sync$/, "");
    if (later === name || typeof work !== "function") continue;
    twins[later] = of.realm.calledBack(work as (...args: never[]) => unknown);
  }
  for (const name of STREAMS) {
    const work = zlib[`${(name[0] as string).toLowerCase()}${name.slice(1)}Sync`] as Sync;
    class Whole extends Transform {
      readonly _options: object | undefined;
      readonly _parts: Uint8Array[] = [];
      bytesWritten = 0;

      constructor(options?: object) {
        super();
        this._options = options;
      }

      override _transform(part: Uint8Array, _encoding: string, done: () => void): void {
        this._parts.push(part);
        this.bytesWritten += part.length;
        done();
      }

      override _flush(done: (error: Error | null, bytes?: Buffer) => void): void {
        let bytes: Buffer;
        try {
          bytes =
            this._parts.length === 0
              ? Buffer.alloc(0)
              : work(Buffer.concat(this._parts), this._options);
        } catch (error) {
          done(error as Error);
          return;
        }
        done(null, bytes);
      }

      /** Does not flush anything. All output is produced when the stream ends. */
      flush(...args: unknown[]): void {
        const done = args.find((word) => typeof word === "function");
        if (done !== undefined) of.realm.nextTick(done as () => void, []);
      }

      close(done?: () => void): void {
        if (done !== undefined) this.once("close", done);
        this.destroy();
      }
    }
    Object.defineProperty(Whole, "name", { value: name });
    const Class = callable(Whole);
    twins[name] = Class;
    twins[`create${name}`] = (options?: object) => new Class(options);
  }
  return twins;
}

/** Compresses or decompresses, using the format names of web streams. */
export function compressed(format: string, bytes: Uint8Array, forth: boolean): Uint8Array {
  const zlib = load("node:zlib") as typeof Zlib;
  const ways: { readonly [format: string]: readonly [Sync, Sync] } = {
    gzip: [zlib.gzipSync, zlib.gunzipSync],
    deflate: [zlib.deflateSync, zlib.inflateSync],
    "deflate-raw": [zlib.deflateRawSync, zlib.inflateRawSync],
  };
  const way = ways[format];
  if (way === undefined) throw new TypeError(`Unsupported compression format: '${format}'`);
  return way[forth ? 0 : 1](bytes);
}
