/** A producer does not start if a setting names a class that its release no longer has. */
import { isBefore, releaseOfScenario } from "../cluster/kafka-release.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { mistake, type SettingNote } from "./read-settings.ts";

/** A real client library has its own release, and reports such a class itself. */
export function withRemovedClass(note: SettingNote, scenario: ParsedScenario): SettingNote {
  const { name, removedClass } = note;
  if (removedClass === undefined || scenario.clients !== undefined) return note;
  if (isBefore(releaseOfScenario(scenario), "4.0")) return note;
  const { bearsOn: _bearsOn, ...rest } = note;
  const warning = `since Kafka 4.0, a producer does not start with ${name}=${removedClass}, because that class is gone`;
  return { ...rest, warning, ...mistake(`Remove ${name}`) };
}
