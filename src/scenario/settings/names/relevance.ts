/** Decides what a note about a setting can bear on. */
import { REPLICA_SELECTOR } from "../../../model/kafka/config.ts";
import { ASPECTS, type Aspect } from "../../requirement.ts";
import { isOfFramework } from "../clients/frameworks.ts";
import type { SettingNote, Unknown } from "../read-settings.ts";
import { bearingOf, listedBearing, PROCESSING } from "./bearing.ts";
import { isSimulated, meaningOf, settingOf } from "./spelling.ts";

const PLACES = ["broker", "topic", "producer", "consumer"] as const;

/** True if an application's own name ends with a setting that could change a result, as `APP_KAFKA_ACKS` does. */
export function isRelevantName(name: string): boolean {
  const parts = settingOf(name.replace(/([a-z])([A-Z])/g, "$1.$2")).split(".");
  const endings = parts.map((_, i) => parts.slice(i).join("."));
  return endings.some(
    (ending) =>
      /^(replication\.factor|min\.insync\.replicas)$/.test(ending) ||
      (bearingOf(ending).length > 0 &&
        (isSimulated(ending, "producer") || isSimulated(ending, "consumer"))),
  );
}

/** Returns the questions whose answer the subject of a note can change. */
export function bearingOfNote(note: SettingNote): readonly Aspect[] {
  const { name, key, why, warning, unknown, bearsOn } = note;
  if (bearsOn !== undefined) return bearsOn;
  if (unknown !== undefined) return bearingOfUnknown(unknown);
  if (warning !== undefined) return name === REPLICA_SELECTOR ? bearingOf(name) : ASPECTS;
  // Only the production profile is read.
  if (key !== null || why !== undefined || /^%(?!prod\.)/.test(name)) return [];
  const meanings = PLACES.flatMap((place) => meaningOf(name, place) ?? []);
  // A name that is simulated elsewhere was given to a component that Kafka does not apply it to.
  if (meanings.some((one) => "alias" in one)) return [];
  // A framework sends through Kafka's producer, so its own options concern the processing of records.
  if (isOfFramework(name))
    return listedBearing(name) ?? (isRelevantName(name) ? ASPECTS : PROCESSING);
  if (meanings.length > 0) return bearingOf(name);
  return /kafka.*\./i.test(name) && isRelevantName(name) ? ASPECTS : [];
}

/** A scenario chooses its own topics and racks, so it does not matter which others a file may have. */
function bearingOfUnknown({ keys }: Unknown): readonly Aspect[] {
  const isOfScenario = (key: string): boolean => key === "topics" || key === "cluster.racks";
  return keys.length > 0 && keys.every(isOfScenario) ? [] : ASPECTS;
}

function isRelevant(note: SettingNote): boolean {
  return note.warning === undefined && bearingOfNote(note).length > 0;
}

/** True if the note says how a trial differs from what was written. */
export function isWarning(note: SettingNote): boolean {
  return note.warning !== undefined || isRelevant(note);
}

/** Describes the ways in which a trial differs from the system that the settings describe. */
export function settingWarnings(notes: readonly SettingNote[]): string[] {
  const warnings = new Set(notes.flatMap(({ warning }) => warning ?? []));
  const names = new Set(notes.filter(isRelevant).map(({ name }) => name));
  if (names.size > 0) warnings.add(`not simulated, but could matter: ${[...names].join(", ")}`);
  return [...warnings];
}
