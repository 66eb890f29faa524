/** Availability zones: the `zones:` field, and the zone of each node. */
import * as z from "zod";
import { durationSchema } from "../schema/duration-schema.ts";

export function zonesSchema() {
  return z
    .strictObject({
      names: z
        .array(z.string().regex(/^[\w.-]+$/, "expected a name such as eu-west-1a"))
        .min(1)
        .describe(
          "Each kind of node is spread over these zones round-robin, starting with the first",
        ),
      latency: durationSchema()
        .default("1ms")
        .describe("The delay that is added to each message between two zones"),
      nodes: z
        .record(z.string(), z.string())
        .default({})
        .describe("The zones of individual nodes, such as `{ p1: a }`"),
    })
    .optional()
    .describe(
      "Places servers and clients in availability zones, which faults can target as `zone(a)`. Kafka does not know about zones, only about `cluster.racks`",
    );
}

export type Zones = NonNullable<z.output<ReturnType<typeof zonesSchema>>>;

/** Returns null for the trial's own clients, which have no number and belong to no zone. */
export function zoneOf({ names, nodes }: Zones, node: string, firstBroker = 1): string | null {
  const [, kind, number] = /^(.*?)(\d+)$/.exec(node) ?? [];
  if (number === undefined) return null;
  const index = Number(number) - (kind === "b" ? firstBroker : 1);
  return nodes[node] ?? names[index % names.length] ?? null;
}
