/** Lets a field in bytes take a unit. */
import * as z from "zod";
import type { Amount } from "../../util/bytes.ts";

/** `schema` checks the number, whether it was written with a unit or not. */
export function withUnits(
  schema: z.ZodNumber,
  read: (text: string) => Amount,
): z.ZodType<number, number | string> {
  return z
    .union([schema, z.string()])
    .transform((written, { issues }) => {
      const amount = typeof written === "number" ? { value: written } : read(written);
      if ("value" in amount) return amount.value;
      issues.push({ code: "custom", message: `${amount.message}.`, input: written });
      return z.NEVER;
    })
    .pipe(schema);
}
