/** The fields that let the seed generate a whole trial, or a part of one. */
import * as z from "zod";
import { FOCUS_NAMES } from "../focus/names.ts";

/** `wrap` allows `{ pick }` values. */
export function generationFields(wrap: <T extends z.ZodType>(schema: T) => T) {
  return {
    focus: wrap(z.enum(FOCUS_NAMES))
      .optional()
      .describe(
        "Generates the whole trial from the seed, aimed at one subsystem. With `none`, the trial runs as the file describes it",
      ),
    extras: z
      .union([z.boolean(), z.array(z.string())])
      .optional()
      .describe(
        "Adds [further features of Kafka](searches.md#extras) to each trial on the model, such as fetching from followers, throttles or a busy operator. With `true`, the seed chooses a few. A list names them",
      ),
    overlaps: z
      .literal(true)
      .optional()
      .describe(
        "Generates the whole trial from the cell of [the grid](searches.md#the-grid-of-overlaps) that the seed names",
      ),
  };
}
