/** Protobuf in Confluent's wire format, in which a list of indexes selects one of a file's messages. */
import type { Enum, Message, Namespace, ReflectionObject, Root, Type } from "protobufjs";
import type { IDescriptorProto, IFileDescriptorProto } from "protobufjs/ext/descriptor.js";
import { load } from "../../runtime/load.ts";
import type { Codec, SchemaSource } from "../host/schemas/codec.ts";

const library = (): typeof import("protobufjs") => load("protobufjs");
const descriptors = (): typeof import("protobufjs/ext/descriptor.js") =>
  load("protobufjs/ext/descriptor.js");

const KEEP_CASE = { keepCase: true };
/** A field with its default value is not on the wire, but must still be compared. */
const AS_DATA = { defaults: true, longs: String, enums: String, bytes: String, json: true };

/** Every client has these files, so they are not registered. */
const isWellKnown = (name: string): boolean => name.startsWith("google/protobuf/");
/** Some clients register a file's descriptor in base64 instead of its text. */
const isSerialized = (schema: string): boolean => /^[\w+/]+=*$/.test(schema);

export function importsOf(schema: string): string[] {
  return (library().parse(schema).imports ?? []).filter((name) => !isWellKnown(name));
}

/** Adds a file and its imports to `root`, unless their names are among the `added` ones. */
function addFile(
  root: Root,
  { schema, imports }: SchemaSource,
  added: Set<string>,
): IFileDescriptorProto {
  const protobuf = library();
  const { FileDescriptorProto } = descriptors();
  const addImports = (names: readonly string[] = []): void => {
    for (const name of names) {
      if (added.has(name)) continue;
      added.add(name);
      const [source, bundled] = [imports.get(name), protobuf.common.get(name)?.nested];
      if (bundled !== undefined) root.addJSON(bundled);
      else if (source !== undefined) addFile(root, source, added);
      else if (/^google\/protobuf\/\w+\.proto$/.test(name))
        root.addJSON(load(`protobufjs/${name.replace(/proto$/, "json")}`).nested);
    }
  };
  const scopeOf = (from: Root, name: string | undefined): Namespace =>
    name ? from.define(name) : from;
  if (isSerialized(schema)) {
    const file = FileDescriptorProto.decode(Buffer.from(schema, "base64")) as IFileDescriptorProto;
    addImports(file.dependency);
    const context = {
      ...KEEP_CASE,
      edition: file.syntax === "editions" ? "2023" : file.syntax || "proto2",
    };
    const scope = scopeOf(root, file.package);
    for (const type of file.messageType ?? [])
      scope.add(protobuf.Type.fromDescriptor(type, context));
    for (const type of file.enumType ?? []) scope.add(protobuf.Enum.fromDescriptor(type, context));
    return file;
  }
  const alone = protobuf.parse(schema);
  addImports(alone.imports);
  protobuf.parse(schema, root, KEEP_CASE);
  root.resolveAll();
  const own = scopeOf(alone.root, alone.package).nestedArray.map(
    ({ name }) => scopeOf(root, alone.package).get(name) as ReflectionObject,
  );
  const syntax = /\bsyntax\s*=\s*["']proto3/.test(schema) ? "proto3" : "proto2";
  return {
    name: "default",
    syntax,
    ...(alone.package && { package: alone.package }),
    dependency: alone.imports ?? [],
    messageType: own
      .filter((type): type is Type => type instanceof protobuf.Type)
      .map((type) => withEntryNames(type.toDescriptor(syntax))),
    enumType: own
      .filter((type): type is Enum => type instanceof protobuf.Enum)
      .map((type) => type.toDescriptor()),
  };
}

/** Other runtimes require the entry type of the map `unit_prices` to be called `UnitPricesEntry`. */
function withEntryNames(message: IDescriptorProto): IDescriptorProto {
  for (const nested of message.nestedType ?? []) {
    const field = message.field?.find(({ typeName }) => typeName === nested.name);
    if (nested.options?.mapEntry && field !== undefined) {
      nested.name = `${nested.name?.replace(/_+(.?)/g, (_, first) => first.toUpperCase())}Entry`;
      field.typeName = nested.name;
    } else withEntryNames(nested);
  }
  return message;
}

/** The indexes of each message, by its full name. */
function indexesOf(
  messages: readonly IDescriptorProto[] = [],
  scope = "",
  countsEntries = true,
): [string, number[]][] {
  return messages
    .filter(({ options }) => countsEntries || !options?.mapEntry)
    .flatMap(({ name, nestedType }, i): [string, number[]][] => [
      [`${scope}.${name}`, [i]],
      ...indexesOf(nestedType, `${scope}.${name}`, countsEntries).map(
        ([inner, rest]): [string, number[]] => [inner, [i, ...rest]],
      ),
    ]);
}

export function protobufCodec(source: SchemaSource): Codec {
  const protobuf = library();
  const root = new protobuf.Root();
  const file = addFile(root, source, new Set());
  root.resolveAll();
  // The text of a schema has no messages for the entries of its maps.
  const messages = indexesOf(
    file.messageType,
    file.package ? `.${file.package}` : "",
    isSerialized(source.schema),
  );
  return {
    encode(data, wanted) {
      const [name, indexes = []] =
        messages
          .filter(([own]) => wanted === undefined || own.endsWith(`.${wanted}`))
          .sort(([, a], [, b]) => a.length - b.length)[0] ?? [];
      if (name === undefined) throw new Error(`the file has no message ${wanted ?? "at all"}`);
      const type = root.lookupType(name);
      const writer = protobuf.Writer.create();
      // An empty list stands for the first message.
      for (const number of `${indexes}` === "0" ? [0] : [indexes.length, ...indexes])
        writer.sint32(number);
      const message: Message = load("protobufjs/ext/protojson.js").fromJson(type, data);
      return Buffer.from(type.encode(message, writer).finish()).toString("latin1");
    },
    decode(bytes) {
      const reader = protobuf.Reader.create(Buffer.from(bytes, "latin1"));
      const indexes: number[] = [];
      for (let left = reader.sint32(); left > 0; left--) indexes.push(reader.sint32());
      const [name] = messages.find(([, own]) => own.join() === (indexes.join() || "0")) ?? [];
      if (name === undefined) throw new Error(`no message has the indexes ${indexes}`);
      const type = root.lookupType(name);
      return type.toObject(type.decode(reader), AS_DATA);
    },
    serialized: () =>
      isSerialized(source.schema)
        ? source.schema
        : Buffer.from(descriptors().FileDescriptorProto.encode(file).finish()).toString("base64"),
  };
}
