/**
 * Shrinks a case's `admin` operations: removes entries, shifts them in time, and renames the
 * topics, partitions and brokers that they refer to.
 */

import type { AdminEntry } from "../../scenario/schema/admin-schema.ts";
import { formatDuration, type Micros, parseDuration } from "../../sim/index.ts";
import { type Case, splitPartition, withScenario } from "./case.ts";
import { type Best, leaveOut, type Search } from "./search.ts";

export function* cutOperations(best: Best, others: number): Search {
  const origin = best.case;
  return yield* leaveOut(
    origin.scenario.admin,
    (kept) => withScenario({ ...origin, seed: best.case.seed }, { admin: [...kept] }),
    others,
  );
}

export function operationTime({ at }: AdminEntry): Micros {
  return parseDuration(at) as Micros;
}

/** Maps the entries, dropping those for which `change` returns null. */
export function mapOperations(from: Case, change: (entry: AdminEntry) => AdminEntry | null): Case {
  const admin: AdminEntry[] = [];
  for (const entry of from.scenario.admin) {
    const changed = change(entry);
    if (changed !== null) admin.push(changed);
  }
  return withScenario(from, { admin });
}

export function operationAt(entry: AdminEntry, at: Micros): AdminEntry {
  return { ...entry, at: formatDuration(at) };
}

/** Returns the topics that an entry refers to. */
export function topicsOfOperation(entry: AdminEntry): string[] {
  const topics: string[] = [];
  for (const field of ["create-topic", "delete-topic", "add-partitions", "configure"] as const) {
    const topic = entry[field];
    if (topic !== undefined) topics.push(topic);
  }
  for (const field of PARTITION_FIELDS) {
    const name = entry[field];
    if (name !== undefined) topics.push(splitPartition(name).topic);
  }
  for (const name of entry.of ?? []) topics.push(splitPartition(name).topic);
  return topics;
}

const PARTITION_FIELDS = ["reassign", "cancel-reassignment", "delete-records"] as const;

/** Renames an entry's partitions. Returns null if it refers to a removed one. */
export function renamePartitions(
  entry: AdminEntry,
  rename: (name: string) => string | null,
): AdminEntry | null {
  const changed: AdminEntry = { ...entry };
  for (const field of PARTITION_FIELDS) {
    const name = entry[field];
    if (name === undefined) continue;
    const other = rename(name);
    if (other === null) return null;
    changed[field] = other;
  }
  if (entry.of === undefined) return changed;
  const of = entry.of.map(rename).filter((name) => name !== null);
  return of.length === 0 ? null : { ...changed, of };
}

/** Returns the brokers that an entry refers to. */
export function brokersOfOperation(entry: AdminEntry): number[] {
  return [...(entry.to ?? []), ...namedBrokers(entry).map(([, id]) => id)];
}

type BrokerField = "reconfigure" | "configure-broker" | "enlarge-disk";

function namedBrokers(entry: AdminEntry): [field: BrokerField, id: number][] {
  return (["reconfigure", "configure-broker", "enlarge-disk"] as const).flatMap((field) => {
    const id = Number(entry[field]?.slice(1));
    return Number.isNaN(id) ? [] : [[field, id]];
  });
}

/** Renumbers an entry's brokers. Returns null if it refers to a removed one. */
export function renumberBrokers(
  entry: AdminEntry,
  numbers: ReadonlyMap<number, number>,
): AdminEntry | null {
  if (brokersOfOperation(entry).some((id) => !numbers.has(id))) return null;
  const changed: AdminEntry = { ...entry };
  if (entry.to !== undefined) changed.to = entry.to.map((id) => numbers.get(id) as number);
  for (const [field, id] of namedBrokers(entry)) changed[field] = `b${numbers.get(id)}`;
  return changed;
}
