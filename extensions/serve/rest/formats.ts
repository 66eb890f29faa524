/** Encodes keys and values in JSON bodies, either as JSON or as Base64. */
import type { Bytes } from "../../../src/protocol/records.ts";
import { fromBytes, toBytes } from "../client/text.ts";
import { Problem } from "./problem.ts";

export type Format = "binary" | "json";

const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

export function encode(value: unknown, format: Format, field: string): Bytes | null {
  if (value === null || value === undefined) return null;
  if (format === "json") return toBytes(JSON.stringify(value));
  if (typeof value === "string" && BASE64.test(value)) {
    return Buffer.from(value, "base64").toString("latin1");
  }
  throw new Problem(422, 42_206, `${field}: expected Base64`);
}

export function decode(bytes: Bytes | null, format: Format): unknown {
  if (bytes === null) return null;
  if (format === "binary") return Buffer.from(bytes, "latin1").toString("base64");
  const text = fromBytes(bytes);
  try {
    return JSON.parse(text);
  } catch {
    throw new Problem(422, 42_204, "a record is not valid JSON; use the binary format to read it");
  }
}

/** Determines the format from the request's content type. */
export function formatOf(contentType: string | undefined): Format {
  if (contentType?.includes("vnd.kafka.json.v2")) return "json";
  if (contentType?.includes("vnd.kafka.binary.v2")) return "binary";
  const expected = "application/vnd.kafka.json.v2+json or application/vnd.kafka.binary.v2+json";
  const found = contentType ?? "none";
  throw new Problem(415, 415, `Content-Type: expected ${expected}, found ${found}`);
}
