/** Converts a scenario's `admin:` entries into operations, and validates them. */

import { isInternal } from "../../model/protocol/internal-topics.ts";
import { controllerId } from "../../observe/state/roles.ts";
import { type Micros, parseDuration } from "../../sim/index.ts";
import { suggestion } from "../../util/nearest.ts";
import type { AdminOperation } from "../../workloads/admin.ts";
import { unknownBroker } from "../cluster/broker-ids.ts";
import { ALL_BROKERS } from "../cluster/capacity.ts";
import { stringify } from "../facts.ts";
import type { AdminEntry } from "../schema/admin-schema.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";

interface Problem {
  readonly field: string;
  readonly message: string;
}

export function partitionOf(name: string): { topic: string; partition: number } {
  const dash = name.lastIndexOf("-");
  return { topic: name.slice(0, dash), partition: Number(name.slice(dash + 1)) };
}

/** Sorts by time. Operations at the same time keep their order. */
export function adminOperations(entries: readonly AdminEntry[]): AdminOperation[] {
  return entries.map(operationOf).sort((a, b) => a.at - b.at);
}

function operationOf(entry: AdminEntry): AdminOperation {
  const at = parseDuration(entry.at) as number;
  if (entry.reassign !== undefined) {
    const kind = entry.via === undefined ? "reassign" : "reassign-by-znode";
    const { to = [], throttle } = entry;
    return { at, kind, of: partitionOf(entry.reassign), to, ...(throttle && { throttle }) };
  }
  const cancelled = entry["cancel-reassignment"];
  if (cancelled !== undefined) {
    return { at, kind: "cancel-reassignment", of: partitionOf(cancelled) };
  }
  if (entry.elect !== undefined) {
    const of = entry.of?.map(partitionOf) ?? null;
    if (entry.via !== undefined && of !== null) return { at, kind: "elect-by-znode", of };
    return { at, kind: "elect", type: entry.elect, of };
  }
  if (entry["create-topic"] !== undefined) {
    return {
      at,
      kind: "create-topic",
      topic: entry["create-topic"],
      partitions: entry.partitions ?? 1,
      replicationFactor: entry.replicationFactor ?? 3,
      settings: stringify(entry.config ?? {}),
    };
  }
  if (entry["delete-topic"] !== undefined) {
    return { at, kind: "delete-topic", topic: entry["delete-topic"] };
  }
  if (entry["add-partitions"] !== undefined) {
    return {
      at,
      kind: "add-partitions",
      topic: entry["add-partitions"],
      count: entry.count as number,
    };
  }
  const ofSettings = settingsOperation(entry, at);
  if (ofSettings !== null) return ofSettings;
  if (entry["delete-records"] !== undefined) {
    const of = partitionOf(entry["delete-records"]);
    return { at, kind: "delete-records", of, before: entry.before ?? -1 };
  }
  const moved = entry["move-logs"];
  if (moved !== undefined) return { at, kind: "move-logs", of: partitionOf(moved) };
  for (const kind of ["add-voter", "remove-voter"] as const) {
    const name = entry[kind];
    if (name !== undefined) return { at, kind, controller: controllerId(Number(name.slice(3))) };
  }
  if (entry.unregister !== undefined) {
    return { at, kind: "unregister", broker: Number(entry.unregister.slice(1)) };
  }
  const enlarged = entry["enlarge-disk"];
  if (enlarged !== undefined) {
    const target = enlarged === ALL_BROKERS ? {} : { broker: Number(enlarged.slice(1)) };
    return { at, kind: "enlarge-disk", ...target, size: entry.size as number };
  }
  if (entry.describe !== undefined) return { at, kind: "describe", what: entry.describe };
  if (entry.probe !== undefined) return { at, kind: "probe", what: entry.probe };
  if (entry.depose !== undefined) return { at, kind: "depose-by-znode" };
  const aboutGroup = groupOperation(entry, at);
  if (aboutGroup !== null) return aboutGroup;
  const broker = Number((entry.reconfigure as string).slice(1));
  return { at, kind: "reconfigure", broker, settings: entry.set ?? {} };
}

function settingsOperation(entry: AdminEntry, at: Micros): AdminOperation | null {
  const { configure: topic, "configure-broker": name } = entry;
  const settings: { [key: string]: string | null } = stringify(entry.set ?? {});
  for (const key of entry.unset ?? []) settings[key] = null;
  if (topic !== undefined) return { at, kind: "configure", topic, settings };
  if (name === undefined) return null;
  const target = name === ALL_BROKERS ? {} : { broker: Number(name.slice(1)) };
  return { at, kind: "configure-broker", ...target, settings };
}

function groupOperation(entry: AdminEntry, at: Micros): AdminOperation | null {
  const of = entry.of?.map(partitionOf) ?? null;
  const deleted = entry["delete-group"];
  if (deleted !== undefined) return { at, kind: "delete-group", group: deleted };
  const offsetsOf = entry["delete-offsets"];
  if (offsetsOf !== undefined) return { at, kind: "delete-offsets", group: offsetsOf, of };
  const group = entry["reset-offsets"];
  if (group === undefined) return null;
  const { position, shift, ago } = entry;
  const reset = { at, kind: "reset-offsets", group, of } as const;
  if (shift !== undefined) return { ...reset, to: { kind: "shift", by: shift } };
  if (ago !== undefined) {
    return { ...reset, to: { kind: "ago", time: parseDuration(ago) as Micros } };
  }
  if (typeof position === "number") return { ...reset, to: { kind: "offset", offset: position } };
  return { ...reset, to: { kind: position ?? "earliest" } };
}

/** A topic counts as existing if any entry creates it, regardless of order. */
export function topicsForOperations({
  topics,
  admin,
}: Pick<Scenario, "topics" | "admin">): Set<string> {
  return new Set([
    ...topics.map(({ name }) => name),
    ...admin.flatMap((entry) => entry["create-topic"] ?? []),
  ]);
}

/** Returns the problem with an entry, or null. */
export function impossibleOperation(
  entry: AdminEntry,
  scenario: Pick<Scenario, "cluster" | "consumers">,
  topics: ReadonlySet<string>,
): Problem | null {
  const { brokers } = scenario.cluster;
  for (const field of ["reassign", "cancel-reassignment", "delete-records", "move-logs"] as const) {
    const name = entry[field];
    const topic = name === undefined ? undefined : partitionOf(name).topic;
    // Kafka creates internal topics on demand.
    if (field === "reassign" && isInternal(topic ?? "")) continue;
    if (topic !== undefined && !topics.has(topic)) {
      return {
        field,
        message: `no topic "${topic}" for ${name}.${suggestion(topic, [...topics])}`,
      };
    }
  }
  for (const field of ["delete-topic", "add-partitions", "configure"] as const) {
    const topic = entry[field];
    if (topic !== undefined && !topics.has(topic)) {
      return { field, message: `no topic "${topic}".${suggestion(topic, [...topics])}` };
    }
  }
  const groups = [...new Set(scenario.consumers.flatMap(({ group }) => group ?? []))];
  for (const field of ["delete-group", "delete-offsets", "reset-offsets"] as const) {
    const group = entry[field];
    if (group === undefined) continue;
    if (!groups.includes(group)) {
      const hint =
        groups.length === 0 ? " No consumer belongs to a group." : suggestion(group, groups);
      return { field, message: `no group "${group}".${hint}` };
    }
    const unknown = entry.of?.find((name) => !topics.has(partitionOf(name).topic));
    if (unknown !== undefined) {
      const { topic } = partitionOf(unknown);
      const message = `no topic "${topic}" for ${unknown}.${suggestion(topic, [...topics])}`;
      return { field: "of", message };
    }
  }
  for (const field of ["add-voter", "remove-voter"] as const) {
    const message = invalidController(entry[field], scenario.cluster);
    if (message !== null) return { field, message };
  }
  if ((entry.replicationFactor ?? 1) > brokers) {
    const message = `replication factor ${entry.replicationFactor} exceeds the number of brokers (${brokers})`;
    return { field: "replicationFactor", message };
  }
  for (const field of ["reconfigure", "unregister", "configure-broker", "enlarge-disk"] as const) {
    const broker = entry[field];
    if (broker === undefined || broker === ALL_BROKERS) continue;
    const message = unknownBroker(scenario.cluster, Number(broker.slice(1)));
    if (message !== null) return { field, message };
  }
  for (const id of entry.to ?? []) {
    const message = unknownBroker(scenario.cluster, id);
    if (message !== null) return { field: "to", message };
  }
  return wrongMode(entry, (scenario.cluster.controllers ?? 0) > 0);
}

function wrongMode(
  { unregister, via, depose, probe }: AdminEntry,
  isKRaft: boolean,
): Problem | null {
  if (!isKRaft) {
    const message = "unregistering a broker requires KRaft: set `mode: kraft`";
    return unregister === undefined ? null : { field: "unregister", message };
  }
  const message = "this requires ZooKeeper: set `mode: zookeeper`";
  if (via !== undefined) return { field: "via", message };
  if (depose !== undefined) return { field: "depose", message };
  return probe === "znodes" ? { field: "probe", message } : null;
}

function invalidController(
  name: string | undefined,
  { controllers = 0, config }: Scenario["cluster"],
): string | null {
  if (name === undefined) return null;
  if (controllers === 0)
    return "changing voters requires KRaft: set cluster.controllers, for example to 3";
  if (Number(name.slice(3)) > controllers)
    return `no ${name}: there are ${controllers} controllers`;
  if (config["kraft.version"] === 1) return null;
  return "changing voters requires `kraft.version: 1` in cluster.config";
}
