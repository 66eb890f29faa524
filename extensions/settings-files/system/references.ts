/** Sums up the resources that only refer to Kafka, of which a folder may have dozens. */

import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { listed } from "../text/listed.ts";
import { unknownNote } from "../unknown.ts";
import type { Readings } from "./readings.ts";

/** This many get a note each. */
const MOST_NOTES = 2;
const REMEDY = "audit the running cluster, or a copy of the files without the unread parts";

export function withSummedReferences(files: Readings): Readings {
  const { readings, notes } = files;
  const all = [...notes, ...readings.flatMap((reading) => reading.notes)];
  const unknowns = all.flatMap(({ unknown }) => (unknown?.onlyRefers ? unknown : []));
  const [first] = unknowns;
  if (first === undefined || unknowns.length <= MOST_NOTES) return files;
  const others = (own: readonly SettingNote[]): SettingNote[] =>
    own.filter(({ unknown }) => !unknown?.onlyRefers);
  const names = listed([...new Set(unknowns.flatMap(({ from }) => from ?? []))]);
  const warning = `${names}: ${unknowns.length} resources refer to Kafka, but are not read`;
  return {
    ...files,
    readings: readings.map((reading) => ({ ...reading, notes: others(reading.notes) })),
    notes: [...others(notes), unknownNote({ ...first, remedy: REMEDY }, warning)],
  };
}
