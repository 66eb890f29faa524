/** Turns the notes about settings into requirements, errors and remarks. */
import { ASPECTS, type UntestedRequirement, untested } from "../requirement.ts";
import { ScenarioError } from "../scenario-error.ts";
import { bearingOfNote } from "./names/relevance.ts";
import { remark, type SettingNote, warningNote } from "./read-settings.ts";

const UNSIMULATED = "not simulated, but could matter: ";

/** Returns a requirement for each note that can change an answer. The other settings are met. */
export function untestedSettings(notes: readonly SettingNote[]): UntestedRequirement[] {
  const found = notes.flatMap((note) => {
    const bearsOn = bearingOfNote(note);
    if (bearsOn.length === 0) return [];
    const { kind = "setting", name, place, warning, isOnceEnough } = note;
    const reason = warning ?? `${place === undefined ? "" : `${place}: `}${name} is not simulated`;
    return untested(
      // Many notes have the name of their kind, so the reason tells them apart.
      { kind, name: reason },
      {
        reason,
        remedy: remedyOf(note),
        ...(bearsOn.length < ASPECTS.length && { bearsOn }),
        ...(isOnceEnough && { isOnceEnough }),
      },
    );
  });
  return [...new Map(found.map((requirement) => [requirement.name, requirement])).values()];
}

function remedyOf({ name, place, warning, remedy, unknown }: SettingNote): string {
  if (remedy !== undefined) return remedy;
  const where = place === undefined ? "" : ` at ${place}`;
  if (warning === undefined) return `Remove ${name}${where}, to test the system without it`;
  if (unknown?.remedy !== undefined) return unknown.remedy.replace(/^./, (c) => c.toUpperCase());
  if (unknown !== undefined) return `Write the final values${where}, in one file`;
  return `Correct or remove the setting${where}`;
}

/** Returns the sentences of the notes that cannot change any answer. */
export function settingRemarks(notes: readonly SettingNote[]): string[] {
  const harmless = notes.filter((note) => !note.isOfCost && bearingOfNote(note).length === 0);
  return [...new Set(harmless.flatMap(({ warning }) => warning ?? []))];
}

/** The inverse of `untestedSettings`, for the requirements that a failure file keeps. */
export function notesOfRequirements(requirements: readonly UntestedRequirement[]): SettingNote[] {
  return requirements.map(({ kind, name, reason, remedy, bearsOn = ASPECTS }) =>
    warningNote(name, reason, { kind, remedy, bearsOn }),
  );
}

/** Reads the `warnings` of an older failure file or journal. Only one kind of them names its settings. */
export function notesOfWarnings(warnings: readonly string[], name: string): SettingNote[] {
  return warnings.flatMap((text): SettingNote[] => {
    if (!text.startsWith(UNSIMULATED)) return [remark(name, text, "recorded")];
    const names = text.slice(UNSIMULATED.length).replace(/ \(.*/, "").split(", ");
    return names.map((setting) => ({ name: setting, key: null }));
  });
}

/**
 * Throws ScenarioError for a field that a trial would ignore, or for a flag that all of these scenarios
 * would. Where the seed makes choices, another seed may use the value, so it is left to the trials.
 */
export function rejectIgnoredInput(
  scenarios: readonly {
    readonly drawn: readonly unknown[];
    readonly notes?: readonly SettingNote[] | undefined;
  }[],
): void {
  const each = scenarios.map(({ drawn, notes = [] }) =>
    drawn.length > 0 ? [] : notes.filter(({ isMistake }) => isMistake),
  );
  const isInAll = ({ warning }: SettingNote): boolean =>
    each.every((notes) => notes.some((note) => note.warning === warning));
  const mistake = each.flat().find((note) => note.place !== undefined || isInAll(note));
  if (mistake === undefined) return;
  const [, file = "", line] = /^(.*?)(?::(\d+))?$/.exec(mistake.place ?? "the command line") ?? [];
  const message = `${mistake.warning}. ${remedyOf(mistake)}`;
  throw new ScenarioError(file, line === undefined ? null : Number(line), "", message);
}
