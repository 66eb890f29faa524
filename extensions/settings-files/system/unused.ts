/** Rejects a file or a folder of `--config` that adds nothing to the system, whatever the scenario is. */

import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { bearingOfNote } from "../../../src/scenario/settings/names/relevance.ts";
import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { isWithin } from "../../../src/scenario/unapplied/unused-files.ts";
import type { Reading, Readings } from "./readings.ts";

/** `isReal` is true if real Kafka gets the settings that the model lacks. Throws ScenarioError. */
export function requireUse(config: readonly string[], files: Readings, isReal = false): void {
  for (const named of config) {
    const isOwn = (file: string | undefined): boolean =>
      file !== undefined && isWithin(file, named);
    const own = files.readings.filter(({ source: { owner, files: parts } }) =>
      parts.some(({ file }) => isOwn(owner ? `${owner}=${file}` : file)),
    );
    const skipped = files.skipped.filter(({ file }) => isOwn(file));
    const isUsed =
      own.some((reading) => addsSomething(reading, isReal)) ||
      files.consulted?.some(isOwn) ||
      files.notes.some((note) => isOwn(note.unknown?.from) && canMatter(note));
    if (isUsed) continue;
    const message = `nothing in it applies: ${reasonOf(own, skipped)}. Remove --config ${named}`;
    throw new ScenarioError(named, null, "", message);
  }
}

/** A setting that could matter is no error, because it keeps a gate from passing. */
function addsSomething(reading: Reading, isReal: boolean): boolean {
  const { overrides, pools, properties, assignments, deployment, notes } = reading;
  return (
    overrides.length + pools.length + assignments.size + Object.keys(deployment).length > 0 ||
    (isReal && properties.length > 0) ||
    notes.some(canMatter)
  );
}

function canMatter(note: SettingNote): boolean {
  return note.unknown !== undefined || bearingOfNote(note).length > 0;
}

function reasonOf(own: readonly Reading[], skipped: Readings["skipped"]): string {
  const remark = own.flatMap(({ notes }) => notes).find(({ warning }) => warning)?.warning;
  if (own.length > 0) return remark ?? "none of its settings is simulated";
  return (
    [...new Set(skipped.map(({ reason }) => reason))].join("; ") ||
    "it describes no part of this cluster"
  );
}
