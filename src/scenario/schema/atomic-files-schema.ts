/** The schema of `cluster.atomicZooKeeperFiles`, which the search of a quorum sets. */
import * as z from "zod";

export const atomicFilesSchema = z
  .boolean()
  .optional()
  .describe(
    "Makes the model's ZooKeeper snapshots instant, and its snapshots, epoch files and log headers durable at once. Real ZooKeeper is worse than that, so this is only for the counterexamples of a search, which has no files",
  );
