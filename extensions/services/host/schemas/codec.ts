/** The interface to the libraries that write and read Avro and Protobuf. */
import type { Bytes } from "../../../../src/protocol/records.ts";

export interface SchemaSource {
  /** `AVRO`, `PROTOBUF` or `JSON`, as a registry names them. */
  readonly schemaType: string;
  readonly schema: string;
  /** The schemas that it refers to, by the name that it uses for them. */
  readonly imports: ReadonlyMap<string, SchemaSource>;
}

/** Converts between data and what follows the schema's ID in a record. It throws if they do not fit. */
export interface Codec {
  /** `message` names a Protobuf message. The default is the file's first one. */
  encode(data: unknown, message?: string): Bytes;
  decode(bytes: Bytes): unknown;
  /** For Protobuf, returns the file's descriptor in base64. */
  serialized?(): string;
}

/** Both functions throw if the schema is invalid. */
export interface SchemaFormats {
  read(path: string): SchemaSource;
  codec(source: SchemaSource): Codec;
}
