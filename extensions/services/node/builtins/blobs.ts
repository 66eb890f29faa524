/** `Blob` and `File` implementations that return the realm's promises. */
import type { Realm } from "../realm.ts";

const TEXT = `(function (Buffer) {
  const bytesOf = (part) => {
    if (part instanceof Blob) return part._bytes;
    if (ArrayBuffer.isView(part)) return Buffer.from(part.buffer, part.byteOffset, part.byteLength);
    return Buffer.from(Object.prototype.toString.call(part) === "[object ArrayBuffer]" ? part : String(part));
  };
  class Blob {
    constructor(parts = [], { type = "" } = {}) {
      const all = [...parts].map(bytesOf);
      const value = all.length === 1 ? all[0] : Buffer.concat(all);
      Object.defineProperty(this, "_bytes", { value });
      Object.defineProperty(this, "type", { value: String(type).toLowerCase() });
    }
    get size() { return this._bytes.length; }
    get [Symbol.toStringTag]() { return "Blob"; }
    async arrayBuffer() { return new Uint8Array(this._bytes).buffer; }
    async bytes() { return new Uint8Array(this._bytes); }
    async text() { return this._bytes.toString(); }
    slice(from, to, type) { return new Blob([this._bytes.subarray(from, to)], { type }); }
    stream() {
      const bytes = new Uint8Array(this._bytes);
      return new ReadableStream({
        type: "bytes",
        start(controller) {
          if (bytes.length > 0) controller.enqueue(bytes);
          controller.close();
        },
      });
    }
  }
  class File extends Blob {
    constructor(parts, name, options = {}) {
      super(parts, options);
      this.name = String(name);
      this.lastModified = options.lastModified ?? Date.now();
    }
    get [Symbol.toStringTag]() { return "File"; }
  }
  return { Blob, File };
})`;

export function blobsOf(realm: Realm): { readonly Blob: unknown; readonly File: unknown } {
  return (realm.evaluate(TEXT) as (buffer: typeof Buffer) => ReturnType<typeof blobsOf>)(Buffer);
}
