/** Adds up the outputs of `kafka-log-dirs`, and gives each partition its size and its replicas. */

import type { Override } from "../../../src/scenario/overrides.ts";
import { warningNote } from "../../../src/scenario/settings/read-settings.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import { brokersOf } from "../node-settings.ts";
import { listed } from "../text/listed.ts";
import { merged } from "../topics/log-dirs.ts";
import type { PartitionState } from "../topics/partition-state.ts";
import type { Reading } from "./readings.ts";
import type { Remarks } from "./remarks.ts";

const RUN_AGAIN = "run kafka-log-dirs without --broker-list, while all brokers are up";

/**
 * Replaces those readings with one, which comes last, because a topic's logs know better than its definition.
 * A description of its partitions also has their leaders, so beside one the logs give only the sizes.
 */
export function withListedLogs(readings: readonly Reading[], remarks: Remarks): readonly Reading[] {
  const lists = readings.filter(({ source }) => source.format === "log directories");
  const [first] = lists;
  if (first === undefined) return readings;
  const others = readings.filter((reading) => !lists.includes(reading));
  const described = new Map(others.flatMap(({ assignments }) => [...assignments]));
  const stated = new Map(others.flatMap(({ overrides }) => overrides).map((one) => [one.key, one]));
  const named = new Map(lists.flatMap(({ overrides }) => overrides).map((one) => [one.key, one]));
  const all = lists.flatMap(({ assignments }) => [...assignments]);
  const leaders = new Map<number, number>();
  const assignments = new Map<string, readonly PartitionState[]>();
  const [partial, uneven]: [string[], string[]] = [[], []];
  const overrides = [...groupBy(all, ([topic]) => topic)].flatMap(([topic, own]): Override[] => {
    const key = (field: string): string => `topics[${topic}].${field}`;
    const set = (field: string, value: unknown): Override => ({
      ...named.get(key("name")),
      key: key(field),
      value: JSON.stringify(value),
      name: field,
      isOfLogs: true,
    });
    const found = merged(own.flatMap(([, states]) => states));
    const byIndex = new Map(found.map((state) => [state.partition, state]));
    const defined = Number(stated.get(key("partitions"))?.value) || 0;
    const count = Math.max(defined, (found.at(-1)?.partition ?? 0) + 1);
    if (found.length < count) partial.push(`${found.length} of ${count} partitions of ${topic}`);
    const indexes = Array.from({ length: count }, (_, partition) => partition);
    const sizes = indexes.map((partition) => byIndex.get(partition)?.size ?? 0);
    if (described.has(topic)) return [set("size", sizes)];
    const states = found.map((state) => withLeader(state, leaders));
    assignments.set(topic, states);
    const factor = Math.min(...states.map(({ replicas }) => replicas.length));
    const counts = [set("size", sizes), set("partitions", count), set("replicationFactor", factor)];
    if (states.some(({ replicas }) => replicas.length > factor)) {
      uneven.push(topic);
      return counts;
    }
    // A partition that is not listed has no data, so it may be anywhere.
    const placed = new Map(states.map((state) => [state.partition, state]));
    const replicas = indexes.map((i) => (placed.get(i) ?? states[i % states.length])?.replicas);
    return [...counts, set("replicas", replicas)];
  });
  const from = listed(lists.map(({ source }) => source.files[0].file));
  if (partial.length > 0) remarks.doubt(`${from} lists only ${listed(partial)}`, RUN_AGAIN, from);
  if (uneven.length > 0) {
    const warning = `${from}: the partitions of ${listed(uneven)} differ in their number of replicas. A trial gives each the lowest`;
    const remedy =
      "Run kafka-log-dirs while all brokers are up, and no reassignment is in progress";
    remarks.notes.push(warningNote("file", warning, { remedy }));
  }
  const listedBrokers = lists.flatMap(({ deployment }) => deployment.listedBrokers ?? []);
  const absent = brokersIn(others).filter((id) => !listedBrokers.includes(id));
  // Without their replicas, a partition seems to have fewer than it has.
  if (absent.length > 0 && assignments.size > 0)
    remarks.doubt(`${from} lacks broker ${listed(absent)}`, RUN_AGAIN, from, false);
  return [...others, { ...first, overrides, assignments, deployment: { listedBrokers } }];
}

function brokersIn(readings: readonly Reading[]): number[] {
  return [
    ...new Set(brokersOf(readings.flatMap(({ pools }) => pools)).flatMap(({ id }) => id ?? [])),
  ];
}

/** The tool does not show leaders. `leaders` counts the partitions that each broker has been given so far. */
function withLeader(state: PartitionState, leaders: Map<number, number>): PartitionState {
  const led = (id: number): number => leaders.get(id) ?? 0;
  const leader = state.replicas.reduce((best, id) => (led(id) < led(best) ? id : best));
  leaders.set(leader, led(leader) + 1);
  const at = state.replicas.indexOf(leader);
  const replicas = [...state.replicas.slice(at), ...state.replicas.slice(0, at)];
  return { ...state, replicas, leader, isr: replicas };
}
