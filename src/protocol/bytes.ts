/**
 * Converts between byte arrays and the simulation's representation: a string with one character per
 * byte.
 */
import type { Bytes } from "./records.ts";

const CHUNK = 8_192;

export function bytesToText(bytes: Uint8Array): Bytes {
  let text = "";
  for (let at = 0; at < bytes.length; at += CHUNK) {
    const chunk = bytes.subarray(at, at + CHUNK) as unknown as number[];
    // `apply` is faster than a spread, which would iterate byte by byte.
    text += String.fromCharCode.apply(null, chunk);
  }
  return text;
}

export function textToBytes(text: Bytes): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}
