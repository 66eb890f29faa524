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

/** The hint for a field of a scenario or an invariant that has a new name, or null. */
export function renamedField(name: string): string | null {
  return name === "says" ? 'this field is now named "description". Rename it' : null;
}
