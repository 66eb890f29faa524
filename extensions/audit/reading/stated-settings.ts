/**
 * Adds up what the files state about a system, as overrides for a scenario. Unlike `assemble`, it supplies no
 * usual values, because the scenario has its own.
 */

import { COPIES } from "../../../src/advice/settings.ts";
import type { SystemSettings } from "../../../src/cli/request/extension.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { HARMLESS, type SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import type { Guess } from "../system.ts";
import { DEFAULT_FACTOR, type Parts, partsOf, takesDefaultFactor } from "./assemble.ts";
import { groupOf, overridesOf } from "./clients.ts";
import type { Reading, Readings } from "./readings.ts";
import { Remarks } from "./remarks.ts";
import type { DescribedTopic } from "./topics.ts";
import { UNSAFE_READING, withReadings } from "./unknowns.ts";

const CONTROL_PLANE = /^(mode|kafka|cluster\.zookeeper)$/;
const OF_PARTS = /^(topics\[(?!\*\])|producers\[|consumers\[)/;

/**
 * An unknown value gets its safe reading, so that no harm rests on a guess, and a note that keeps the result
 * from being a pass. `paths` and `given` are the files and the values on the command line.
 */
export function statedSettings(
  files: Readings,
  paths: readonly string[],
  given: readonly Override[],
): SystemSettings {
  const unknowns = new Remarks();
  const safe = { brokers: brokerCountIn(files.readings, given), allowsIdempotence: true };
  const readings = withReadings(files, { overrides: given, safe }, unknowns);
  const remarks = new Remarks();
  const { parts, stated } = partsOf(readings, { overrides: given }, remarks);
  for (const { file, reason } of files.skipped)
    if (paths.includes(file))
      remarks.doubt(`${file} is not read: ${reason}`, `Leave out ${file}`, file);
  const hasPlane = stated.some(({ key }) => CONTROL_PLANE.test(key));
  const ofCluster = parts.overrides.filter(
    (override) =>
      !given.includes(override) &&
      !OF_PARTS.test(override.key) &&
      (hasPlane || !CONTROL_PLANE.test(override.key)),
  );
  const overrides = [
    ...ofCluster,
    ...defaultFactorOf(parts),
    ...parts.topics.described.flatMap(({ origins }) => origins),
    ...parts.topics.described.flatMap(smallestFactorOf),
    ...clientOverrides(parts),
  ];
  const notes = [
    ...files.notes,
    ...readings.flatMap((reading) => reading.notes.map((note) => located(note, reading))),
  ];
  return {
    overrides: overrides.filter((override) => !isGuessedIdempotence(override)),
    notes: [...notes.map(narrowing(unknowns.guesses)), ...remarks.notes],
  };
}

function brokerCountIn(readings: readonly Reading[], given: readonly Override[]): number {
  const all = [...readings.flatMap(({ overrides }) => overrides), ...given];
  return Number(all.findLast(({ key }) => /^(cluster\.)?brokers$/.test(key))?.value) || COPIES;
}

function defaultFactorOf(parts: Parts): Override[] {
  const key = `cluster.config.${DEFAULT_FACTOR}`;
  return takesDefaultFactor(parts) ? [{ key, value: "1", from: parts.from }] : [];
}

/** A topic is as safe as its partition with the fewest replicas. */
function smallestFactorOf({ name, states = [], origins }: DescribedTopic): Override[] {
  const key = `topics[${name}].replicationFactor`;
  const stated = origins.findLast((origin) => origin.key === key);
  const least = states.reduce(
    (fewest, { replicas }) => Math.min(fewest, replicas.length),
    Infinity,
  );
  const isLower = stated !== undefined && least > 0 && least < Number(stated.value);
  return isLower ? [{ ...stated, value: String(least) }] : [];
}

/** The settings of a single producer apply to all that the scenario has. */
function clientOverrides({ producers, consumers }: Parts): Override[] {
  const groups = consumers.flatMap((consumer, index) =>
    consumer.file === undefined
      ? []
      : { key: `consumers[${index}].group`, value: groupOf(consumer), from: consumer.file },
  );
  return [
    ...(producers.length === 1
      ? producers.flatMap(({ origins }) => origins)
      : overridesOf(producers)),
    ...overridesOf(consumers),
    ...groups,
  ];
}

/** Left to itself, a producer is idempotent whenever its other settings allow that. */
function isGuessedIdempotence({ key, name }: Override): boolean {
  return name === UNSAFE_READING && key.endsWith("enable.idempotence");
}

function located(note: SettingNote, { source }: Reading): SettingNote {
  const { unknown } = note;
  return unknown ? { ...note, unknown: { from: source.files[0].file, ...unknown } } : note;
}

/**
 * Returns a function that leaves a note only the unknown values that matter. The failures of ZooKeeper
 * servers do not, because the search of a partition has none.
 */
function narrowing(guesses: readonly Guess[]): (note: SettingNote) => SettingNote {
  const open = new Set(guesses.map(({ key }) => key));
  return ({ unknown, ...note }) => {
    if (unknown === undefined) return note;
    const keys = unknown.keys.filter((key) => open.has(key));
    const matters =
      unknown.keys.length === 0 ? !unknown.onlyRefers && !unknown.onlyIf : keys.length > 0;
    return matters ? { ...note, unknown: { ...unknown, keys } } : { ...note, ...HARMLESS };
  };
}
