/** Fits the sizes and replicas that `kafka-log-dirs` lists into a scenario. */

import type { RandomStreams } from "../../sim/index.ts";
import { plural } from "../../util/numbers.ts";
import { type Fields, isFields } from "../fields.ts";
import type { Override } from "../overrides.ts";
import { remark, type SettingNote, warningNote } from "./read-settings.ts";

const COUNTS = ["partitions", "replicationFactor"];

/**
 * A file has the size and the replicas that a topic had. Those in the user's scenario are the ones that the
 * user asks about. A count that the file contradicts may instead be out of date, so it prevents a pass.
 */
export function yieldToTopics(
  { topics }: Fields,
  overrides: readonly Override[],
  isShipped: boolean,
  notes: SettingNote[],
): readonly Override[] {
  const stated = new Map<string, { topic: string; field: string; own: unknown }>();
  for (const fields of (Array.isArray(topics) ? topics : []).filter(isFields)) {
    const topic = String(fields["name"]);
    for (const [field, own] of Object.entries(layoutOf(fields)))
      if (own !== undefined) stated.set(`topics[${topic}].${field}`, { topic, field, own });
  }
  const flags = overrides.filter(({ from }) => from === undefined);
  return overrides.filter(({ key, value, from, isOfLogs }) => {
    const found = stated.get(key);
    if (found === undefined || from === undefined) return true;
    const { topic, field, own } = found;
    if (field !== "size" && (isShipped || !isOfLogs || String(own) === value)) return true;
    const isFlagged = flags.some((flag) => [field, key, `topics[*].${field}`].includes(flag.key));
    if (!COUNTS.includes(field))
      notes.push(
        remark(field, `the scenario's ${field} of ${topic} overrides the one in ${from}`, "chosen"),
      );
    else if (!isFlagged) {
      const warning = `the scenario gives ${topic} ${field}: ${JSON.stringify(own)}, but ${from} shows ${value}`;
      const remedy = `Correct the scenario, or add --set "${key}=N" to ask about another count`;
      notes.push(warningNote(field, warning, { remedy }));
    }
    return false;
  });
}

/** A shipped scenario keeps its own topics, so its brokers lack the data of the others. */
export function droppedDataNotes(
  topics: readonly { readonly name: string }[],
  overrides: readonly Override[],
): SettingNote[] {
  const kept = new Set(topics.map(({ name }) => name));
  const dropped = overrides.flatMap(({ key, value, from }) => {
    const [, name] = /^topics\[([^*]+)\]\.size$/.exec(key) ?? [];
    const isDropped = name !== undefined && from !== undefined && !kept.has(name);
    return isDropped && /[1-9]/.test(value) ? { name, from } : [];
  });
  const [first] = dropped;
  if (first === undefined) return [];
  const others = dropped.length > 1 ? ` and ${plural(dropped.length - 1, "other topic")}` : "";
  const warning = `the scenario lacks the data that ${first.from} shows in ${first.name}${others}`;
  const remedy = "Run a scenario of your own that has a topic, which gets all topics of the files";
  return [warningNote("size", warning, { bearsOn: ["health"], remedy })];
}

function layoutOf({ size, replicas, partitions, replicationFactor }: Fields): Fields {
  const lengthOf = (list: unknown): number | undefined =>
    Array.isArray(list) ? list.length : undefined;
  return {
    size,
    replicas,
    partitions: partitions ?? lengthOf(replicas) ?? lengthOf(size),
    replicationFactor: replicationFactor ?? lengthOf(Array.isArray(replicas) && replicas[0]),
  };
}

/** The seed chooses the preferred leaders that no file gives, so that a campaign has each replica lead. */
export function withLeadersBySeed(
  scenario: unknown,
  overrides: readonly Override[],
  streams: RandomStreams,
): unknown {
  if (!overrides.some(({ isOfLogs }) => isOfLogs)) return scenario;
  if (!isFields(scenario) || !Array.isArray(scenario["topics"])) return scenario;
  const last = new Map(overrides.map((override) => [override.key, override]));
  const isSet = overrides.some(
    ({ key, from }) => from === undefined && /(^|\.)replicas$/.test(key),
  );
  // One turn for all topics keeps the leaders as evenly spread as they were given.
  const turn = streams.stream("configure/leaders").bits() >>> 1;
  const turned = (ids: readonly number[]): number[] =>
    ids.map((_, i) => ids[(i + turn) % ids.length] as number);
  const topics = scenario["topics"].map((topic: unknown) => {
    if (isSet || !isFields(topic) || !Array.isArray(topic["replicas"])) return topic;
    const isUnordered = last.get(`topics[${topic["name"]}].replicas`)?.isOfLogs;
    return isUnordered ? { ...topic, replicas: topic["replicas"].map(turned) } : topic;
  });
  return { ...scenario, topics };
}
