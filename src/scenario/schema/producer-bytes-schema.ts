/** The fields of a producer that are in bytes. */
import * as z from "zod";
import { readSize } from "../../util/bytes.ts";
import { byteRateSchema } from "../cluster/capacity.ts";
import { withUnits } from "./amount-schema.ts";

export function producerByteFields(wrap: <T extends z.ZodType>(schema: T) => T) {
  return {
    // V8 cannot hold a longer string.
    padding: wrap(withUnits(z.int().min(0).max(536_000_000), readSize))
      .prefault(0)
      .describe(
        "The number of bytes that are added to each value, such as `20000` or `20KB`. Records [share them](load.md#padding) unless a program reads them. With `throughput`, it fixes the size of the records",
      ),
    throughput: wrap(byteRateSchema)
      .optional()
      .describe(
        "How many bytes each producer sends per second, such as `50MB/s`. It replaces `rate` with [few, large records](load.md), whose figures are in bytes",
      ),
  };
}
