/**
 * The wire APIs that the simulated cluster supports, and the ApiVersions response that advertises
 * them.
 */
import { CLIENT_APIS, type ClientApi, WIRE_APIS, type WireApiName } from "../../protocol/apis.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import * as admin from "./admin.ts";
import { type Bridge, direct, type Unchanged } from "./bridge.ts";
import * as clusterBridges from "./cluster.ts";
import * as configs from "./configs.ts";
import { AlterUserScramCredentials, DescribeUserScramCredentials } from "./credentials.ts";
import * as data from "./data.ts";
import * as groups from "./groups.ts";
import { AlterConfigs } from "./legacy.ts";
import * as quorum from "./quorum.ts";
import * as transactions from "./transactions.ts";
import { acceptedVersions, type ClusterKind, featuresOf } from "./versions.ts";

/** Bridges for the APIs whose wire and model forms differ. The type requires one for each. */
const BRIDGES: { readonly [A in Exclude<ClientApi, Unchanged>]: Bridge } & {
  readonly [A in Unchanged]?: Bridge;
} = { ...data, ...admin, ...clusterBridges, ...configs, ...groups, ...transactions, ...quorum };

/** Every API that reaches the cluster. */
const BY_KEY = new Map<number, { readonly name: WireApiName; readonly bridge: Bridge }>();
for (const name of Object.keys(CLIENT_APIS) as ClientApi[]) {
  const unchanged = direct(name, (request) => [request as never, (response) => response as never]);
  BY_KEY.set(CLIENT_APIS[name].key, { name, bridge: BRIDGES[name] ?? unchanged });
}

/** Responds without involving a broker. */
function fixed(body: object): Bridge {
  return () => ({ api: null, requests: [], answered: true, answer: () => body });
}

/** A broker responds like this if the feature is disabled. */
const disabled = (what: string) =>
  fixed({
    errorCode: ErrorCode.UNSUPPORTED_VERSION,
    errorMessage: `kafka-trial does not simulate ${what}`,
  });

const OTHER_BRIDGES = {
  AlterConfigs,
  DescribeUserScramCredentials,
  AlterUserScramCredentials,
  ShareGroupHeartbeat: disabled("share groups"),
  StreamsGroupHeartbeat: disabled("streams groups"),
  // These are the responses of a listener without SASL.
  SaslHandshake: fixed({ errorCode: ErrorCode.ILLEGAL_SASL_STATE }),
  SaslAuthenticate: fixed({ errorCode: ErrorCode.ILLEGAL_SASL_STATE }),
};
for (const [name, bridge] of Object.entries(OTHER_BRIDGES) as [WireApiName, Bridge][]) {
  BY_KEY.set(WIRE_APIS[name].key, { name, bridge });
}

/** Returns undefined if this cluster does not support the API or the version. */
export function bridgeOf(key: number, version: number, cluster: ClusterKind): Bridge | undefined {
  const { name, bridge } = BY_KEY.get(key) ?? {};
  const [oldest = 0, newest = -1] = (name && acceptedVersions(name, cluster)) ?? [];
  return version < oldest || version > newest ? undefined : bridge;
}

/** Builds the ApiVersions response. An unsupported version gets the list with an error, as version 0. */
export function supportedVersions(
  version: number,
  cluster: ClusterKind,
): { readonly version: number; readonly body: object } {
  const names = [...[...BY_KEY.values()].map(({ name }) => name), "ApiVersions" as const];
  const apiKeys = names
    .flatMap((name) => {
      const versions = acceptedVersions(name, cluster);
      if (versions === null) return [];
      // Kafka advertises Produce from version 0, or older librdkafka would not compress (KAFKA-18659).
      const minVersion = name === "Produce" ? 0 : versions[0];
      return [{ apiKey: WIRE_APIS[name].key, minVersion, maxVersion: versions[1] }];
    })
    .sort((a, b) => a.apiKey - b.apiKey);
  return version <= (acceptedVersions("ApiVersions", cluster)?.[1] ?? 0)
    ? { version, body: { apiKeys, ...featuresOf(version, cluster) } }
    : { version: 0, body: { errorCode: ErrorCode.UNSUPPORTED_VERSION, apiKeys } };
}

export type { Exchange, Surroundings } from "./bridge.ts";
export { REFUSABLE, refusalOf } from "./refusal.ts";
export { TopicIds } from "./topic-ids.ts";
export { type Credential, Credentials, SCRAM_MECHANISMS } from "./users.ts";
export type { ClusterKind } from "./versions.ts";
