/** `node:stream/consumers`: all that a stream gives, as one value. */
import type { EventEmitter } from "node:events";
import type { Surroundings } from "./net.ts";

type Source = EventEmitter | AsyncIterable<unknown>;

export function consumersOf({ realm }: Surroundings): object {
  // A promise of the realm never calls what is of the outer world: the realm's own code waits for it.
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
