/**
 * The outcome that a trial's clients are owed. It names promises and holds no figures, so it stays true when
 * shrinking or a twin changes the settings or the faults.
 */
import * as z from "zod";

export const owedSchema = z
  .strictObject({
    waivers: z
      .union([z.literal("any"), z.array(z.string().min(1))])
      .default([])
      .describe(
        "The documented limits that may excuse a finding, by waiver or clause, or `any`. Those that the settings ask for, such as `acks-1`, need no entry",
      ),
    sends: z
      .boolean()
      .default(true)
      .describe("No send fails before its producer's `delivery.timeout.ms` has passed"),
    rereads: z
      .boolean()
      .default(true)
      .describe("A group reads a record again only if it had no calm commit interval to commit it"),
    outages: z
      .boolean()
      .default(true)
      .describe("An outage outlasts its faults by no more than the configured timeouts"),
  })
  .describe(
    "The outcome that the built-in clients are owed, which `OwedOutcome` checks. With `{}`, they are owed all of it",
  );

/** As a scenario file has it. */
export type Owed = z.input<typeof owedSchema>;
