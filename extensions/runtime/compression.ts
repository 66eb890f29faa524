/**
 * The four compression codecs for record batches. Brokers forward batches without recompressing
 * them.
 */
import type * as Zlib from "node:zlib";
import { decompress as unzstd } from "fzstd";
import { compress as lz4, decompress as unlz4 } from "lz4js";
import { compress as snappy, uncompress as unsnappy } from "snappyjs";
import type { Compression, Decompress } from "../../src/protocol/record-batch.ts";
import { load } from "./load.ts";

const zlib = () => load("node:zlib") as typeof Zlib;

/**
 * Java's Snappy format has this magic prefix and two version numbers, followed by length-prefixed
 * blocks.
 */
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

/** Position of the flags byte in an LZ4 frame, after the magic number. */
const LZ4_FLAGS_AT = 4;
const HAS_BLOCK_CHECKSUMS = 0x10;
const HAS_CONTENT_SIZE = 0x08;
const HAS_DICTIONARY = 0x01;
const IS_RAW = 0x80000000;

/**
 * Strips block checksums. lz4js expects them before each block, but the frame format puts them
 * after it.
 */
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

/** The frame descriptor below declares independent blocks. Its last byte is the header checksum. */
const LZ4_FLAGS = 4;
const LZ4_HEADER = [0x60, 0x70, 0x73];

/** Returns null if this runtime does not support the codec. */
export function compressor(
  compression: Exclude<Compression, "none">,
): ((bytes: Uint8Array) => Uint8Array) | null {
  switch (compression) {
    case "gzip":
      return (bytes) => zlib().gzipSync(bytes);
    case "snappy":
      return snappy;
    case "lz4":
      // Java clients require independent blocks. That holds here, because one block contains the
      // whole batch.
      return (bytes) => {
        const frame = lz4(bytes);
        frame.set(LZ4_HEADER, LZ4_FLAGS);
        return frame;
      };
    case "zstd": {
      // Available since Node 22.15.
      const { zstdCompressSync } = zlib() as {
        zstdCompressSync?: (bytes: Uint8Array) => Uint8Array;
      };
      return zstdCompressSync ?? null;
    }
  }
}
