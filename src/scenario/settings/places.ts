/** Finds the sections of a scenario that hold Kafka settings, and normalizes them. */

import type { Fields } from "../fields.ts";
import { splitLibrarySettings } from "./clients/library-settings.ts";
import type { SettingOwner } from "./names/aliases.ts";
import { isWarning } from "./names/relevance.ts";
import { type ReadSettings, readSettings, type SettingNote } from "./read-settings.ts";
import { rejectedValues } from "./rejected-values.ts";

export interface SettledScenario {
  readonly value: Fields;
  readonly notes: readonly SettingNote[];
  /** Maps a normalized path back to its spelling in the file. */
  written(path: readonly PropertyKey[]): readonly PropertyKey[];
}

/** Returns the owner of the configuration at `path`, or null if it is not a configuration section. */
export function placeOf(path: readonly PropertyKey[]): SettingOwner | null {
  const [top, second, third] = path;
  if (top === "cluster") {
    if (second === "zookeeperConfig" && path.length === 2) return "zookeeper";
    const own = second === "brokerConfig" && path.length === 3;
    return own || (second === "config" && path.length === 2) ? "broker" : null;
  }
  if (path.length !== 3 || third !== "config") return null;
  const places = { topics: "topic", producers: "producer", consumers: "consumer" } as const;
  return places[top as keyof typeof places] ?? null;
}

/** Converts all of a scenario's settings to Kafka's names and types. A real client library keeps more of them. */
export function settleSettings(
  value: Fields,
  hasLibrary = false,
  locate?: (path: readonly PropertyKey[]) => string,
): SettledScenario {
  const notes: SettingNote[] = [];
  const names = new Map<string, ReadSettings["names"]>();
  const settle = (inner: unknown, path: readonly PropertyKey[]): unknown => {
    if (typeof inner !== "object" || inner === null || path.length > 3) return inner;
    if (Array.isArray(inner)) return inner.map((one, i) => settle(one, [...path, i]));
    const place = placeOf(path);
    if (place !== null) {
      const [own, others] = hasLibrary ? splitLibrarySettings(inner as Fields, place) : [{}, inner];
      const read = readSettings(others as Fields, place);
      for (const note of [...rejectedValues(others as Fields, place), ...read.notes])
        notes.push(
          locate && isWarning(note) ? { ...note, place: locate([...path, note.name]) } : note,
        );
      if (read.names.size > 0) names.set(path.join("/"), read.names);
      return { ...read.config, ...own };
    }
    const copy: { [field: string]: unknown } = {};
    for (const [field, part] of Object.entries(inner)) copy[field] = settle(part, [...path, field]);
    return copy;
  };
  return {
    value: settle(value, []) as Fields,
    notes,
    written(path) {
      const holder = path.slice(0, -1);
      const name = names.get(holder.join("/"))?.get(String(path.at(-1)));
      return name === undefined ? path : [...holder, name];
    },
  };
}
