/** Reads the data of a written page. */
import { readFileSync } from "node:fs";
import { inflateRawSync } from "node:zlib";

export function embeddedIn(path: string, slot: string): unknown {
  const pattern = new RegExp(`<script type="text/plain" id="${slot}">([^<]+)`);
  const [, packed = ""] = pattern.exec(readFileSync(path, "utf8")) ?? [];
  return JSON.parse(inflateRawSync(Buffer.from(packed, "base64")).toString());
}
