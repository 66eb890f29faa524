/** The form in which a failure file stores what the clients of a served cluster sent. */
import * as z from "zod";

/** Bytes as pairs of hex digits. */
const hexBytes = z
  .string()
  .regex(/^([0-9a-f]{2})*$/, "expected hex digits")
  .transform((text) => {
    const bytes = new Uint8Array(text.length / 2);
    for (let i = 0; i < bytes.length; i++) {
      bytes[i] = ofDigit(text.charCodeAt(2 * i)) * 16 + ofDigit(text.charCodeAt(2 * i + 1));
    }
    return bytes;
  });

const DIGITS = Array.from("0123456789abcdef", (digit) => digit.charCodeAt(0));
/** The value of a lowercase hex digit, given its character code. */
const ofDigit = (code: number) => (code < 58 ? code - 48 : code - 87);
const CHUNK = 4_096;

/**
 * Works in chunks, because a string that grows by one digit at a time uses fifty times its length
 * in memory.
 */
export function toHex(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.length; at += CHUNK) {
    const codes: number[] = [];
    for (const byte of bytes.subarray(at, at + CHUNK)) {
      codes.push(DIGITS[byte >> 4] as number, DIGITS[byte & 15] as number);
    }
    text += String.fromCharCode(...codes);
  }
  return text;
}

const inputShape = { at: z.int(), connection: z.int() };
export const inputSchema = z.union([
  z.strictObject({ ...inputShape, open: z.int() }),
  z.strictObject({ ...inputShape, bytes: hexBytes }),
  z.strictObject({ ...inputShape, closed: z.literal(true) }),
  z.strictObject({ ...inputShape, refuse: z.string(), errorCode: z.int(), times: z.int() }),
]);
