/** The schema of `cluster.ephemeral`. */
import * as z from "zod";

export const ephemeralSchema = z
  .enum(["none", "brokers", "quorum", "all"])
  .optional()
  .describe(
    "The servers whose pods have [ephemeral storage](faults.md#ephemeral-storage). They return from `stop`, `rolling-restart` and `power-off` with an empty disk, but keep it after `kill`. The default is `none`",
  );
