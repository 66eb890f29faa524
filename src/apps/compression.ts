/** The four compressions of record batches. What a broker passes on goes out as it came. */
import type * as Zlib from "node:zlib";
import { decompress as unzstd } from "fzstd";
import { compress as lz4, decompress as unlz4 } from "lz4js";
import { compress as snappy, uncompress as unsnappy } from "snappyjs";
import type { Compression, Decompress } from "../protocol/record-batch.ts";
import { load } from "./load.ts";

const zlib = () => load("node:zlib") as typeof Zlib;

/** Java writes Snappy in blocks, each with its length, behind this mark and two version numbers. */
const XERIAL = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00];
const XERIAL_HEADER = 16;

export const decompress: Decompress = (compression, bytes) => {
  switch (compression) {
    case "gzip":
      return zlib().gunzipSync(bytes);
    case "snappy":
      return XERIAL.every((byte, i) => bytes[i] === byte) ? unsnappyBlocks(bytes) : unsnappy(bytes);
    case "lz4":
      return unlz4(withoutBlockChecksums(bytes));
    case "zstd":
      return unzstd(bytes);
  }
};

function unsnappyBlocks(bytes: Uint8Array): Uint8Array {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const blocks: Uint8Array[] = [];
  for (let at = XERIAL_HEADER; at < bytes.length; ) {
    const length = view.getInt32(at);
    blocks.push(unsnappy(bytes.subarray(at + 4, at + 4 + length)));
    at += 4 + length;
  }
  return Buffer.concat(blocks);
}

/** Of an LZ4 frame: behind the mark, what it has. */
const LZ4_FLAGS_AT = 4;
const HAS_BLOCK_CHECKSUMS = 0x10;
const HAS_CONTENT_SIZE = 0x08;
const HAS_DICTIONARY = 0x01;
const IS_RAW = 0x80000000;

/** The decoder looks for the checksum of a block before it, where the frame format has it behind. */
function withoutBlockChecksums(frame: Uint8Array): Uint8Array {
  const flags = frame[LZ4_FLAGS_AT] ?? 0;
  if ((flags & HAS_BLOCK_CHECKSUMS) === 0) return frame;
  const view = new DataView(frame.buffer, frame.byteOffset, frame.length);
  const contentSize = (flags & HAS_CONTENT_SIZE) === 0 ? 0 : 8;
  let at = LZ4_FLAGS_AT + 2 + contentSize + ((flags & HAS_DICTIONARY) === 0 ? 0 : 4) + 1;
  const header = frame.slice(0, at);
  header[LZ4_FLAGS_AT] = flags & ~HAS_BLOCK_CHECKSUMS;
  const parts: Uint8Array[] = [header];
  for (let size = view.getUint32(at, true); size !== 0; size = view.getUint32(at, true)) {
    const end = at + 4 + (size % IS_RAW);
    parts.push(frame.subarray(at, end));
    at = end + 4;
  }
  return Buffer.concat([...parts, frame.subarray(at)]);
}

/** Says that the blocks of an LZ4 frame are independent; the last byte is the checksum of the others. */
const LZ4_FLAGS = 4;
const LZ4_HEADER = [0x60, 0x70, 0x73];

/** Returns null where this engine has no such compression. */
export function compressor(
  compression: Exclude<Compression, "none">,
): ((bytes: Uint8Array) => Uint8Array) | null {
  switch (compression) {
    case "gzip":
      return (bytes) => zlib().gzipSync(bytes);
    case "snappy":
      return snappy;
    case "lz4":
      // One block holds a whole batch, so it depends on none; Java's clients want to read that.
      return (bytes) => {
        const frame = lz4(bytes);
        frame.set(LZ4_HEADER, LZ4_FLAGS);
        return frame;
      };
    case "zstd": {
      // In Node from 22.15 on.
      const { zstdCompressSync } = zlib() as {
        zstdCompressSync?: (bytes: Uint8Array) => Uint8Array;
      };
      return zstdCompressSync ?? null;
    }
  }
}
