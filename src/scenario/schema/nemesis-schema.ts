/** The schema of `nemesis:`, which generates faults from the seed. */

import * as z from "zod";
import { LAYER_NAMES } from "../../faults/dense-layers.ts";
import { NO_LIMIT } from "../../faults/max-down.ts";
import { FAULT_KINDS } from "../../faults/plan.ts";
import { durationSchema } from "./duration-schema.ts";

const count = (description: string) => z.int().min(1).optional().describe(description);

/** `wrap` allows `{ pick }` values. */
export function nemesisSchema(wrap: <T extends z.ZodType>(schema: T) => T) {
  return z
    .strictObject({
      kinds: z
        .array(z.enum(FAULT_KINDS, { error: "expected a kind of fault" }))
        .optional()
        .describe("The kinds of fault that the nemesis may use"),
      dense: wrap(z.union([z.boolean(), z.enum(LAYER_NAMES)]))
        .optional()
        .describe(
          "Concentrates many short faults on one layer, so that each lands in the recovery from the last. With `true`, the seed chooses the layer. `intensity` and `reactive` then have no effect",
        ),
      intensity: wrap(z.enum(["low", "medium", "high"]))
        .default("medium")
        .describe(
          "How often faults occur. The average time between them is three times as long with `low` as with `medium`, and 0.4 times as long with `high`",
        ),
      reactive: wrap(z.union([z.boolean(), z.literal("eager")]))
        .default(true)
        .describe(
          "Also injects faults at dangerous points, such as when an ISR has shrunk to one replica. `eager` does so more often, and slows down links to make rare message orders more likely",
        ),
      dataLoss: wrap(z.boolean())
        .default(true)
        .describe(
          "Allows the faults that can destroy data on a disk, such as power loss and disks that ignore `fsync`",
        ),
      clients: wrap(z.union([z.boolean(), z.literal("only")]))
        .optional()
        .describe(
          "With `true`, faults also hit clients and applications, and with `only` they hit nothing else. By default, they hit only servers",
        ),
      load: wrap(z.boolean())
        .optional()
        .describe(
          "With `clients`, faults also hit the applications that generate the load. Such an application then starts over, and must use new keys. The default is `false`",
        ),
      maxDown: z
        .strictObject({
          brokers: count("The number of brokers"),
          racks: count("The number of racks. If the scenario has only zones, those count"),
          zones: count(
            "The number of zones, each with its brokers, quorum servers and clients. Without zones, racks count",
          ),
        })
        .refine((limits) => Object.keys(limits).length > 0, NO_LIMIT)
        .optional()
        .describe(
          "The most that may be down at once, such as `{ brokers: 1 }`. A fault that would exceed it waits. A server counts from the start of any fault on it until it is back",
        ),
      after: wrap(durationSchema())
        .optional()
        .describe("How long the load runs before the first fault"),
    })
    .optional()
    .describe("Generates faults from the seed, in addition to those in `faults`");
}
