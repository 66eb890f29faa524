/** The fields with which a built-in producer writes Avro or Protobuf. */
import * as z from "zod";

export const RECORD_PARTS = ["key", "value"] as const;
export type RecordPart = (typeof RECORD_PARTS)[number];

export function recordSchemaFields() {
  const field = (part: RecordPart) =>
    z
      .string()
      .regex(
        /\.(avsc|proto(#[\w.]+)?)$/,
        "expected a file such as order.avsc, shop.proto or shop.proto#Order",
      )
      .optional()
      .describe(
        `An \`.avsc\` or \`.proto\` file, relative to the scenario, with which \`${part}\` is [encoded](your-app.md#avro-and-protobuf). \`shop.proto#Order\` names a message other than the first`,
      );
  return { keySchema: field("key"), valueSchema: field("value") };
}

export function schemaFileOf(written: string): {
  readonly path: string;
  readonly message: string | undefined;
} {
  const [, path = written, message] = /^(.*\.proto)#([\w.]+)$/.exec(written) ?? [];
  return { path, message };
}

/** Applies `change` to the paths of a producer's schemas. The producer need not be valid. */
export function mapSchemaFiles<Producer>(
  producer: Producer,
  change: (path: string, field: string) => unknown,
): Producer {
  const changed = RECORD_PARTS.map((part) => `${part}Schema`).flatMap((field) => {
    const written: unknown = Object(producer)[field];
    if (typeof written !== "string") return [];
    const { path } = schemaFileOf(written);
    return [[field, `${change(path, field)}${written.slice(path.length)}`]];
  });
  return changed.length === 0 ? producer : { ...producer, ...Object.fromEntries(changed) };
}
