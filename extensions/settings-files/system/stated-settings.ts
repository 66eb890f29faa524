/** Adds up what the files say about a system, as overrides for a scenario. */

import { COPIES } from "../../../src/advice/settings.ts";
import type { Ambiguity, SettingsFilesRequest } from "../../../src/campaign/given-settings.ts";
import { ASSUMED, type Override } from "../../../src/scenario/overrides.ts";
import { harmless, type SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { USUAL_ZONES, ZONE_NAMES } from "../deployment.ts";
import { brokersOf } from "../node-settings.ts";
import { clientOverrides } from "./client-overrides.ts";
import { storageNotes, storageOverrides } from "./ephemeral-storage.ts";
import type { Guess } from "./guess.ts";
import type { Nodes } from "./nodes.ts";
import { withOlderProducers } from "./older-producers.ts";
import { brokerIdsOf, ownSettingsOf } from "./own-brokers.ts";
import { type Parts, partsOf } from "./parts.ts";
import type { Reading, Readings } from "./readings.ts";
import { Remarks } from "./remarks.ts";
import { type DescribedTopic, hasSize } from "./topics.ts";
import { isOfSize, shortName, UNSAFE_READING, withReadings } from "./unknowns.ts";
import { lacksFactor, takesDefaultFactor, usualValues } from "./usual-values.ts";

const OF_PARTS = /^(topics\[(?!\*\])|producers\[|consumers\[)/;

type Request = Pick<SettingsFilesRequest, "config" | "flags" | "hasScenario">;

export interface StatedSettings {
  readonly overrides: readonly Override[];
  readonly notes: readonly SettingNote[];
  readonly ambiguity?: Ambiguity;
}

/**
 * An unknown value gets its safe reading, so that no harm in a trial rests on a guess, and a note that keeps
 * the result from being a pass. A search also takes the other readings.
 */
export function statedSettings(files: Readings, request: Request): StatedSettings {
  const { overrides, readings, guesses, remarks } = settingsUnder("safe", files, request);
  // One broker's file cannot tell that its rack has an effect together with the others.
  const hasRacks = overrides.some(({ key }) => key === "cluster.racks");
  const notes = [
    ...files.notes,
    ...readings.flatMap((reading) => reading.notes.map((note) => located(note, reading))),
  ].filter(
    ({ name, key, warning }) => !(hasRacks && name === "broker.rack" && key === null && !warning),
  );
  const values = guesses.filter(({ readings: both }) => both !== undefined);
  const ways = (values.length === 0 ? ["safe" as const] : SIDES).map((side) => ({
    values: values.map(({ key, readings: both }) => `${shortName(key ?? "")}=${both?.[side]}`),
    overrides: side === "safe" ? overrides : settingsUnder(side, files, request).overrides,
  }));
  const releases = remarks.guesses.find(({ key }) => key === "kafka")?.readings;
  const isOpen = releases !== undefined && overrides.some(({ key }) => key === "kafka");
  const all = isOpen
    ? SIDES.flatMap((side) => ways.map((way) => onRelease(way, releases[side])))
    : ways;
  const keys = [...values.flatMap(({ key }) => key ?? []), ...(isOpen ? ["kafka"] : [])];
  return {
    overrides,
    notes: [...notes.map(narrowing(guesses)), ...remarks.notes],
    ...(all.length > 1 && { ambiguity: { keys, ways: all } }),
  };
}

const SIDES = ["safe", "unsafe"] as const;
type Way = Ambiguity["ways"][number];

function onRelease({ values, overrides }: Way, value: string): Way {
  return {
    values: [`Kafka ${value}`, ...values],
    overrides: overrides.map((one) => (one.key === "kafka" ? { ...one, value } : one)),
  };
}

function settingsUnder(
  side: (typeof SIDES)[number],
  files: Readings,
  request: Request,
): { overrides: Override[]; readings: Reading[]; guesses: Guess[]; remarks: Remarks } {
  const { flags, hasScenario } = request;
  const [unknowns, remarks] = [new Remarks(), new Remarks()];
  const safe = { brokers: brokerCountIn(files.readings, flags), allowsIdempotence: true };
  const given = { overrides: flags, hasScenario, keepsDiffering: true };
  const readings = withReadings(files, side === "safe" ? { ...given, safe } : given, unknowns);
  const { parts, nodes, stated } = partsOf(readings, given, remarks);
  const ofCluster = parts.overrides.filter(
    (one) => !flags.includes(one) && !OF_PARTS.test(one.key),
  );
  const all = [
    ...(hasScenario
      ? beneathScenario(ofCluster, stated, nodes, parts)
      : [...usualOf(parts), ...ofCluster]),
    ...brokerIdsOf(nodes.pools, parts),
    ...ownSettingsOf(parts.differing, nodes.pools, flags),
    ...racksOf(parts, nodes),
    ...storageOverrides(parts),
    ...parts.topics.described.flatMap((topic) => topicOverrides(topic, parts)),
    ...parts.topics.internal.filter(hasSize).flatMap((topic) => topicOverrides(topic, parts)),
    ...withOlderProducers(clientOverrides(parts, readings, request)),
  ];
  remarks.notes.push(...storageNotes(parts));
  const overrides = side === "safe" ? all.flatMap((one) => asSafeGuess(one, hasScenario)) : all;
  return { overrides, readings, guesses: unknowns.guesses, remarks };
}

function brokerCountIn(readings: readonly Reading[], given: readonly Override[]): number {
  const all = [...readings.flatMap(({ overrides }) => overrides), ...given];
  return Number(all.findLast(({ key }) => /^(cluster\.)?brokers$/.test(key))?.value) || COPIES;
}

function usualOf(parts: Parts): Override[] {
  const { brokers, partitions, config } = usualValues(parts);
  const values = Object.entries({
    "cluster.brokers": brokers,
    "topics[*].partitions": partitions,
  }).concat(Object.entries(config).map(([name, value]) => [`cluster.config.${name}`, value]));
  return values.flatMap(([key, value]) =>
    value === undefined ? [] : { key, value: String(value), from: parts.from, name: ASSUMED },
  );
}

/**
 * Beside a scenario, the files decide the control plane and the release only if they show them. What follows
 * from their other values is a default.
 */
function beneathScenario(
  overrides: readonly Override[],
  stated: readonly Override[],
  nodes: Nodes,
  { deploysNodes }: Parts,
): Override[] {
  // The file of one node does not say how many brokers there are besides the voters.
  const isCounted = deploysNodes || nodes.pools.length !== 1;
  const implied = overrides.filter((override) => !stated.includes(override));
  const suggested = nodes.overrides.filter(({ key, isDefault }) => key === "kafka" && isDefault);
  const isKRaft = stated.findLast(({ key }) => key === "mode")?.value === "kraft";
  const needsRelease = isKRaft && !stated.some(({ key }) => key === "kafka");
  return [
    ...implied
      .filter(({ key }) => key === "cluster.zookeeper" || (key === "kafka" && needsRelease))
      .map((override) => ({ ...override, isDefault: true })),
    ...suggested,
    ...overrides.filter(
      (one) => stated.includes(one) && (isCounted || one.key !== "cluster.brokers"),
    ),
  ];
}

/** The racks in the brokers' own files, or else the zones over which a platform spreads them. */
function racksOf({ overrides, deployment, hasBrokers, from }: Parts, { pools }: Nodes): Override[] {
  const key = "cluster.racks";
  if (overrides.some((override) => override.key === key && override.from)) return [];
  const racks = brokersOf(pools).flatMap(({ rack, replicas }) => Array(replicas).fill(rack));
  if (racks.length > 1 && !racks.includes(undefined)) return [{ key, value: racks.join(), from }];
  const isRackAware = racks.length === 1 && racks[0] !== undefined;
  const zones = (hasBrokers ? deployment.zones : undefined) ?? (isRackAware ? USUAL_ZONES : 0);
  const value = ZONE_NAMES.slice(0, zones).join();
  return zones === 0 ? [] : [{ key, value, from, isDefault: true }];
}

/** A topic is as safe as its partition with the fewest replicas. */
function topicOverrides(topic: DescribedTopic, parts: Parts): readonly Override[] {
  const { name, states = [], origins } = topic;
  const key = `topics[${name}].replicationFactor`;
  if (origins.length > 0 && lacksFactor(topic) && takesDefaultFactor(parts))
    return [...origins, { key, value: "1", from: origins[0]?.from, isDefault: true }];
  const stated = origins.findLast((origin) => origin.key === key);
  const least = states.reduce(
    (fewest, { replicas }) => Math.min(fewest, replicas.length),
    Infinity,
  );
  const isLower = stated !== undefined && least > 0 && least < Number(stated.value);
  return isLower ? [...origins, { ...stated, value: String(least) }] : origins;
}

/**
 * A safe guess does not replace what a scenario states. Left to itself, a producer is idempotent whenever its
 * other settings allow that.
 */
function asSafeGuess(override: Override, hasScenario: boolean): Override[] {
  if (override.name !== UNSAFE_READING) return [override];
  if (override.key.endsWith("enable.idempotence")) return [];
  return [hasScenario ? { ...override, isDefault: true } : override];
}

function located(note: SettingNote, { source }: Reading): SettingNote {
  const { unknown } = note;
  return unknown ? { ...note, unknown: { from: source.files[0].file, ...unknown } } : note;
}

/** Returns a function that leaves a note only the unknown values that matter. */
function narrowing(guesses: readonly Guess[]): (note: SettingNote) => SettingNote {
  const open = new Set(guesses.map(({ key }) => key));
  return ({ unknown, ...note }) => {
    if (unknown === undefined) return note;
    const keys = unknown.keys.filter((key) => open.has(key) || isOfSize(key));
    const matters = unknown.keys.length === 0 ? !unknown.onlyRefers : keys.length > 0;
    if (!matters) return { ...note, ...harmless("outside") };
    const onlyInTrials = keys.length === 0 ? unknown.onlyIf !== undefined : keys.every(isOfSize);
    return { ...note, unknown: { ...unknown, keys, ...(onlyInTrials && { onlyInTrials }) } };
  };
}
