/** Kafka's built-in deserializers, with output formatted as in the console consumer. */
import type { Bytes } from "../../../src/protocol/records.ts";
import { fromBytes } from "../client/text.ts";
import { ToolError } from "./tool.ts";

type Read = (bytes: Bytes) => string;

function number(size: number, read: (buffer: Buffer) => number | bigint): Read {
  return (bytes) => {
    const buffer = Buffer.from(bytes, "latin1");
    if (buffer.length === size) return `${read(buffer)}`;
    throw new ToolError(
      `expected ${size} bytes, found ${buffer.length}; is this the right deserializer?`,
    );
  };
}

const READERS: { readonly [name: string]: Read } = {
  String: fromBytes,
  ByteArray: fromBytes,
  Short: number(2, (bytes) => bytes.readInt16BE()),
  Integer: number(4, (bytes) => bytes.readInt32BE()),
  Long: number(8, (bytes) => bytes.readBigInt64BE()),
  Float: number(4, (bytes) => bytes.readFloatBE()),
  Double: number(8, (bytes) => bytes.readDoubleBE()),
  Boolean: (bytes) => `${bytes !== "\0"}`,
  UUID: fromBytes,
};

/**
 * Looks up a deserializer by class name, defaulting to text. Throws ToolError if it is not built
 * in.
 */
export function deserializer(name: string | undefined): Read {
  if (name === undefined) return fromBytes;
  const short = /^(?:org\.apache\.kafka\.common\.serialization\.)?(\w+)Deserializer$/.exec(name);
  const found = short === null ? undefined : READERS[short[1] as string];
  if (found !== undefined) return found;
  throw new ToolError(`${name}: only Kafka's built-in deserializers are supported`);
}
