/**
 * A KRaft broker halts if the directory of its metadata log fails. In a trial, an I/O error in one directory
 * spares that log, and the log takes its space from the first directory.
 */
import { effectsOf } from "../../../faults/plan.ts";
import { brokerConfigs } from "../../../scenario/facts.ts";
import { TIMING } from "../../../scenario/settings/names/bearing.ts";
import { type SettingNote, warningNote } from "../../../scenario/settings/read-settings.ts";
import type { Course } from "./course.ts";

const SETTING = "metadata.log.dir";

const plain = (path: string): string => path.trim().replace(/\/+$/, "");

export function metadataDirectoryNotes(course: Course): SettingNote[] {
  const { scenario, notes, applied, written, isReal } = course;
  if (scenario.cluster.controllers === undefined) return [];
  const firsts = brokerConfigs(scenario)
    .map((config) => config["log.dirs"].split(",").map(plain))
    .flatMap(([first = "", ...others]) => (others.length > 0 ? first : []));
  if (firsts.length === 0) return [];
  const named = notes.flatMap(({ metadataDirectory: path }) => (path ? plain(path) : []));
  if (named.length === 0) {
    const first = failedDirectories(written).find((one) => firsts.includes(one));
    if (first === undefined || isReal) return [];
    const remedy = `Fail another directory, or set ${SETTING} to a disk of its own`;
    return [warningNote(SETTING, haltText(first), { bearsOn: TIMING, remedy })];
  }
  const failed = failedDirectories(applied).find((one) => named.includes(one));
  if (failed !== undefined)
    return [warningNote(SETTING, haltText(failed), { remedy: "Fail the whole disk instead" })];
  const misplaced = [...named, ...firsts].filter(
    (one) => named.includes(one) !== firsts.includes(one),
  );
  const full = course
    .outcome()
    .disks?.find(
      ({ directory = "", bytes, size }) => bytes >= size && misplaced.includes(plain(directory)),
    );
  if (full === undefined) return [];
  const text = `${SETTING} is not simulated, and decides whether a broker halts when ${full.directory} is full`;
  return [warningNote(SETTING, text, { remedy: `Remove ${SETTING}` })];
}

function failedDirectories(faults: Course["applied"]): string[] {
  return faults.flatMap(({ fault }) =>
    effectsOf(fault).disk?.rejectsWrites && "directory" in fault && fault.directory !== null
      ? plain(fault.directory)
      : [],
  );
}

function haltText(directory: string): string {
  return `${directory} has the metadata log, so Kafka halts when it fails, which is not simulated`;
}
