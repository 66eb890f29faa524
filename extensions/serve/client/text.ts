/** Converts between UTF-8 text and record bytes. */
import type { Bytes } from "../../../src/protocol/records.ts";

export function toBytes(text: string): Bytes {
  return Buffer.from(text, "utf8").toString("latin1");
}

export function fromBytes(bytes: Bytes): string {
  return Buffer.from(bytes, "latin1").toString("utf8");
}
