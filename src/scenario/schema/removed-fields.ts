/** The scenario fields with which earlier releases chose their own former behavior. */

export const REMOVED_FIELDS: readonly string[] = [
  "cluster.formerTiming",
  "cluster.formerRestarts",
  "cluster.formerClients",
  "cluster.formerMoves",
  "cluster.formerPacketLoss",
  "masks",
];

export const DELETE_THE_LINE =
  "this switch for an earlier release of kafka-trial was removed. Delete the line, or the --set, that has it";
