/**
 * Sends the same admin and metadata requests to a served cluster and to a real node of the newest
 * release, and compares the responses. Every accepted difference is listed here.
 */
import { beforeAll, describe, expect, test } from "vitest";
import { startCluster } from "../../../entries/testing.ts";
import type { ResponseOf } from "../../../src/protocol/api.ts";
import { apiOf, type WIRE_APIS } from "../../../src/protocol/apis.ts";
import { NEWEST_KAFKA } from "../../../src/scenario/cluster/kafka-release.ts";
import { missingTools } from "../../real-kafka/install/required-tools.ts";
import { RealCluster } from "../testing/real-cluster.ts";
import { runAdminScript, type Transcript } from "./testing/admin-script.ts";

type Versions = ResponseOf<typeof WIRE_APIS.ApiVersions>;
type Creation = ResponseOf<typeof WIRE_APIS.CreateTopics>;

const SETTINGS = { "offsets.topic.num.partitions": "1", "offsets.topic.replication.factor": "1" };

/** The keys of the APIs that only real Kafka offers, as listed in docs/reference/your-clients.md. */
const NOT_OFFERED = Object.values({
  WriteTxnMarkers: [27],
  acls: [29, 30, 31],
  delegationTokens: [38, 39, 40, 41],
  quotas: [48, 49],
  UpdateFeatures: [57],
  ListConfigResources: [74],
  shareAndStreamsGroups: [77, 78, 79, 83, 84, 85, 86, 87, 89, 90, 91, 92, 93],
  UnregisterController: [94],
}).flat();
/** These features are disabled in the model. */
const DISABLED = ["share.version", "streams.version"];
/** The topic configs that only real Kafka has. */
const NOT_LISTED = [
  "errors.deadletterqueue.group.enable",
  "max.decompressed.message.bytes",
  "remote.copy.lag.bytes",
  "remote.copy.lag.ms",
];
const CREATIONS = ["create", "create again"];

const byName = <T extends { readonly name: string }>(all: readonly T[]): T[] =>
  [...all].sort((a, b) => (a.name < b.name ? -1 : 1));

const missing = missingTools();

describe.skipIf(missing.length > 0)(
  `Kafka ${NEWEST_KAFKA.patch} (${missing.join(", ") || "Java is available"})`,
  () => {
    let model: Transcript;
    let real: Transcript;

    beforeAll(async () => {
      const node = await RealCluster.start({
        release: NEWEST_KAFKA.patch,
        brokers: [{ id: 1, config: SETTINGS }],
        voters: [1],
        isDynamic: true,
      });
      try {
        const cluster = await startCluster({
          set: { kafka: NEWEST_KAFKA.name, brokers: "1", ...SETTINGS },
        });
        model = await runAdminScript(cluster.bootstrapServers).finally(() => cluster.stop());
        real = await runAdminScript(node.address(1));
      } finally {
        await node.stop();
      }
    }, 300_000);

    test("gives the same responses", () => {
      const apart = ["versions", ...CREATIONS];
      const rest = (all: Transcript) =>
        Object.fromEntries(Object.entries(all).filter(([step]) => !apart.includes(step)));
      expect(rest(model)).toEqual(rest(real));
    });

    test("offers the same versions and features", () => {
      const [ours, theirs] = [model["versions"], real["versions"]] as [Versions, Versions];
      const lacking = theirs.apiKeys.filter(({ apiKey }) => apiOf(apiKey) === undefined);
      expect(lacking.map(({ apiKey }) => apiKey)).toEqual(NOT_OFFERED);
      expect(ours.apiKeys).toEqual(theirs.apiKeys.filter((one) => !lacking.includes(one)));
      expect(byName(ours.supportedFeatures)).toEqual(byName(theirs.supportedFeatures));
      const enabled = theirs.finalizedFeatures.filter(({ name }) => !DISABLED.includes(name));
      expect(byName(ours.finalizedFeatures)).toEqual(byName(enabled));
    });

    test.each(CREATIONS)("%s describes the new topic in the same way", (step) => {
      const described = (all: Transcript) =>
        (all[step] as Creation).topics.map(({ configs, ...topic }) => ({
          ...topic,
          configs: byName(configs ?? [])
            .filter(({ name }) => !NOT_LISTED.includes(name))
            .map(({ name, value }) => `${name}=${value}`),
        }));
      expect(described(model)).toEqual(described(real));
    });
  },
);
