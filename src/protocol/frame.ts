/** Request and response headers, and the splitting of a byte stream into frames. */
import { type AnyApi, apiOf } from "./apis.ts";
import { Reader, WireError } from "./reader.ts";
import type { Partly } from "./schema.ts";
import { Writer } from "./writer.ts";

export interface RequestHeader {
  readonly apiKey: number;
  readonly version: number;
  readonly correlationId: number;
  readonly clientId: string | null;
}

/** The size of a request header up to the client ID. */
const SHORTEST = 8;
/** The size of a frame's length prefix. */
const LENGTH = 4;
const API_VERSIONS = 18;

/**
 * Splits a stream into frames, buffering partial ones. Throws WireError if a frame is shorter than
 * `shortest` or longer than `largest` bytes.
 */
export class FrameSplitter {
  readonly #largest: number;
  readonly #shortest: number;
  #pieces: Uint8Array[] = [];
  #held = 0;
  /** The number of buffered bytes needed to make progress. */
  #wanted = LENGTH;

  constructor(largest: number, shortest = SHORTEST) {
    this.#largest = largest;
    this.#shortest = shortest;
  }

  /** Yields each complete frame, without its length prefix. */
  *push(bytes: Uint8Array): Generator<Uint8Array> {
    this.#pieces.push(bytes);
    this.#held += bytes.length;
    if (this.#held < this.#wanted) return;
    let rest = this.#pieces.length === 1 ? bytes : joined(this.#pieces, this.#held);
    this.#wanted = LENGTH;
    while (rest.length >= LENGTH) {
      const length = new Reader(rest).int32();
      if (length < this.#shortest || length > this.#largest) {
        throw new WireError(
          `invalid frame size ${length}: expected ${this.#shortest} to ${this.#largest} bytes`,
        );
      }
      if (rest.length < length + LENGTH) {
        this.#wanted = length + LENGTH;
        break;
      }
      yield rest.subarray(LENGTH, length + LENGTH);
      rest = rest.subarray(length + LENGTH);
    }
    this.#pieces = rest.length === 0 ? [] : [rest];
    this.#held = rest.length;
  }
}

function joined(pieces: readonly Uint8Array[], length: number): Uint8Array {
  const whole = new Uint8Array(length);
  let at = 0;
  for (const piece of pieces) {
    whole.set(piece, at);
    at += piece.length;
  }
  return whole;
}

/** Reads the header and leaves the reader at the body. Throws WireError. */
export function readRequestHeader(reader: Reader): RequestHeader {
  const apiKey = reader.int16();
  const version = reader.int16();
  const correlationId = reader.int32();
  const length = reader.int16();
  // The client ID is never a compact string, even in flexible versions.
  const clientId = length < 0 ? null : reader.text(length);
  const api = apiOf(apiKey);
  // An unsupported ApiVersions version still gets a response, so leave the rest unread.
  if (api !== undefined && version >= api.flexible && version <= api.versions[1]) skipTags(reader);
  return { apiKey, version, correlationId, clientId };
}

function skipTags(reader: Reader): void {
  for (let count = reader.varuint(); count > 0; count--) {
    reader.varuint();
    reader.skip(reader.varuint());
  }
}

/** Encodes a complete frame, including its length prefix. */
export function writeResponse(
  api: AnyApi,
  version: number,
  correlationId: number,
  body: Partly<unknown>,
): Uint8Array {
  const writer = new Writer();
  writer.int32(0);
  writer.int32(correlationId);
  // ApiVersions responses have no header tags, so that clients can read them before negotiating
  // versions.
  if (version >= api.flexible && api.key !== API_VERSIONS) writer.varuint(0);
  api.response.write(writer, body, version);
  writer.patchInt32(0, writer.length - 4);
  return writer.written();
}

/** Reads a response body. The reader must be positioned after the correlation ID. */
export function readResponseBody(api: AnyApi, version: number, reader: Reader): unknown {
  if (version >= api.flexible && api.key !== API_VERSIONS) skipTags(reader);
  return api.response.read(reader, version);
}

/** Encodes a request frame, for tools that act as a client. */
export function writeRequest(
  api: AnyApi,
  header: Omit<RequestHeader, "apiKey">,
  body: Partly<unknown>,
): Uint8Array {
  const writer = new Writer();
  writer.int32(0);
  writer.int16(api.key);
  writer.int16(header.version);
  writer.int32(header.correlationId);
  if (header.clientId === null) writer.int16(-1);
  else {
    const name = new Writer();
    name.text(header.clientId);
    writer.int16(name.length);
    writer.raw(name.written());
  }
  if (header.version >= api.flexible) writer.varuint(0);
  api.request.write(writer, body, header.version);
  writer.patchInt32(0, writer.length - 4);
  return writer.written();
}
