/** The fields of `cluster` with which failure files of earlier releases repeat. */
import * as z from "zod";

export const FORMER_CLUSTER_FIELDS = {
  atomicZooKeeperFiles: z
    .boolean()
    .optional()
    .describe(
      "Makes the model's ZooKeeper snapshots instant, and its snapshots, epoch files and log headers durable at once. Real ZooKeeper is worse than that, so this is only for repeating failures that earlier releases recorded, and for the counterexamples of a search, which has no files",
    ),
  formerClients: z
    .boolean()
    .optional()
    .describe(
      "Runs the model's consumers as earlier releases did. They follow new leaders without a coordinator, and notice a silent coordinator late. Java's do neither, so this is only for repeating failures that those releases recorded",
    ),
  formerRestarts: z
    .boolean()
    .optional()
    .describe(
      "Restarts the model's brokers as earlier releases did. With KRaft, they always know the voters, neither record a leader epoch nor commit before they have registered, and hold back the high watermark before they have fetched. With ZooKeeper, they do not sync their logs when they fail to register. This is only for repeating failures that those releases recorded",
    ),
  formerTiming: z
    .boolean()
    .optional()
    .describe(
      "Lets the model's new leaders serve their followers at once, starts the load before the followers of new topics have fetched, renews the backoff to a controller when an unsent request expires, and rounds the time between records down to whole microseconds, as earlier releases did. This is only for repeating failures that those releases recorded",
    ),
  formerMoves: z
    .boolean()
    .optional()
    .describe(
      "Sends each reassignment in its own request, which sets the throttle again and only for its own topic, as earlier releases did. This is only for repeating failures that those releases recorded",
    ),
  formerPacketLoss: z
    .boolean()
    .optional()
    .describe(
      "Keeps losing a message's retransmissions after a `loss` fault has ended, as earlier releases did. This is only for repeating failures that those releases recorded",
    ),
};
