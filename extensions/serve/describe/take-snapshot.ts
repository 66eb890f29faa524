/** Reads a running cluster's brokers, quorum, features, settings and topics. */

import { DYNAMIC_DEFAULT_BROKER_CONFIG, TOPIC_RESOURCE } from "../../../src/protocol/constants.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { TOPIC_NAME } from "../../settings-files/contents.ts";
import {
  DOWN,
  isUnread,
  type Snapshot,
  type SnapshotBroker,
  type SnapshotTopic,
  type Unread,
} from "../../settings-files/snapshot/snapshot.ts";
import type { Metadata } from "../client/client.ts";
import type { Address, WireResponse } from "../client/connection.ts";
import { KafkaError, NetworkError } from "../client/errors.ts";
import type { CommandConfig } from "../client/security/command-config.ts";
import {
  type BrokerReport,
  hasNoAuthorizer,
  quorumOf,
  releaseOf,
  reportOf,
  settingsOf,
} from "./broker-reports.ts";
import { type DescribedConfig, Describer, unread } from "./describer.ts";
import { KeptSettings, type Settings } from "./kept-settings.ts";

/** Keeps each response to a few hundred kilobytes. */
const TOPICS_PER_REQUEST = 200;

interface Bootstrap {
  readonly broker: Describer;
  readonly versions: WireResponse<"ApiVersions">;
  readonly metadata: Metadata;
}

/** The replicas that each partition had before its reassignment, by `topic-partition`. */
type Reassignments = ReadonlyMap<string, readonly number[]> | Unread;

/** Throws UsageError if no server returns the metadata. Anything else that fails becomes an unknown value. */
export async function takeSnapshot(
  servers: readonly Address[],
  config: CommandConfig,
): Promise<Snapshot> {
  const failures: string[] = [];
  for (const address of servers) {
    const broker = new Describer(address, config);
    try {
      const versions = await broker.describe("ApiVersions");
      const metadata = await broker.describe("Metadata");
      if (metadata.brokers.length > 0)
        return await snapshotOf({ broker, versions, metadata }, config);
      failures.push(`${address.host}:${address.port}: no broker is ready`);
    } catch (error) {
      // Repeating a rejected login could lock the account.
      if (error instanceof KafkaError)
        throw new UsageError(`cannot read the cluster: ${error.message}`);
      if (!(error instanceof NetworkError)) throw error;
      failures.push(error.message);
    } finally {
      broker.close();
    }
  }
  const [tls, ...otherTls] = config.otherTls;
  if (tls !== undefined) return takeSnapshot(servers, { ...config, tls, otherTls });
  const stores = config.tls === undefined ? "" : ", and check the stores";
  const hint = `Check that this is a broker's listener for security.protocol=${config.protocol}${stores}. --command-config gives these settings`;
  throw new UsageError(`cannot read the cluster: ${[...failures, hint].join("\n")}`);
}

async function snapshotOf(bootstrap: Bootstrap, config: CommandConfig): Promise<Snapshot> {
  const { broker, versions, metadata } = bootstrap;
  const reassignments = await reassignmentsOf(bootstrap, config).catch(unread);
  const reports = await Promise.all(
    metadata.brokers.map((node) => reportOf(node.nodeId, new Describer(node, config))),
  );
  const settings = reports.flatMap((report) => (isUnread(report.settings) ? [] : report.settings));
  const [oldest] = [releaseOf(versions, []), ...reports.map(({ release }) => release)].sort();
  const kept = new KeptSettings(settings, oldest ?? "");
  const quorum = await quorumOf(broker, versions, settings);
  const topics = await topicsOf(bootstrap, reassignments, kept);
  const running = metadata.brokers.map(({ nodeId: id, rack }, i): SnapshotBroker => {
    const own = (reports[i] as BrokerReport).settings;
    return { id, rack: rack || null, config: isUnread(own) ? own : kept.ofBroker(own) };
  });
  const dynamic = settings.filter(
    ({ configSource }) => configSource === DYNAMIC_DEFAULT_BROKER_CONFIG,
  );
  const levels = versions.finalizedFeatures.map(({ name, maxVersionLevel }) => [
    name,
    maxVersionLevel,
  ]);
  const partitions = metadata.topics.flatMap((topic) => topic.partitions);
  return {
    clusterSnapshot: 1,
    kafka: oldest ?? { unknown: "no broker describes a known version" },
    features: Object.fromEntries(levels.sort()),
    quorum,
    clusterWide: Object.keys(kept.ofBroker(dynamic)),
    hiddenTopics: hiddenTopicsOf(metadata, reports, settings),
    reassigning: isUnread(reassignments) ? reassignments : reassignments.size,
    underReplicated: partitions.filter(
      ({ isrNodes, replicaNodes }) => isrNodes.length < replicaNodes.length,
    ).length,
    brokers: [...running, ...(await stoppedBrokers(bootstrap, topics, quorum))].sort(
      (a, b) => a.id - b.id,
    ),
    topics,
    groups: [...new Set(reports.flatMap(({ groups }) => groups))].sort(),
  };
}

/** With KRaft, any broker forwards this request. With ZooKeeper, only the controller accepts it. */
async function reassignmentsOf(
  { broker, metadata }: Bootstrap,
  config: CommandConfig,
): Promise<Reassignments> {
  const { topics } = await broker.describe("ListPartitionReassignments").catch((error) => {
    const address = metadata.brokers.find(({ nodeId }) => nodeId === metadata.controllerId);
    if (error.code !== ErrorCode.NOT_CONTROLLER || address === undefined) throw error;
    const controller = new Describer(address, config);
    return controller.describe("ListPartitionReassignments").finally(() => controller.close());
  });
  return new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, replicas, addingReplicas }) => [
        `${name}-${partitionIndex}`,
        replicas.filter((id) => !addingReplicas.includes(id)),
      ]),
    ),
  );
}

async function topicsOf(
  { broker, metadata }: Bootstrap,
  reassignments: Reassignments,
  kept: KeptSettings,
): Promise<SnapshotTopic[]> {
  const listed = metadata.topics
    .flatMap(({ name, partitions }) =>
      name && TOPIC_NAME.test(name) && partitions.length > 0 ? { name, partitions } : [],
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const former = isUnread(reassignments) ? null : reassignments;
  const topics: SnapshotTopic[] = [];
  let results: readonly DescribedConfig[] | Unread = [];
  while (topics.length < listed.length) {
    const batch = listed.slice(topics.length, topics.length + TOPICS_PER_REQUEST);
    // After a timeout, each further batch would wait as long.
    if (!isUnread(results))
      results = await broker
        .configs(
          TOPIC_RESOURCE,
          batch.map(({ name }) => name),
        )
        .catch(unread);
    for (const { name, partitions } of batch) {
      const settings = isUnread(results)
        ? results
        : settingsOf(results.find(({ resourceName }) => resourceName === name));
      const ordered = partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex);
      const replicas = ordered.map(({ partitionIndex, replicaNodes, isrNodes }) =>
        brokersAmong([...(former?.get(`${name}-${partitionIndex}`) ?? replicaNodes), ...isrNodes]),
      );
      topics.push({
        name,
        replicas,
        leaders: ordered.map(({ leaderId }) => leaderId),
        isr: ordered.map(({ isrNodes }) => brokersAmong(isrNodes)),
        config: isUnread(settings) ? settings : kept.ofTopic(settings),
      });
    }
  }
  return topics;
}

/** A hosted service may list placeholders. */
function brokersAmong(ids: readonly number[]): number[] {
  return [...new Set(ids)].filter((id) => id >= 0);
}

/** Metadata leaves out the topics that the user may not describe, without any sign that it does. */
function hiddenTopicsOf(
  { topics }: Metadata,
  reports: readonly BrokerReport[],
  settings: Settings,
): number | Unread {
  const lists = hasNoAuthorizer(settings) ? [] : reports.map(({ stored }) => stored);
  const hidden = new Set<string | null>(lists.flatMap((names) => (isUnread(names) ? [] : names)));
  for (const { name, partitions } of topics) {
    if (partitions.length > 0 && TOPIC_NAME.test(name ?? "")) hidden.delete(name);
    else hidden.add(name);
  }
  return lists.find(isUnread) ?? hidden.size;
}

/** Returns the brokers that are down but have a replica or a vote. Since 4.0, Kafka reports their racks. */
async function stoppedBrokers(
  { broker, metadata }: Bootstrap,
  topics: readonly SnapshotTopic[],
  quorum: Snapshot["quorum"],
): Promise<SnapshotBroker[]> {
  const cluster = await broker.describe("DescribeCluster").catch(unread);
  const registered = isUnread(cluster) ? [] : cluster.brokers;
  const racks = new Map(registered.map(({ brokerId, rack }) => [brokerId, rack]));
  const voters = quorum.mode === "kraft" && !isUnread(quorum.voters) ? quorum.voters : [];
  const ids = new Set([
    ...topics.flatMap(({ replicas }) => replicas.flat()),
    ...voters.filter((id) => racks.has(id)),
  ]);
  for (const { nodeId } of metadata.brokers) ids.delete(nodeId);
  return [...ids].map((id) => ({
    id,
    rack: racks.has(id) ? racks.get(id) || null : DOWN,
    config: DOWN,
  }));
}
