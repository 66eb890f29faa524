/** The small part of BSON that the MongoDB gateway needs, so that a real server requires no npm package. */

export type BsonValue =
  | string
  | number
  | boolean
  | Uint8Array
  | BsonDocument
  | readonly BsonValue[];
export interface BsonDocument {
  readonly [name: string]: BsonValue | undefined;
}

const [DOUBLE, STRING, DOCUMENT, ARRAY, BINARY, BOOLEAN, REGEX, INT32] = [1, 2, 3, 4, 5, 8, 11, 16];
const [OBJECT_ID, INT64] = [7, 18];
const DECIMAL = 19;
/** The sizes of the types that have a fixed one. */
const SIZES: { readonly [type: number]: number } = {
  1: 8,
  6: 0,
  7: 12,
  8: 1,
  9: 8,
  10: 0,
  16: 4,
  17: 8,
  18: 8,
  19: 16,
  127: 0,
  255: 0,
};

export function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  return bytes;
}

/** Numbers must be 32-bit integers. */
export function encodeBson(document: BsonDocument | readonly BsonValue[]): Buffer {
  const fields = Object.entries(document).flatMap(([name, value]) => {
    const [type, ...bytes] = encodeValue(value as BsonValue);
    return [Buffer.of(type), Buffer.from(`${name}\0`), ...bytes];
  });
  const body = Buffer.concat([...fields, Buffer.of(0)]);
  return Buffer.concat([int32(body.length + 4), body]);
}

function encodeValue(value: BsonValue): [number, ...Uint8Array[]] {
  if (typeof value === "number") return [INT32, int32(value)];
  if (typeof value === "boolean") return [BOOLEAN, Buffer.of(Number(value))];
  if (typeof value === "string") {
    return [STRING, int32(Buffer.byteLength(value) + 1), Buffer.from(`${value}\0`)];
  }
  if (value instanceof Uint8Array) return [BINARY, int32(value.length), Buffer.of(0), value];
  return [Array.isArray(value) ? ARRAY : DOCUMENT, encodeBson(value)];
}

/**
 * Decodes the top-level strings, numbers, booleans and binaries. Other fields are present but undefined.
 * `isDeep` adds nested documents, arrays and long numbers, and turns binaries and object IDs into hex.
 */
export function decodeBson(bytes: Buffer, isDeep = false): BsonDocument {
  const document: { [name: string]: BsonValue | undefined } = Object.create(null);
  const end = bytes.readInt32LE(0) - 1;
  for (let at = 4; at < end; ) {
    const type = bytes[at] as number;
    const from = bytes.indexOf(0, at + 1) + 1;
    const value = bytes.subarray(from, from + sizeOf(type, bytes, from));
    if (from <= at) throw new RangeError("malformed BSON");
    document[bytes.toString("utf8", at + 1, from - 1)] = (isDeep ? decodeDeep : decodeValue)(
      type,
      value,
    );
    at = from + value.length;
  }
  return document;
}

function sizeOf(type: number, bytes: Buffer, at: number): number {
  if (type === REGEX) return bytes.indexOf(0, bytes.indexOf(0, at) + 1) + 1 - at;
  const isSelfInclusive = type === DOCUMENT || type === ARRAY;
  return SIZES[type] ?? bytes.readInt32LE(at) + (isSelfInclusive ? 0 : type === BINARY ? 5 : 4);
}

function decodeDeep(type: number, bytes: Buffer): BsonValue | undefined {
  if (type === DOCUMENT) return decodeBson(bytes, true);
  if (type === ARRAY) return Object.values(decodeBson(bytes, true)) as BsonValue[];
  if (type === INT64) {
    const exact = bytes.readBigInt64LE();
    return Number.isSafeInteger(Number(exact)) ? Number(exact) : String(exact);
  }
  if (type === DECIMAL) return decodeDecimal(bytes);
  if (type === OBJECT_ID || type === BINARY) return bytes.toString("hex", type === BINARY ? 5 : 0);
  return decodeValue(type, bytes);
}

/** IEEE 754's decimal128 has a sign, an exponent of 14 bits and a coefficient of 113. */
function decodeDecimal(bytes: Buffer): string {
  const bits = (bytes.readBigUInt64LE(8) << 64n) | bytes.readBigUInt64LE();
  const exponent = BigInt.asUintN(14, bits >> 113n) - 6176n;
  return `${bits >> 127n ? "-" : ""}${BigInt.asUintN(113, bits)}e${exponent}`;
}

function decodeValue(type: number, bytes: Buffer): BsonValue | undefined {
  if (type === DOUBLE) return bytes.readDoubleLE();
  if (type === INT32) return bytes.readInt32LE();
  if (type === BOOLEAN) return bytes[0] === 1;
  if (type === STRING) return bytes.toString("utf8", 4, bytes.length - 1);
  return type === BINARY ? bytes.subarray(5) : undefined;
}
