/** The fields of a scenario that decide what happens after healing, and which result is expected. */
import * as z from "zod";
import { STATUSES } from "../expected-status.ts";
import { durationSchema } from "./duration-schema.ts";

export function endingFields(wrap: <T extends z.ZodType>(schema: T) => T) {
  return {
    healAfter: wrap(durationSchema())
      .optional()
      .describe(
        "How long the faults may go on after the load has stopped. By default, they end with it",
      ),
    converge: wrap(durationSchema())
      .default("10m")
      .describe("How long the cluster may take to recover after all faults have ended"),
    checkRecovery: wrap(z.boolean())
      .optional()
      .describe(
        "Requires every client to make progress once the cluster has recovered. The default is `true` with a `nemesis`, in a focused trial, in `overlaps`, and once your variant has differed from Kafka",
      ),
    checkReplicas: wrap(z.boolean())
      .optional()
      .describe(
        "Once the cluster has recovered, restarts each server in turn, and lets each replica lead and be read. The final reads then use the replica that served the least",
      ),
  };
}

/** The conditions are validated where a trial is prepared, because only that layer knows them. */
export const failOnSchema = z
  .preprocess((value) => (typeof value === "string" ? [value] : value), z.array(z.string()))
  .optional()
  .describe(
    "Conditions that fail a trial, as for --fail-on, such as [loss, unavailable>30s]. The flag adds to them",
  );

export function expectSchema() {
  return z
    .strictObject({
      status: z
        .enum(STATUSES)
        .optional()
        .describe("The status that each trial must have, as in its JSON result"),
      verdict: z
        .enum(["held", "violated", "unknown"])
        .default("held")
        .describe("The verdict that the trial must have. It is enforced only if the file sets it"),
      outside: z
        .array(z.string())
        .default([])
        .describe(
          "The waivers that must apply, by name or by clause, such as `unclean-election` or `C-8`. An empty list allows none",
        ),
    })
    .prefault({})
    .describe("The expected result. If a trial's result differs, the command exits with 1");
}
