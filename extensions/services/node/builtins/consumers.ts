/** `node:stream/consumers`, which collects a stream into one value. */
import type { EventEmitter } from "node:events";
import type { Surroundings } from "./net.ts";

type Source = EventEmitter | AsyncIterable<unknown>;

export function consumersOf({ realm }: Surroundings): object {
  // Run the loop inside the realm, because its promises cannot resume code from outside it.
  const gather = realm.evaluate(`(async function (source, add, whole) {
    for await (const part of source) add(part);
    return whole();
  })`) as (source: Source, add: (part: unknown) => void, whole: () => unknown) => unknown;
  const as = (make: (bytes: Buffer) => unknown) => (source: Source) => {
    const parts: Buffer[] = [];
    const add = (part: unknown) =>
      void parts.push(
        typeof part === "string" ? Buffer.from(part) : Buffer.from(part as Uint8Array),
      );
    return gather(source, add, () => make(Buffer.concat(parts)));
  };
  const { parse } = realm.global["JSON"] as JSON;
  return {
    text: as((bytes) => bytes.toString()),
    json: as((bytes) => parse(bytes.toString())),
    buffer: as((bytes) => bytes),
    arrayBuffer: as((bytes) => new Uint8Array(bytes).buffer),
    blob: as((bytes) => new Blob([new Uint8Array(bytes)])),
  };
}
