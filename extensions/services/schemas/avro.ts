/** Avro as plain data. A union is just its value, and bytes are text with one character per byte. */
import type { Type, types } from "avsc";
import { isFields } from "../../../src/scenario/fields.ts";
import { load } from "../../runtime/load.ts";
import type { Codec, SchemaSource } from "../host/schemas/codec.ts";

export function avroCodec(source: SchemaSource): Codec {
  const avro: typeof import("avsc") = load("avsc");
  // The library's own type rejects what a double cannot hold.
  const long: Type = avro.types.LongType.__with({
    fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
    toBuffer: (value: bigint) => Buffer.from(BigInt64Array.of(value).buffer),
    fromJSON: BigInt,
    toJSON: Number,
    isValid: (value: unknown) => typeof value === "bigint" && BigInt.asIntN(64, value) === value,
    compare: (a: bigint, b: bigint) => Number(a - b),
  });
  const options = {
    wrapUnions: true,
    registry: { long },
    typeHook: (schema: unknown) =>
      isFields(schema) && schema["type"] === "long" ? long : undefined,
  };
  const known = new Set<string>();
  const parse = ({ schema, imports }: SchemaSource): Type => {
    known.add(schema);
    for (const other of imports.values()) if (!known.has(other.schema)) parse(other);
    return avro.Type.forSchema(JSON.parse(schema), options);
  };
  const type = parse(source);
  return {
    encode: (data) => type.toBuffer(typed(type, data, "the data")).toString("latin1"),
    decode: (bytes) => plain(type.fromBuffer(Buffer.from(bytes, "latin1"))),
  };
}

function mapValues(fields: object, change: (value: unknown, name: string) => unknown): object {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [name, change(value, name)]),
  );
}

function plain(value: unknown): unknown {
  if (typeof value === "bigint")
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (Buffer.isBuffer(value)) return value.toString("latin1");
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== "object" || value === null) return value;
  return "unwrap" in value && typeof value.unwrap === "function"
    ? plain(value.unwrap())
    : mapValues(value, plain);
}

/** Converts data to the library's form. Throws an error that names the field that does not fit. */
function typed(type: Type, data: unknown, place: string): unknown {
  const { typeName } = type;
  if (typeName.startsWith("union")) return branchOf(type as types.WrappedUnionType, data, place);
  if (typeName === "record" && isFields(data)) {
    const { fields, name: record } = type as types.RecordType;
    const extra = Object.keys(data).find((name) => !fields.some((field) => field.name === name));
    if (extra !== undefined) throw new Error(`${record} has no field ${extra}`);
    const needed = fields.filter(
      (field) => field.name in data || field.defaultValue() === undefined,
    );
    return Object.fromEntries(
      needed.map(({ name, type: own }) => [
        name,
        typed(own, data[name] ?? null, `${record}.${name}`),
      ]),
    );
  }
  if (typeName === "array" && Array.isArray(data))
    return data.map((item) => typed((type as types.ArrayType).itemsType, item, place));
  if (typeName === "map" && isFields(data))
    return mapValues(data, (item) =>
      typed((type as types.MapType).valuesType as Type, item, place),
    );
  const value = scalarOf(typeName, data);
  if (type.isValid(value)) return value;
  throw new Error(`expected ${type.branchName} for ${place}, found ${JSON.stringify(data)}`);
}

/** A placeholder is always text, so a number may be given as text. */
function scalarOf(typeName: string, data: unknown): unknown {
  if (typeof data !== "string" && typeof data !== "number") return data;
  const text = String(data);
  if (typeName.endsWith("long") && /^-?\d+$/.test(text)) return BigInt(text);
  if (/^(int|float|double)$/.test(typeName) && /^-?\d+(\.\d+)?$/.test(text)) return Number(text);
  return /^(bytes|fixed)$/.test(typeName) && text === data ? Buffer.from(text, "latin1") : data;
}

/** Takes the first branch that fits. */
function branchOf(union: types.WrappedUnionType, data: unknown, place: string): unknown {
  let failure: unknown;
  for (const branch of union.types) {
    try {
      const value = typed(branch, data, place);
      return value === null ? null : { [String(branch.branchName)]: value };
    } catch (error) {
      if (failure === undefined || branch.typeName !== "null") failure = error;
    }
  }
  throw failure;
}
