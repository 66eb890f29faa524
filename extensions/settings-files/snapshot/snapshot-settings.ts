/** Reads a cluster's snapshot as a settings file. */

import { BROKER_IDS } from "../../../src/scenario/settings/file-brokers.ts";
import { BROKER_RANGES } from "../../../src/scenario/settings/setting-ranges.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import { plural } from "../../../src/util/numbers.ts";
import type { FileContents } from "../contents.ts";
import { SOME_RACKS_WARNING } from "../deployment.ts";
import { addNodeSettings, type ConfiguredNode } from "../node-settings.ts";
import { nodesOf } from "../pools.ts";
import { listed } from "../text/listed.ts";
import type { Entry } from "../text/properties.ts";
import type { PartitionState } from "../topics/partition-state.ts";
import { adaptReportedSettings } from "../topics/reported.ts";
import { RACKS } from "../unknown.ts";
import {
  DOWN,
  isUnread,
  parseSnapshot,
  type Snapshot,
  type SnapshotBroker,
  type SnapshotTopic,
} from "./snapshot.ts";
import { addUnknowns } from "./snapshot-unknowns.ts";

/** Changes are made in the cluster, so no message points to a line of its snapshot. */
const NO_LINE = 0;
const LEVELS = ["kraft.version", "group.version", "transaction.version"] as const;

/**
 * An audit orders the brokers by their IDs. In a scenario, those that are also controllers have to come
 * first. Throws ScenarioError.
 */
export function addSnapshot(text: string, isAudit: boolean, contents: FileContents): void {
  const snapshot = parseSnapshot(text, contents.file);
  const { kafka, quorum } = snapshot;
  const voters = quorum.mode === "kraft" && !isUnread(quorum.voters) ? quorum.voters : [];
  const rank = (id: number): number => Number(isAudit || !voters.includes(id));
  const brokers = snapshot.brokers.toSorted((a, b) => rank(a.id) - rank(b.id) || a.id - b.id);
  if (!isUnread(kafka)) contents.version = kafka;
  contents.set("mode", quorum.mode, "mode");
  if (quorum.mode === "kraft") addFeatures(snapshot, contents);
  else if (!isUnread(quorum.servers))
    contents.set("cluster.zookeeper", quorum.servers, "zookeeper");
  addNodes(brokers, voters, contents);
  if (!isAudit) contents.set(BROKER_IDS, brokers.map(({ id }) => id).join(), "brokers");
  addRacks(brokers, snapshot, contents);
  addTopics(brokers, snapshot, isAudit, contents);
  addUnknowns(snapshot, voters, contents);
  adaptReportedSettings(contents);
  contents.deployment = { isLive: true, groups: snapshot.groups ?? [] };
  warnOfLostState(snapshot, isAudit, contents);
}

function entriesOf(config: SnapshotBroker["config"]): Entry[] {
  if (isUnread(config)) return [];
  return Object.entries(config).map(([name, value]) => ({ name, value, line: NO_LINE }));
}

/** A cluster does not list a feature at level 0, which an upgraded cluster may still have. */
function addFeatures({ kafka, features }: Snapshot, contents: FileContents): void {
  const set = (name: string, value: number | boolean): void => {
    if (value || isUnread(kafka) || Number.parseInt(kafka, 10) >= 4)
      contents.set(`cluster.config.${name}`, value, name);
  };
  for (const name of LEVELS) {
    const level = features[name] ?? 0;
    const { most } = BROKER_RANGES[name];
    set(name, Math.min(level, most));
    if (level > most)
      contents.unknown(
        { keys: [`cluster.config.${name}`] },
        null,
        `${name}=${level} is newer than the model, which runs level ${most}`,
      );
  }
  set("eligible.leader.replicas.enable", Boolean(features["eligible.leader.replicas.version"]));
}

function addNodes(
  brokers: readonly SnapshotBroker[],
  voters: readonly number[],
  contents: FileContents,
): void {
  const configs = new Map(brokers.map(({ id, config }) => [id, config]));
  // Otherwise, `addRacks` records them.
  const lacksRacks = brokers.some(({ rack }) => rack === null);
  const minima = new Set(
    brokers.flatMap(({ config }) => (isUnread(config) ? [] : config["min.insync.replicas"])),
  );
  const nodes = [...new Set([...configs.keys(), ...voters])].map((id): ConfiguredNode => {
    const roles = [
      ...(configs.has(id) ? ["broker"] : []),
      ...(voters.includes(id) ? ["controller"] : []),
    ];
    const settings = new Map(entriesOf(configs.get(id) ?? {}).map((entry) => [entry.name, entry]));
    const minIsr = Number(settings.get("min.insync.replicas")?.value);
    const rack = brokers.find((broker) => broker.id === id)?.rack;
    return {
      id,
      ...(lacksRacks && typeof rack === "string" && { rack }),
      name: `${roles[0]} ${id}`,
      roles,
      settings,
      replicas: 1,
      ...(configs.get(id)?.unknown === DOWN.unknown && { isDown: true }),
      ...(minIsr > 0 && minima.size > 1 && { minIsr }),
      from: contents.file,
      line: NO_LINE,
    };
  });
  const { shape, notes } = nodesOf(nodes);
  contents.pools.push(...nodes);
  contents.shape.push(...shape);
  contents.notes.push(...notes);
  addNodeSettings(
    nodes.filter(({ settings }) => settings.size > 0),
    contents,
  );
}

function addRacks(
  brokers: readonly SnapshotBroker[],
  snapshot: Snapshot,
  contents: FileContents,
): void {
  const racks = new Map(
    brokers.flatMap(({ id, rack }) => (typeof rack === "string" ? [[id, rack]] : [])),
  );
  if (racks.size === 0) return;
  if (brokers.some(({ rack }) => rack === null)) {
    contents.unknown(RACKS, null, SOME_RACKS_WARNING);
    return;
  }
  for (const { id, rack } of brokers) {
    if (!isUnread(rack)) continue;
    racks.set(id, worstRack(id, racks, snapshot));
    const text = `the rack of broker ${id} is unknown (${rack.unknown}), so it is put in ${racks.get(id)}, beside other replicas of its partitions`;
    contents.unknown(RACKS, null, text);
  }
  const names = brokers.map(({ id }) => racks.get(id)?.replaceAll(",", "%2C"));
  contents.set("cluster.racks", names.join(), "broker.rack");
}

/** Returns the rack whose loss, together with the broker's, leaves a partition with the fewest replicas. */
function worstRack(
  broker: number,
  racks: ReadonlyMap<number, string>,
  { topics }: Snapshot,
): string {
  const shared = topics.flatMap(({ replicas }) =>
    replicas.filter((ids) => ids.length > 1 && ids.includes(broker)),
  );
  const survivors = (rack: string): number =>
    shared.reduce(
      (least, ids) => Math.min(least, ids.filter((id) => racks.get(id) !== rack).length),
      Number.MAX_SAFE_INTEGER,
    );
  return [...new Set(racks.values())].reduce((worst, rack) =>
    survivors(rack) < survivors(worst) ? rack : worst,
  );
}

function addTopics(
  brokers: readonly SnapshotBroker[],
  { topics }: Snapshot,
  isAudit: boolean,
  contents: FileContents,
): void {
  const down = new Set(
    brokers.flatMap(({ id, config }) => (config.unknown === DOWN.unknown ? id : [])),
  );
  const unplaced: string[] = [];
  for (const described of topics) {
    const { name: topic, replicas, config } = described;
    const set = (field: string, value: unknown): void =>
      contents.set(`topics[${topic}].${field}`, value, field);
    const sizes = [...groupBy(replicas, ({ length }) => length).keys()];
    const factor = Math.min(...sizes);
    set("partitions", replicas.length);
    for (const entry of entriesOf(config))
      contents.entries.push({ ...entry, place: "topic", topic });
    if (factor === 0) {
      unplaced.push(topic);
      continue;
    }
    set("replicationFactor", factor);
    if (sizes.length === 1) set("replicas", JSON.stringify(replicas));
    else if (!isAudit) {
      const text = `not every partition of ${topic} has ${plural(factor, "replica")}. Only an audit takes that into account`;
      contents.warn(null, text);
    }
    contents.assignments.set(topic, statesOf(described, down));
  }
  if (unplaced.length === 0) return;
  const keys = unplaced.map((topic) => `topics[${topic}].replicationFactor`);
  contents.unknown({ keys }, null, `the cluster does not list the replicas of ${listed(unplaced)}`);
}

/** In an older snapshot, every replica on a running broker counts as in sync. */
function statesOf(
  { replicas, leaders, isr }: SnapshotTopic,
  down: ReadonlySet<number>,
): PartitionState[] {
  return replicas.map((ids, partition) => {
    const running = ids.filter((id) => !down.has(id));
    return {
      partition,
      replicas: ids,
      leader: leaders?.[partition] ?? running[0] ?? -1,
      isr: isr?.[partition] ?? running,
    };
  });
}

function warnOfLostState(
  { underReplicated, topics }: Snapshot,
  isAudit: boolean,
  contents: FileContents,
): void {
  if (underReplicated === 0 || (isAudit && topics.every(({ isr }) => isr))) return;
  const reason = isAudit
    ? "this older snapshot has no ISRs, so every running replica counts as in sync. Save it again"
    : "each trial starts with all brokers up and in sync";
  contents.warn(
    null,
    `the cluster has ${plural(underReplicated, "under-replicated partition")}, but ${reason}`,
  );
}
