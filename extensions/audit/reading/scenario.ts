/** Describes the cluster, the topics and the clients of a scenario as an audit's other files do. */

import { withoutReleaseDefaults } from "../../../src/analysis/shrink/settings.ts";
import type { ScenarioSource } from "../../../src/campaign/library.ts";
import { rackOf } from "../../../src/cluster/backend.ts";
import { brokerIds } from "../../../src/scenario/cluster/broker-ids.ts";
import { hasDiskLimit } from "../../../src/scenario/cluster/disks.ts";
import { totalSizeOf } from "../../../src/scenario/cluster/existing-data.ts";
import { releaseOfScenario } from "../../../src/scenario/cluster/kafka-release.ts";
import { zoneOf } from "../../../src/scenario/cluster/zones.ts";
import { isFields } from "../../../src/scenario/fields.ts";
import { type Override, overrideAt } from "../../../src/scenario/overrides.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { formatPath } from "../../../src/scenario/scenario-error.ts";
import type { ScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { isWarning } from "../../../src/scenario/settings/names/relevance.ts";
import { remark, type SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { quorumServersOf } from "../../../src/trial/down/layout.ts";
import type { Deployment } from "../../settings-files/deployment.ts";
import { brokersOf } from "../../settings-files/node-settings.ts";
import type { Pool } from "../../settings-files/pools.ts";
import { addUpNodes } from "../../settings-files/system/nodes.ts";
import { emptied, type Reading, type Readings } from "../../settings-files/system/readings.ts";
import { Remarks } from "../../settings-files/system/remarks.ts";
import type { PartitionState } from "../../settings-files/topics/partition-state.ts";

export interface AuditedScenario {
  /** With the settings files and the flags applied. */
  readonly scenario: Scenario;
  readonly source: ScenarioSource;
  readonly file: ScenarioFile;
  readonly overrides: readonly Override[];
  /** The notes on the scenario's own values. */
  readonly notes: readonly SettingNote[];
}

type Path = readonly (string | number)[];

/** `files` are the settings files. The scenario already has their values, so they add only their other facts. */
export function readingsOfScenario(audited: AuditedScenario, files: Readings | null): Readings {
  const { source } = audited;
  const scenario = withoutReleaseDefaults(audited.scenario);
  const blank = emptied({
    source: { format: "yaml", files: [{ file: source.file, text: source.text }] },
  });
  const system: Reading = {
    ...blank,
    overrides: overridesOfCluster(scenario, audited),
    pools: withAddresses(poolsOf(scenario, source.file), files?.readings ?? []),
    deployment: deploymentOf(scenario),
    assignments: new Map(
      scenario.topics.flatMap(({ name, replicas }) =>
        replicas ? [[name, replicas.map(stateOf)]] : [],
      ),
    ),
  };
  const clients = (["producers", "consumers"] as const).flatMap((role) =>
    scenario[role].map((client, i): Reading => {
      const { config: own, ...rest } = client;
      const member = "commit" in rest && { group: rest.group, commit: rest.commit };
      const values = { ...(member || { count: 1 }), config: own };
      return { ...blank, overrides: overridesAt([role, i], `${role}[*]`, values, audited) };
    }),
  );
  const others = (files?.readings ?? []).map((reading) => ({
    ...reading,
    overrides: [],
    pools: [],
    assignments: new Map(),
  }));
  return {
    readings: [system, ...clients, ...others],
    skipped: files?.skipped ?? [],
    notes: [...audited.notes.filter(isWarning), ...notesOnDisks(scenario), ...(files?.notes ?? [])],
  };
}

function notesOnDisks(scenario: Scenario): SettingNote[] {
  const text = "the limits of the disks are left out, because an audit has its own load";
  const isLimited = hasDiskLimit(scenario, "size") || hasDiskLimit(scenario, "rate");
  return isLimited ? [remark("capacity", text, "outside")] : [];
}

function overridesOfCluster(scenario: Scenario, audited: AuditedScenario): Override[] {
  const { cluster, topics, kafka, timeouts } = scenario;
  const { zookeeper, zookeeperConfig, controllers, combined } = cluster;
  const { brokers, config } = cluster;
  // In a file's settings of single brokers, those count from 1.
  const brokerConfig = Object.fromEntries(
    brokerIds(cluster).map((id, i) => [i + 1, cluster.brokerConfig[id]]),
  );
  const quorum =
    controllers === undefined ? { zookeeper, zookeeperConfig } : { controllers, combined };
  const racks = racksOf(scenario).filter(Boolean).join() || undefined;
  const fields = {
    mode: controllers === undefined ? "zookeeper" : "kraft",
    kafka: releaseOfScenario(scenario).name,
    timeouts,
    clients: audited.file.value["clients"],
    cluster: { ...quorum, brokers, racks, config, brokerConfig },
  };
  return [
    ...overridesAt([], "", fields, audited),
    ...overridesAt(["cluster", "ephemeral"], "cluster.ephemeral", cluster.ephemeral, audited),
    ...overridesAt(["kafka"], "kafka", isFields(kafka) ? { from: kafka.from } : {}, audited),
    ...topics.flatMap(({ name, partitions, replicationFactor, size, config: own }, i) => {
      const total = totalSizeOf({ size }) || undefined;
      const values = { partitions, replicationFactor, size: total, config: own };
      return overridesAt(["topics", i], `topics[${name}]`, values, audited);
    }),
  ];
}

function stateOf(replicas: readonly number[], partition: number): PartitionState {
  return { partition, replicas, leader: replicas[0] ?? -1, isr: replicas };
}

/** Returns an override for each value below `path`, from the line of the scenario or the file that sets it. */
function overridesAt(
  path: Path,
  key: string,
  value: unknown,
  audited: AuditedScenario,
): Override[] {
  if (value === undefined) return [];
  if (isFields(value))
    return Object.entries(value).flatMap(([field, own]) =>
      overridesAt([...path, field], key === "" ? field : `${key}.${field}`, own, audited),
    );
  const { scenario, file, overrides } = audited;
  const topic = path[0] === "topics" ? scenario.topics[Number(path[1])]?.name : undefined;
  const given = overrideAt(path, overrides, topic);
  const own = { from: file.file, line: file.lineOf(path) ?? undefined, name: formatPath(path) };
  const { from, line, name } = given?.from === undefined ? own : given;
  return [{ key, value: String(value), from, line, name }];
}

function poolsOf(scenario: Scenario, from: string): Pool[] {
  const { controllers = 0, combined } = scenario.cluster;
  const racks = racksOf(scenario);
  return brokerIds(scenario.cluster).map((id, i) => {
    const rack = racks[i] ?? null;
    const roles = combined && i < controllers ? ["broker", "controller"] : ["broker"];
    return {
      name: `b${id}`,
      id,
      replicas: 1,
      roles,
      from,
      line: 1,
      ...(rack !== null && { rack }),
    };
  });
}

/** A scenario has no hosts. It has the files' broker IDs, or else their brokers in the same order. */
function withAddresses(pools: readonly Pool[], files: readonly Reading[]): Pool[] {
  const listed = brokersOf(addUpNodes(files, 0, new Remarks()).pools).flatMap((pool) =>
    Array<Pool>(pool.replicas).fill(pool),
  );
  const hasSameIds = listed.every(({ id }) => pools.some((pool) => pool.id === id));
  return pools.map((pool, i) => {
    const { address } = (hasSameIds ? listed.find(({ id }) => id === pool.id) : listed[i]) ?? {};
    return { ...pool, ...(address && { address }) };
  });
}

/** An incident takes a zone, so racks count only if they are the zones. */
function racksOf(scenario: Scenario): readonly (string | null)[] {
  const racks = Array.from({ length: scenario.cluster.brokers }, (_, i) => rackOf(scenario, i));
  const zones = zonesOf(scenario).placed?.brokers;
  if (zones === undefined) return racks;
  const areZones = racks.every(
    (rack, i) => rack !== null && racks.indexOf(rack) === zones.indexOf(zones[i] as string),
  );
  return areZones ? zones : [];
}

/** A rack has only brokers, so without zones each member of the quorum fails by itself. */
function deploymentOf(scenario: Scenario): Deployment {
  const { zones, cluster } = scenario;
  const brokers = racksOf(scenario).filter((rack) => rack !== null);
  if (zones !== undefined || brokers.length === 0) return zonesOf(scenario);
  return { placed: { brokers, quorum: cluster.combined ? [] : quorumServersOf(scenario) } };
}

function zonesOf({ zones, cluster }: Scenario): Deployment {
  if (zones === undefined) return {};
  const { controllers, zookeeper, combined } = cluster;
  const placed = (prefix: string, length: number): string[] =>
    Array.from({ length }, (_, i) => zoneOf(zones, `${prefix}${i + 1}`, cluster) as string);
  return {
    placed: {
      brokers: brokerIds(cluster).map((id) => zoneOf(zones, `b${id}`, cluster) as string),
      quorum: combined
        ? []
        : placed(controllers === undefined ? "zk" : "ctl", controllers ?? zookeeper),
    },
  };
}
