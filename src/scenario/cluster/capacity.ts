/** The `capacity:` field, which gives nodes' networks a rate, and brokers' disks a size and a rate. */

import * as z from "zod";
import type { PortDirection } from "../../sim/index.ts";
import { readByteRate, readSize } from "../../util/bytes.ts";
import { withUnits } from "../schema/amount-schema.ts";

/** The key that stands for every broker. */
export const ALL_BROKERS = "brokers";

/** A rate in one of Kafka's settings, which take no units. */
export const bytesPerSecondSchema = z
  .int("expected a positive whole number of bytes per second")
  .positive("expected a positive whole number of bytes per second");

/** A rate in one of our own fields. */
export const byteRateSchema = withUnits(bytesPerSecondSchema, readByteRate);

const POSITIVE_SIZE = "expected a positive whole number of bytes";

export const diskSizeSchema = withUnits(z.int(POSITIVE_SIZE).positive(POSITIVE_SIZE), readSize);

const diskSchema = z.strictObject(
  {
    size: diskSizeSchema.optional().describe("The bytes that each disk can hold"),
    rate: byteRateSchema
      .optional()
      .describe("The bytes per second that each disk can write and read together"),
    cache: diskSizeSchema
      .optional()
      .describe(
        "The size of the broker's page cache, which matters with `rate`. The default is 8GB",
      ),
  },
  "expected a size or a rate, such as { size: 500GB, rate: 250MB/s }",
);

export const capacitySchema = z
  .record(
    z.string(),
    z.strictObject(
      {
        in: byteRateSchema.optional().describe("The bytes per second that the node can receive"),
        out: byteRateSchema.optional().describe("The bytes per second that the node can send"),
        disk: diskSchema
          .optional()
          .describe(
            "The limits of [a broker's disks](capacity.md#a-brokers-disks), of which each log directory has one",
          ),
      },
      "expected rates in bytes per second, such as { in: 1000000, out: 1000000 }",
    ),
  )
  .optional()
  .describe(
    "The [limits of the nodes' networks and disks](capacity.md), such as `{ brokers: { in: 1Gbit/s, out: 25MB/s, disk: { size: 500GB } } }`. Each key is `brokers` or a node's name, which takes precedence",
  );

export type Capacities = NonNullable<z.output<typeof capacitySchema>>;

/** Returns undefined if the node has no limit. */
export function capacityOf(
  capacities: Capacities,
  { name, group }: { readonly name: string; readonly group: string },
  direction: PortDirection,
): number | undefined {
  const shared = group === "broker" ? capacities[ALL_BROKERS] : undefined;
  return capacities[name]?.[direction] ?? shared?.[direction];
}
