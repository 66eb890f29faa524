/** Reads schema files, and picks the codec for a schema. Each library is loaded on its first use. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { decodeText } from "../../../src/campaign/files/text-file.ts";
import { decodeUtf8, encodeUtf8 } from "../../../src/model/clients/serializers.ts";
import type { Codec, SchemaFormats, SchemaSource } from "../host/schemas/codec.ts";
import { avroCodec } from "./avro.ts";
import { importsOf, protobufCodec } from "./protobuf.ts";

const JSON_CODEC: Codec = {
  encode: (data) => encodeUtf8(JSON.stringify(data)),
  decode: (bytes) => JSON.parse(decodeUtf8(bytes)),
};

/** An import is relative to the root of the schemas, which is the file's folder or one above it. */
function findImport(name: string, folder: string): string {
  if (existsSync(join(folder, name))) return join(folder, name);
  if (dirname(folder) === folder) throw new Error(`the import ${name} was not found`);
  return findImport(name, dirname(folder));
}

function read(path: string, importers: readonly string[] = []): SchemaSource {
  if (importers.includes(path)) throw new Error(`${path} imports itself`);
  const schema = decodeText(readFileSync(path), path).replaceAll("\r\n", "\n");
  if (path.endsWith(".avsc")) return { schemaType: "AVRO", schema, imports: new Map() };
  const imports = importsOf(schema).map(
    (name) => [name, read(findImport(name, dirname(resolve(path))), [...importers, path])] as const,
  );
  return { schemaType: "PROTOBUF", schema, imports: new Map(imports) };
}

export const SCHEMA_FORMATS: SchemaFormats = {
  read,
  codec(source) {
    if (source.schemaType === "JSON") return JSON_CODEC;
    return source.schemaType === "PROTOBUF" ? protobufCodec(source) : avroCodec(source);
  },
};
