/** Collects the limits of the simulation that matter only in some trials. */
import type { SettingNote } from "../../../scenario/settings/read-settings.ts";
import type { Assembly } from "../../assembly.ts";
import type { Outcome } from "../../outcome/outcome.ts";
import { writtenFaultsOf } from "../client-work.ts";
import type { Course } from "./course.ts";
import { ignoredSyncNotes } from "./ignored-syncs.ts";
import { metadataDirectoryNotes } from "./metadata-directory.ts";
import { namedReleaseNotes } from "./named-release.ts";
import { rackAssignmentNotes } from "./rack-assignment.ts";
import { requestHandlerNotes } from "./request-handlers.ts";

const LIMITS: readonly ((course: Course) => SettingNote[])[] = [
  metadataDirectoryNotes,
  requestHandlerNotes,
  rackAssignmentNotes,
  ignoredSyncNotes,
  namedReleaseNotes,
];

export function reachedLimits(parts: Assembly, outcome: () => Outcome): SettingNote[] {
  const { options, injector, cluster } = parts;
  const { scenario, notes = [] } = options.scenario;
  const course: Course = {
    scenario,
    notes,
    isReal: cluster.real !== undefined,
    applied: injector.applied,
    written: writtenFaultsOf(parts).flatMap((entry) => injector.progressOf(entry)?.applied ?? []),
    outcome,
  };
  return LIMITS.flatMap((notesOf) => notesOf(course));
}
