/** The `capacity:` field, which gives nodes' networks a rate. */

import * as z from "zod";
import type { PortDirection } from "../../sim/index.ts";
import { readByteRate } from "../../util/bytes.ts";
import { withUnits } from "../schema/amount-schema.ts";

/** The key that stands for every broker. */
export const ALL_BROKERS = "brokers";

/** A rate in one of Kafka's settings, which take no units. */
export const bytesPerSecondSchema = z
  .int("expected a positive whole number of bytes per second")
  .positive("expected a positive whole number of bytes per second");

/** A rate in one of our own fields. */
export const byteRateSchema = withUnits(bytesPerSecondSchema, readByteRate);

export const capacitySchema = z
  .record(
    z.string(),
    z.strictObject(
      {
        in: byteRateSchema.optional().describe("The bytes per second that the node can receive"),
        out: byteRateSchema.optional().describe("The bytes per second that the node can send"),
      },
      "expected rates in bytes per second, such as { in: 1000000, out: 1000000 }",
    ),
  )
  .optional()
  .describe(
    "The [rates of the nodes' networks](capacity.md), such as `{ brokers: { in: 1Gbit/s, out: 25MB/s } }`. Each key is `brokers` or a node's name, which takes precedence",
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
