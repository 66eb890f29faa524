/**
 * Decides whether a file in a folder configures a client library. Many tools have an option that is spelled
 * like one of a library's, so that alone is not enough.
 */

import type { Override } from "../../../src/scenario/overrides.ts";
import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { baseName, folderOf } from "../contents.ts";
import type { Disk } from "../sources.ts";
import { unreadNote } from "../unknown.ts";
import { DEPENDENCIES, KAFKA_PYTHON_3, MANIFEST, textOf } from "./leftovers.ts";
import type { Reading } from "./readings.ts";

export interface Confirmed {
  /** Is empty if the files had nothing but a guessed client. */
  readonly readings: Reading[];
  readonly notes: SettingNote[];
}

/** Keeps a guessed client only if its project depends on the library. `paths` are the folder's files. */
export function confirmClient(reading: Reading, paths: readonly string[], disk: Disk): Confirmed {
  const { library, overrides, source, pools } = reading;
  if (library === undefined) return { readings: [reading], notes: [] };
  const isOfClient = ({ key }: Override): boolean => /^(producers|consumers)\[/.test(key);
  const stated = overrides.filter((one) => isOfClient(one) && !one.isDefault);
  const file = stated[0]?.from ?? source.files[0].file;
  const isAbove = (folder: string): boolean => folder === "." || file.startsWith(`${folder}/`);
  // A chart's values configure whatever the chart installs.
  const dependsOn = (pattern: RegExp): boolean =>
    !baseName(file).includes("values") &&
    paths
      .filter((path) => MANIFEST.test(baseName(path)) && isAbove(folderOf(path)))
      .some((path) => pattern.test(textOf(path, disk)));
  if (library.name === "kafka-python-2" && dependsOn(KAFKA_PYTHON_3)) {
    const own = overrides.filter((one) => !isOfClient(one) || !one.isDefault);
    return { readings: [{ ...reading, overrides: own, library: undefined }], notes: [] };
  }
  if (!library.isGuess || dependsOn(DEPENDENCIES[library.name]))
    return { readings: [{ ...reading, library: { ...library, isGuess: false } }], notes: [] };
  const others = overrides.filter((one) => !isOfClient(one));
  const names = [...new Set(stated.map(({ key, name = key }) => name))].join(", ");
  const warning = `${file} has settings like a client's (${names}), but nothing shows which library reads them, so they are not applied. If it is your client's, name the file, and the library with --client`;
  const rest = { ...reading, overrides: others, library: undefined };
  return {
    readings: others.length + pools.length > 0 ? [rest] : [],
    notes: stated.length > 0 ? [unreadNote(file, warning)] : [],
  };
}
