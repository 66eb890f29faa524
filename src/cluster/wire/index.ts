/**
 * The wire APIs that the simulated cluster supports, and the ApiVersions response that advertises
 * them.
 */
import { type AnyApi, CLIENT_APIS, type ClientApi, WIRE_APIS } from "../../protocol/apis.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import { ApiVersions } from "../../protocol/messages/connection.ts";
import { raisesEpochs, VERSION_2_SINCE } from "../../protocol/transaction-version.ts";
import { type Bridge, direct, type Surroundings, type Unchanged } from "./bridge.ts";
import * as clusterBridges from "./cluster.ts";
import * as configs from "./configs.ts";
import { AlterUserScramCredentials, DescribeUserScramCredentials } from "./credentials.ts";
import * as data from "./data.ts";
import * as groups from "./groups.ts";
import { AlterConfigs } from "./legacy.ts";
import * as quorum from "./quorum.ts";
import * as transactions from "./transactions.ts";

/** Bridges for the APIs whose wire and model forms differ. The type requires one for each. */
const BRIDGES: { readonly [A in Exclude<ClientApi, Unchanged>]: Bridge } & {
  readonly [A in Unchanged]?: Bridge;
} = { ...data, ...clusterBridges, ...configs, ...groups, ...transactions, ...quorum };

/** APIs available only in KRaft mode. */
const OF_KRAFT: ReadonlySet<ClientApi> = new Set<ClientApi>([
  "DescribeTopicPartitions",
  "DescribeQuorum",
  "AddRaftVoter",
  "RemoveRaftVoter",
  "UnregisterBroker",
]);

/** The oldest supported versions. Earlier ones use older record formats. */
const OLDEST: { readonly [A in ClientApi]?: number } = {
  Produce: 3,
  Fetch: 4,
  OffsetForLeaderEpoch: 2,
};

interface Answered {
  readonly key: number;
  /** The advertised minimum and maximum versions. */
  readonly versions: readonly [number, number];
  readonly isOfKRaft: boolean;
  readonly bridge: Bridge;
}

const OF_TODAY: readonly Answered[] = (Object.keys(CLIENT_APIS) as ClientApi[]).map((api) => {
  const { key, versions } = CLIENT_APIS[api];
  const [oldest, newest] = versions;
  const unchanged = direct(api, (request) => [request as never, (response) => response as never]);
  return {
    key,
    versions: [OLDEST[api] ?? oldest, newest],
    isOfKRaft: OF_KRAFT.has(api),
    bridge: BRIDGES[api] ?? unchanged,
  };
});
const ANSWERED: readonly Answered[] = [
  ...OF_TODAY,
  { ...WIRE_APIS.AlterConfigs, isOfKRaft: false, bridge: AlterConfigs },
  {
    ...WIRE_APIS.DescribeUserScramCredentials,
    isOfKRaft: false,
    bridge: DescribeUserScramCredentials,
  },
  { ...WIRE_APIS.AlterUserScramCredentials, isOfKRaft: false, bridge: AlterUserScramCredentials },
];
const BY_KEY = new Map(ANSWERED.map((one) => [one.key, one]));

/** Returns undefined if this cluster does not support the API or the version. */
export function bridgeOf(key: number, version: number, cluster: ClusterKind): Bridge | undefined {
  const answered = BY_KEY.get(key);
  if (answered === undefined || (answered.isOfKRaft && !cluster.isKRaft)) return undefined;
  const [oldest, newest] = versionsIn(cluster, answered);
  return version < oldest || version > newest ? undefined : answered.bridge;
}

type ClusterKind = Pick<Surroundings, "isKRaft" | "transactionVersion">;

/**
 * With transaction version 0, API versions that imply a later transaction version are not
 * advertised.
 */
function versionsIn(
  { transactionVersion = 0 }: ClusterKind,
  { key, versions: [oldest, newest] }: Pick<AnyApi, "key" | "versions">,
): readonly [number, number] {
  const since = raisesEpochs(transactionVersion) ? undefined : OF_VERSION_2.get(key);
  return [oldest, since === undefined ? newest : since - 1];
}

const OF_VERSION_2 = new Map<number, number>(
  Object.entries(VERSION_2_SINCE).map(([api, since]) => [
    CLIENT_APIS[api as keyof typeof VERSION_2_SINCE].key,
    since,
  ]),
);

/**
 * The features of Kafka 3.9, whose latest `metadata.version` is 3.9-IV0. ZooKeeper clusters have
 * none.
 */
const FEATURES = {
  supportedFeatures: [
    { name: "kraft.version", minVersion: 0, maxVersion: 1 },
    { name: "metadata.version", minVersion: 1, maxVersion: 21 },
  ] as const,
  finalizedFeatures: [{ name: "metadata.version", minVersionLevel: 21, maxVersionLevel: 21 }],
  finalizedFeaturesEpoch: 0,
};

/** Java clients 3.3 to 3.7 reject a minimum of 0, so Kafka omits such features below version 4. */
function featuresOf(version: number, transactionVersion = 0): object {
  const { supportedFeatures: all, finalizedFeatures, ...others } = FEATURES;
  const supportedFeatures = version < 4 ? all.filter(({ minVersion }) => minVersion > 0) : all;
  if (transactionVersion === 0) return { ...others, finalizedFeatures, supportedFeatures };
  const name = "transaction.version";
  const levels = { minVersionLevel: transactionVersion, maxVersionLevel: transactionVersion };
  return {
    ...others,
    finalizedFeatures: [...finalizedFeatures, { name, ...levels }],
    supportedFeatures:
      version < 4
        ? supportedFeatures
        : [...supportedFeatures, { name, minVersion: 0, maxVersion: 2 }],
  };
}

/**
 * Builds the ApiVersions response. An unsupported version gets the list with an error, encoded as
 * version 0. `more` lists additional APIs that are handled before a request reaches the cluster.
 */
export function supportedVersions(
  version: number,
  cluster: ClusterKind,
  more: readonly Pick<AnyApi, "key" | "versions">[] = [],
): { readonly version: number; readonly body: object } {
  const { isKRaft, transactionVersion } = cluster;
  const answered = ANSWERED.filter(({ isOfKRaft }) => isKRaft || !isOfKRaft);
  const apiKeys = [...answered, ApiVersions, ...more]
    .sort((a, b) => a.key - b.key)
    .map((one) => {
      const [minVersion, maxVersion] = versionsIn(cluster, one);
      return { apiKey: one.key, minVersion, maxVersion };
    });
  return version <= ApiVersions.versions[1]
    ? { version, body: { apiKeys, ...(isKRaft ? featuresOf(version, transactionVersion) : {}) } }
    : { version: 0, body: { errorCode: ErrorCode.UNSUPPORTED_VERSION, apiKeys } };
}

export { type Exchange, type Surroundings, TopicIds } from "./bridge.ts";
export { REFUSABLE, refusalOf } from "./refusal.ts";
export { type Credential, Credentials, SCRAM_MECHANISMS } from "./users.ts";
