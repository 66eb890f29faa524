/** The schema of a duration in a scenario file, such as `10s`. */
import * as z from "zod";
import { parseDuration } from "../../sim/index.ts";

const EXPECTED = "expected a duration such as 500ms, 10s or 2m";

export function durationSchema() {
  // A number without a unit gets the same error message.
  return z
    .string({ error: EXPECTED })
    .refine((text) => parseDuration(text) !== null, {
      error: (issue) => `${EXPECTED}, not "${issue.input}"`,
    })
    .meta({ title: "duration" });
}
