/**
 * Describes the values that the user wrote and the trial does not apply. The rules look at the whole
 * scenario, and this file leaves out what came from defaults, generators and shipped scenarios.
 */

import { distinctBy, groupBy } from "../../util/group-by.ts";
import type { Fields } from "../fields.ts";
import { type Override, overrideAt } from "../overrides.ts";
import { isPick } from "../random/draw.ts";
import { formatPath } from "../scenario-error.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import {
  type Consequence,
  formatPlace,
  harmless,
  mistake,
  type SettingNote,
  warningNote,
} from "../settings/read-settings.ts";
import { unappliedClientSettings } from "./client-settings.ts";
import { unappliedFlags } from "./command-line.ts";
import { conversions } from "./conversions.ts";
import { unpairedSettings } from "./paired-settings.ts";
import { ignoredByRealKafka } from "./real-releases.ts";
import { unappliedFields } from "./scenario-fields.ts";
import { unappliedServerSettings } from "./server-settings.ts";
import { type Path, type Unapplied, type UnappliedSetting, valueAt } from "./unapplied.ts";
import { unusedFiles } from "./unused-files.ts";

export interface Sources {
  /** The file as it is written, or null if the user did not write it. */
  readonly file: Fields | null;
  /** The file with its overrides and random choices, and without defaults. */
  readonly given: unknown;
  readonly overrides: readonly Override[];
  /** True if a flag or the seed chose the mode or the release. */
  readonly isConverted: boolean;
  /** True if a settings file chose the mode or the release. */
  readonly hasClusterFile: boolean;
  /** Returns the file and line of a field. */
  readonly locate: (path: Path) => string;
  /** True if the trial may run on real Kafka. */
  readonly fitsReal: boolean;
}

export function unappliedNotes(scenario: ParsedScenario, sources: Sources): SettingNote[] {
  const { file, given, overrides, isConverted, hasClusterFile, locate, fitsReal } = sources;
  if (file === null && overrides.length === 0) return [];
  const overrideOf = (path: Path): Override | null =>
    overrideAt(path, overrides, valueAt(given, [...path.slice(0, 2), "name"]));
  const isFlag = (override: Override | null): boolean =>
    override !== null && override.from === undefined;
  // Like a generated fault, a field that the seed chooses may miss in some trials.
  const isChosen = (path: Path): boolean =>
    overrideOf(path) === null && path.some((_, i) => isPick(valueAt(file, path.slice(0, i + 1))));
  const found = [
    ...(file === null ? [] : conversions(scenario, file)).map(asField),
    ...[
      ...[...unappliedFields(scenario, given)].filter(({ path }) => !isChosen(path)).map(asField),
      ...unappliedServerSettings(scenario, fitsReal),
      ...(fitsReal ? ignoredByRealKafka(scenario) : []),
      ...unappliedClientSettings(scenario),
      ...unpairedSettings(scenario),
    ].filter(({ path }) => valueAt(given, path) !== undefined),
  ];
  const paths = new Set(found.map(({ path }) => formatPath(path)));
  // An override of all entries of a list needs to affect only one of them.
  const appliesElsewhere = (path: Path, override: Override): boolean => {
    const list = valueAt(given, path.slice(0, 1));
    const siblings = Array.isArray(list) ? list.map((_, i) => path.with(1, i)) : [];
    return siblings.some(
      (other) => !paths.has(formatPath(other)) && overrideOf(other) === override,
    );
  };
  const nameOf = ({ path, outcome, isConversion, overriddenBy }: Unapplied): string | null => {
    const override = overrideOf(path);
    const isMeant =
      (isConversion && isConverted) ||
      (overriddenBy && (isFlag(overrideOf(overriddenBy)) || isChosen(overriddenBy)));
    if (isMeant && !isFlag(override)) return null;
    if (override === null) return file === null ? null : formatPath(path);
    const { key, from, name = String(path.at(-1)), isDefault } = override;
    if (isDefault || (outcome === undefined && appliesElsewhere(path, override))) return null;
    // A settings file's group has another name than the scenario's, which changes no result.
    if (from !== undefined && path.at(-1) === "group.id") return null;
    return from === undefined ? `--set ${key}` : `${name} in ${from}`;
  };
  const consequenceOf = (value: UnappliedSetting): Consequence => {
    const { path, isConversion, overriddenBy, consequence } = value;
    const override = overrideOf(path);
    // A settings file takes precedence over the scenario, and describes more than one scenario uses.
    const isOfFile =
      override?.from !== undefined ||
      (isConversion && hasClusterFile && override === null) ||
      (overriddenBy && overrideOf(overriddenBy)?.from !== undefined);
    if (consequence.isMistake && isOfFile) return harmless("chosen");
    if (override === null) return { ...consequence, place: locate(path) };
    const { from, line } = override;
    return from === undefined ? consequence : { ...consequence, place: formatPlace(from, line) };
  };
  const named = found.flatMap((value) => {
    const name = nameOf(value);
    return name === null ? [] : { ...value, name, consequence: consequenceOf(value) };
  });
  const notes = [
    ...notesOf(named),
    ...unusedFiles(scenario, overrides),
    ...unappliedFlags(scenario, overrides),
  ];
  return distinctBy(notes, ({ warning }) => warning);
}

function asField(value: Unapplied): UnappliedSetting {
  return { consequence: mistake("Change or remove it"), ...value };
}

/** The values that have no effect for the same reason share a note. */
function notesOf(found: readonly (Unapplied & { readonly name: string })[]): SettingNote[] {
  const changed = found.filter(({ outcome }) => outcome !== undefined);
  const unused = groupBy(
    found.filter(({ outcome }) => outcome === undefined),
    ({ reason, consequence }) => `${reason} ${consequence?.bearsOn}`,
  );
  return [
    ...changed.map(({ name, outcome, reason, consequence }) =>
      warningNote("scenario", `${name} ${outcome}: ${reason}`, consequence),
    ),
    ...[...unused.values()].map((some) => {
      const [{ reason, consequence }] = some;
      const names = [...new Set(some.map(({ name }) => name))];
      const text = `${names.join(", ")} ${names.length === 1 ? "has" : "have"} no effect: ${reason}`;
      return warningNote("scenario", text, consequence);
    }),
  ];
}
