/** What each broker reports about itself, and the release and the quorum that follow from it. */
import { METADATA_LEVELS } from "../../../src/cluster/wire/versions.ts";
import { BROKER_RESOURCE, DEFAULT_CONFIG } from "../../../src/protocol/constants.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { DescribeQuorum } from "../../../src/protocol/messages/quorum.ts";
import { isUnread, type Snapshot, type Unread } from "../../settings-files/snapshot/snapshot.ts";
import type { WireResponse } from "../client/connection.ts";
import { check, KafkaError } from "../client/errors.ts";
import { type DescribedConfig, type Describer, unread } from "./describer.ts";
import { type Settings, settingIn } from "./kept-settings.ts";

type Versions = WireResponse<"ApiVersions">;

export interface BrokerReport {
  readonly release: string | undefined;
  readonly settings: Settings | Unread;
  /** The topics in its log directories. They are not read if it has no authorizer that could hide any. */
  readonly stored: readonly string[] | Unread;
  /** The groups that it coordinates. They only give names to the partitions of `__consumer_offsets`. */
  readonly groups: readonly string[];
}

export function settingsOf(result: DescribedConfig | undefined): Settings | Unread {
  if (result?.errorCode === ErrorCode.NONE) return result.configs;
  return unread(new KafkaError(result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR));
}

export async function reportOf(id: number, broker: Describer): Promise<BrokerReport> {
  try {
    const versions = await broker.describe("ApiVersions");
    const settings = settingsOf((await broker.configs(BROKER_RESOURCE, [`${id}`], true))[0]);
    const known = isUnread(settings) ? [] : settings;
    const stored = hasNoAuthorizer(known) ? [] : await storedTopics(broker).catch(unread);
    const listed = await broker.describe("ListGroups").catch(unread);
    const groups = isUnread(listed) ? [] : listed.groups.map(({ groupId }) => groupId);
    return { release: releaseOf(versions, known), settings, stored, groups };
  } catch (error) {
    return { release: undefined, settings: unread(error), stored: unread(error), groups: [] };
  } finally {
    broker.close();
  }
}

export function hasNoAuthorizer(settings: Settings): boolean {
  return settingIn(settings, "authorizer.class.name")?.value === "";
}

async function storedTopics(broker: Describer): Promise<string[] | Unread> {
  const { results } = await broker.describe("DescribeLogDirs");
  // Before version 3, the response has no error code.
  if (results.length === 0) return { unknown: "not authorized" };
  return results.flatMap(({ topics }) =>
    topics.flatMap(({ name, partitions }) => (partitions.length > 0 ? name : [])),
  );
}

/** No response names the release, but the newest metadata or protocol version implies it. */
export function releaseOf({ supportedFeatures }: Versions, settings: Settings): string | undefined {
  const level = supportedFeatures.find(({ name }) => name === "metadata.version")?.maxVersion;
  if (level !== undefined)
    return Object.entries(METADATA_LEVELS).find(([, last]) => level <= last)?.[0];
  const protocol = settingIn(settings, "inter.broker.protocol.version");
  const newest = protocol?.synonyms.find(({ source }) => source === DEFAULT_CONFIG) ?? protocol;
  return /^\d+\.\d+/.exec(newest?.value ?? "")?.[0];
}

export async function quorumOf(
  broker: Describer,
  versions: Versions,
  settings: Settings,
): Promise<Snapshot["quorum"]> {
  const listed = (name: string): string[] =>
    settingIn(settings, name)?.value?.match(/[^,\s]+/g) ?? [];
  const features = versions.finalizedFeatures.map(({ name }) => name);
  const hosts = listed("zookeeper.connect");
  const hasQuorum = versions.apiKeys.some(({ apiKey }) => apiKey === DescribeQuorum.key);
  if (!hasQuorum && (hosts.length > 0 || !features.includes("metadata.version")))
    return { mode: "zookeeper", servers: ensembleOf(hosts) };
  const described = await votersOf(broker).catch(unread);
  // The voters of a static quorum are in the settings, which can be read even if it has no leader.
  const fixed = features.includes("kraft.version") ? [] : listed("controller.quorum.voters");
  const voters =
    isUnread(described) && fixed.length > 0
      ? fixed.map((voter) => Number.parseInt(voter, 10))
      : described;
  return { mode: "kraft", voters: isUnread(voters) ? voters : voters.sort((a, b) => a - b) };
}

function ensembleOf(hosts: readonly string[]): number | Unread {
  const [first] = hosts;
  if (first === undefined) return { unknown: "no broker describes zookeeper.connect" };
  if (hosts.length > 1 || /^(localhost|127\.0\.0\.1)(:|\/|$)/.test(first)) return hosts.length;
  return { unknown: "zookeeper.connect has one address, which may stand for several" };
}

async function votersOf(broker: Describer): Promise<number[] | Unread> {
  const partition = (await broker.describe("DescribeQuorum")).topics[0]?.partitions[0];
  check(partition?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
  const voters = partition?.currentVoters.map(({ replicaId }) => replicaId) ?? [];
  return voters.length > 0 ? voters : { unknown: "none are listed" };
}
