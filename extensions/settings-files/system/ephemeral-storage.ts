/** Turns what the files say about storage into `cluster.ephemeral`. */

import type { Override } from "../../../src/scenario/overrides.ts";
import { type SettingNote, warningNote } from "../../../src/scenario/settings/read-settings.ts";
import type { Parts } from "./parts.ts";

const KEY = "cluster.ephemeral";

export function storageOverrides({ deployment, from }: Parts): Override[] {
  const { isEphemeral, hasPersistentLogs, isQuorumEphemeral, ephemeralIn = [from] } = deployment;
  const hasBrokers = isEphemeral && !hasPersistentLogs;
  if (!hasBrokers && !isQuorumEphemeral) return [];
  const value = hasBrokers && isQuorumEphemeral ? "all" : hasBrokers ? "brokers" : "quorum";
  return [{ key: KEY, value, from: ephemeralIn[0], name: "storage" }];
}

/** Describes the storage that the field cannot express. It matters only if a fault ends a broker. */
export function storageNotes({ deployment }: Parts): SettingNote[] {
  const { isEphemeral, hasPersistentLogs, isInMemory, isStorageGuessed, storageDoubt } = deployment;
  const files = deployment.ephemeralIn?.join(", ");
  const notes: SettingNote[] = [];
  const doubtReplacement = (text: string): void => {
    const remedy = `Add --set ${KEY}=brokers to replace the disks of all brokers, or --set ${KEY}=none to keep them`;
    notes.push(warningNote("storage", text, { onlyAfter: "replacement", settledBy: KEY, remedy }));
  };
  if (isEphemeral && hasPersistentLogs)
    doubtReplacement(
      `${files}: only some of the brokers' storage is ephemeral, and this trial keeps all of it`,
    );
  else if (!isEphemeral && isStorageGuessed && storageDoubt) doubtReplacement(storageDoubt);
  if (isInMemory) {
    const text = `${files}: a broker that crashes loses its logs on tmpfs, but this trial keeps them`;
    const remedy = "Use power-off in place of the crash, or give the brokers a volume";
    notes.push(warningNote("storage", text, { onlyAfter: "crash", settledBy: KEY, remedy }));
  }
  return notes;
}
