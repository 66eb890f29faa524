/** Tests decompression of frames written by other programs. */
import { expect, test } from "vitest";
import { decompress } from "./compression.ts";

const TEXT = `${"orders, ".repeat(12)}payments`;

test.each([
  // Written by python-lz4 with block_checksum=True.
  "04224d187840680000000000000066150000008f6f72646572732c20080045807061796d656e74737814edda00000000",
  // The same, with content_checksum=True and block_linked=False.
  "04224d187c40680000000000000058150000008f6f72646572732c20080045807061796d656e74737814edda00000000e4d9001d",
])("reads an LZ4 frame with block checksums", (frame) => {
  const bytes = decompress("lz4", new Uint8Array(Buffer.from(frame, "hex")));
  expect(Buffer.from(bytes).toString()).toBe(TEXT);
});
