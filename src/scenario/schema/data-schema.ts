/** The fields that say where a topic's data is at the start, how much there is, and who has yet to read it. */
import * as z from "zod";
import { readSize } from "../../util/bytes.ts";
import { withUnits } from "./amount-schema.ts";

export const BROKER_IDS = z
  .array(z.int().min(0).max(2_147_483_647), "expected a list of IDs, such as [1, 3, 4]")
  .min(1)
  .optional()
  .describe(
    "The brokers' IDs if they are not consecutive, such as `[1, 3, 4]`. Racks and zones are assigned in this order. Any further brokers follow the highest ID",
  );

export const REPLICAS = z
  .array(
    z.array(z.int().min(0)).min(1),
    "expected lists of broker IDs (a count goes in replicationFactor)",
  )
  .optional()
  .describe(
    "The IDs of each partition's brokers, with the preferred leader first. By default, Kafka assigns them",
  );

type Wrap = <T extends z.ZodType>(schema: T) => T;
type Bytes = z.ZodOptional<z.ZodType<number, number | string>>;

type Size = number | number[];
type WrittenSize = number | string | (number | string)[];

export function sizeSchema(wrap: Wrap): z.ZodOptional<z.ZodType<Size, WrittenSize>> {
  const bytes = withUnits(z.int().min(0).max(1e15), readSize);
  return wrap(z.union([bytes, z.array(bytes)]))
    .optional()
    .describe(
      "The [data that the topic has](existing-data.md) when the load starts, before replication. It is a total such as `2TB`, or a list with the size of each partition. It works only on the model",
    );
}

export function behindSchema(wrap: Wrap): Bytes {
  return wrap(withUnits(z.int().min(0), readSize))
    .optional()
    .describe(
      "How much of their topics' [existing data](existing-data.md#readers) they have yet to read, such as `10GB`. By default, they start after it",
    );
}
