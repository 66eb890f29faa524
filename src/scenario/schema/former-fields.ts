/** The fields of `cluster` with which failure files of earlier releases repeat. */
import * as z from "zod";

export const FORMER_CLUSTER_FIELDS = {
  atomicZooKeeperFiles: z
    .boolean()
    .optional()
    .describe(
      "Makes the model's ZooKeeper snapshots instant, and its snapshots, epoch files and log headers durable at once. Real ZooKeeper is worse than that, so this is only for repeating failures that earlier releases recorded, and for the counterexamples of a search, which has no files",
    ),
};
