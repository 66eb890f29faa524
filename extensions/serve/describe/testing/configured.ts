/** Configures a real cluster, and compares that configuration with the system that an audit reads from it. */
import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { BROKER_RESOURCE } from "../../../../src/protocol/constants.ts";
import { systemIn } from "../../../audit/testing/memory-disk.ts";
import type { Settings } from "../../../real-kafka/nodes/broker-settings.ts";
import { parseSnapshot } from "../../../settings-files/snapshot/snapshot.ts";
import { KafkaClient } from "../../client/client.ts";
import { check } from "../../client/errors.ts";
import type { ClusterPlan, RealCluster } from "../../testing/real-cluster.ts";

export interface Configuration extends ClusterPlan {
  /** The simulated settings that all brokers have in their files, and the feature levels. */
  readonly common: Settings;
  readonly clusterWide: Settings;
  /** Sorted by name. The brokers are sorted by ID. */
  readonly topics: readonly {
    readonly name: string;
    readonly replicas: number[][];
    readonly config: Settings;
  }[];
}

const BATCH = 500;

function pairsOf(settings: Settings): { name: string; value: string }[] {
  return Object.entries(settings).map(([name, value]) => ({ name, value: `${value}` }));
}

/** Sets the dynamic defaults, creates the topics, and waits until every broker has them. */
export async function configure(
  cluster: RealCluster,
  { brokers, topics, clusterWide }: Configuration,
): Promise<void> {
  const bootstrapServers = brokers.map(({ id }) => cluster.address(id)).join();
  const client = new KafkaClient({ bootstrapServers, timeoutMs: 120_000 });
  try {
    const resources = [
      { resourceType: BROKER_RESOURCE, resourceName: "", configs: pairsOf(clusterWide) },
    ];
    const { responses } = await client.any("IncrementalAlterConfigs", { resources });
    for (const { errorCode, errorMessage } of responses) check(errorCode, errorMessage);
    for (let start = 0; start < topics.length; start += BATCH) {
      const created = await client.controller("CreateTopics", {
        topics: topics.slice(start, start + BATCH).map(({ name, replicas, config }) => ({
          name,
          numPartitions: -1,
          replicationFactor: -1,
          assignments: replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
          configs: pairsOf(config),
        })),
      });
      for (const { errorCode, errorMessage } of created.topics) check(errorCode, errorMessage);
    }
    for (const { id } of brokers) {
      while ((await client.broker(id, "Metadata", { topics: null })).topics.length < topics.length)
        await pause(1000);
    }
  } finally {
    await client.close();
  }
}

/** Throws unless the snapshot, and the system that an audit makes of it, are as configured. */
export function assertReadBack(text: string, configured: Configuration): void {
  const { release, brokers, voters, topics, common, clusterWide } = configured;
  const snapshot = parseSnapshot(text, "cluster.json");
  assert.deepEqual(
    snapshot.topics.map(({ name, replicas, config }) => ({ name, replicas, config })),
    topics.map((topic) => ({
      ...topic,
      config: Object.fromEntries(pairsOf(topic.config).map(Object.values)),
    })),
  );
  assert.deepEqual(
    snapshot.brokers.map(({ id, rack }) => [id, rack]),
    brokers.map(({ id, config }) => [id, config["broker.rack"] ?? null]),
  );
  if (voters.length > 0)
    assert.deepEqual(snapshot.quorum, { mode: "kraft", voters: voters.toSorted((a, b) => a - b) });
  const system = systemIn({ "cluster.json": text });
  const ids = brokers.map(({ id }) => id);
  const isCombined = voters.some((id) => ids.includes(id));
  const kind = voters.length > 0 ? "controllers" : "zookeeper";
  assert.equal(system.kafka, release.replace(/\.\d+$/, ""));
  assert.deepEqual(
    [system.quorum.kind, system.quorum.size, system.quorum.isCombined],
    [kind, voters.length || 1, isCombined],
  );
  assert.deepEqual(
    system.brokers.map(({ zone, isController }) => [
      system.isRackAware ? zone : undefined,
      isController,
    ]),
    brokers.map(({ id, config }) => [config["broker.rack"], voters.includes(id)]),
  );
  const unclean = "unclean.leader.election.enable";
  const unknown =
    kind === "controllers" && !isCombined && !(unclean in clusterWide) ? [unclean] : [];
  assert.deepEqual(
    system.guesses.filter(({ key }) => !unknown.some((name) => key?.endsWith(name))),
    [],
  );
  for (const [name, value] of Object.entries({ ...common, ...clusterWide })) {
    if (!unknown.includes(name)) assert.deepEqual([name, system.config[name]], [name, value]);
  }
  assert.deepEqual(
    system.topics.map(({ name, config, assignment }) => [
      name,
      config,
      assignment?.map((own) => own.map((i) => ids[i])),
    ]),
    topics.map(({ name, config, replicas }) => [
      name,
      config,
      system.isRackAware ? replicas : undefined,
    ]),
  );
}
