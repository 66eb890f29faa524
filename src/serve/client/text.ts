/** Text that people type and read, and the bytes of records. */
import type { Bytes } from "../../protocol/records.ts";

export function toBytes(text: string): Bytes {
  return Buffer.from(text, "utf8").toString("latin1");
}

export function fromBytes(bytes: Bytes): string {
  return Buffer.from(bytes, "latin1").toString("utf8");
}
