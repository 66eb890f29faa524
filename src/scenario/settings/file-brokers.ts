/**
 * Gives a scenario's brokers the IDs that its settings files have. Where the scenario keeps other names, it
 * translates the files' references instead.
 */

import { brokerIds, isReserved, type NumberedBrokers, numberingOf } from "../cluster/broker-ids.ts";
import { DEFAULT_BROKERS } from "../schema/scenario-schema.ts";
import { remark, type SettingNote, warningNote } from "./read-settings.ts";

/** As a default, a file's value has only the IDs that it happens to show. Otherwise it has all, in order. */
export const BROKER_IDS = "cluster.brokerIds";

/** Bounds the work on a count that the schema has yet to reject. */
const MOST_BROKERS = 10_000;
const REPLICAS = /^topics\[.*\]\.replicas$/;
const THROTTLED = /^topics\[(.*)\]\.config\.(\w+\.replication\.throttled\.replicas)$/;

/** The parts of a scenario's contents that name brokers. They are not validated yet, and change in place. */
interface Contents {
  cluster?: { -readonly [Field in keyof NumberedBrokers]?: NumberedBrokers[Field] } & {
    controllers?: unknown;
  };
  topics?: {
    name?: unknown;
    partitions?: unknown;
    replicationFactor?: unknown;
    replicas?: number[][];
    config?: { [key: string]: unknown };
  }[];
}

/** The fields of an override that matter here. */
interface Override {
  readonly key: string;
  readonly value: string;
  readonly from?: string | undefined;
  readonly isDefault?: boolean | undefined;
}

interface Known {
  readonly ids: readonly number[];
  readonly isComplete: boolean;
}

export interface Fitting {
  /** True if we wrote the scenario, so that its names do not mean the user's brokers. */
  readonly keepsNames: boolean;
  /** The override that has set the number of brokers. */
  readonly counted: Override | null;
  readonly notes: SettingNote[];
}

export function isListOfFiles({ key, from }: Override): boolean {
  return key === BROKER_IDS && from !== undefined;
}

function knownIn(overrides: readonly Override[]): Known {
  const list = overrides.findLast(isListOfFiles);
  const idsIn = ({ value }: Override): number[] => value.match(/\d+/g)?.map(Number) ?? [];
  const sources = overrides.filter(
    (one) => one === list || (one.from !== undefined && REPLICAS.test(one.key)),
  );
  const shown = sources.flatMap(idsIn).sort((a, b) => a - b);
  const isComplete = list !== undefined && !list.isDefault;
  const ids = [...new Set([...(isComplete ? idsIn(list) : []), ...shown])];
  return { ids, isComplete };
}

/** The files' IDs for the brokers of a scenario that keeps its names, whatever their number is. */
export function idsBehindNames(overrides: readonly Override[]): readonly number[] {
  const { ids, isComplete } = knownIn(overrides);
  const usual = brokerIds({ brokers: Math.max(DEFAULT_BROKERS, ids.length) });
  return !isComplete && ids.every((id) => usual.includes(id)) ? usual : ids;
}

/** Call it when the other overrides are applied. */
export function fitBrokers(root: Contents, overrides: readonly Override[], fitting: Fitting): void {
  const { keepsNames, counted, notes } = fitting;
  const known = knownIn(overrides);
  const placed = placedTopics(root, overrides);
  if (known.ids.length === 0 || (keepsNames && !known.isComplete && placed.length === 0)) return;
  const cluster = (root.cluster ??= {});
  const listed = cluster.brokerIds;
  if (typeof cluster !== "object" || !(listed === undefined || Array.isArray(listed))) return;
  const isFlagged = overrides.some(({ key, from }) => !from && key.endsWith("brokerIds"));
  if (known.isComplete && !isFlagged) delete cluster.brokerIds;
  const isNumbered = (cluster.firstBroker ?? cluster.brokerIds) !== undefined;
  const inOrder = keepsNames && !isNumbered ? idsBehindNames(overrides) : null;
  const own = cluster.brokers ?? cluster.brokerIds?.length ?? DEFAULT_BROKERS;
  const needed = Math.max(...known.ids.map((id) => (inOrder ?? known.ids).indexOf(id) + 1));
  if (counted === null && !(own >= needed)) cluster.brokers = needed;
  const brokers = Number(cluster.brokers ?? own);
  const named = brokerIds({ ...cluster, brokers: Math.min(brokers, MOST_BROKERS) });
  const theirs = (inOrder ?? completed(known, named)).slice(0, named.length);
  const ours = keepsNames || isNumbered ? named : usable(theirs, cluster.controllers !== undefined);
  if (!keepsNames && !isNumbered) Object.assign(cluster, numberingOf(ours));
  const numbers = new Map(theirs.map((id, i) => [id, ours[i] as number]));
  const renamed = [...numbers].flatMap(([id, to]) => (id === to ? [] : `broker ${id} is b${to}`));
  if (renamed.length > 0)
    notes.push(remark("brokerIds", `in this scenario, ${renamed.join(", ")}`, "applied"));
  for (const topic of placed) {
    const { name, replicas = [] } = topic;
    const absent = replicas.flat().find((id) => !numbers.has(id));
    if (absent === undefined) {
      topic.replicas = replicas.map((ids) => ids.map((id) => numbers.get(id) as number));
      continue;
    }
    delete topic.replicas;
    // A flag asks about a smaller cluster, in which Kafka assigns the replicas.
    if (counted?.from === undefined) continue;
    const warning = `${name} has a replica on broker ${absent}, but ${counted.from} has only ${brokers} brokers`;
    notes.push(warningNote("replicas", warning, { remedy: "Add the files of all brokers" }));
  }
  translateThrottles(root, overrides, numbers);
}

/** Returns the topics with a file's assignment. It drops one if a later override has changed the topic's size. */
function placedTopics(
  { topics }: Contents,
  overrides: readonly Override[],
): NonNullable<Contents["topics"]> {
  const sources = new Map(overrides.map(({ key, from }) => [key, from]));
  return (Array.isArray(topics) ? topics : []).filter((topic, i) => {
    if (sources.get(`topics[${topic?.name}].replicas`) === undefined) return false;
    const flags = ["replicas", "topics[*].replicas", `topics[${i}].replicas`];
    if (flags.some((key) => sources.has(key) && !sources.get(key))) return false;
    const { partitions, replicationFactor, replicas = [] } = topic;
    if (partitions === replicas.length && replicationFactor === replicas[0]?.length) return true;
    delete topic.replicas;
    return false;
  });
}

/**
 * Returns an ID for each of the scenario's brokers, which are `named` so far. A broker that no file shows has
 * no replicas, and gets the first free ID.
 */
function completed({ ids, isComplete }: Known, named: readonly number[]): readonly number[] {
  if (isComplete) return brokerIds({ brokers: named.length, brokerIds: ids });
  if (ids.every((id) => named.includes(id))) return named;
  const all = new Set(ids);
  for (let id = ids[0] as number; all.size < named.length; id++) all.add(id);
  return [...all].sort((a, b) => a - b);
}

/** A broker with the ID of a simulated controller gets the lowest free one. */
function usable(ids: readonly number[], hasControllers: boolean): readonly number[] {
  const free = brokerIds({ brokers: 2 * ids.length }).filter((id) => !ids.includes(id));
  return ids.map((id) => (hasControllers && isReserved(id) ? (free.shift() as number) : id));
}

/** Each entry of such a list is a partition and a broker, as in `0:101`. */
function translateThrottles(
  { topics }: Contents,
  overrides: readonly Override[],
  numbers: ReadonlyMap<number, number>,
): void {
  for (const { key, value, from } of overrides) {
    const [, name, setting = ""] = THROTTLED.exec(key) ?? [];
    if (name === undefined || from === undefined || !Array.isArray(topics)) continue;
    const config = topics.find((topic) => String(topic?.name) === name)?.config;
    if (config?.[setting] !== value) continue;
    config[setting] = value.replace(/(?<=:)\d+/g, (id) => `${numbers.get(Number(id)) ?? id}`);
  }
}
