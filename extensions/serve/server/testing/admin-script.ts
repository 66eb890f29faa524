/**
 * A fixed series of admin and metadata requests, in the newest versions. Its transcript omits what
 * differs between any two clusters, such as addresses, random IDs and the wording of errors.
 */
import { vi } from "vitest";
import type { RequestOf, ResponseOf } from "../../../../src/protocol/api.ts";
import { WIRE_APIS, type WireApiName } from "../../../../src/protocol/apis.ts";
import { CONFIG_SET, TOPIC_RESOURCE } from "../../../../src/protocol/constants.ts";
import { ErrorCode } from "../../../../src/protocol/errors.ts";
import { writeBatches } from "../../../../src/protocol/record-batch.ts";
import { newBatch } from "../../../../src/protocol/records.ts";
import { NO_UUID, type Partly } from "../../../../src/protocol/schema.ts";
import { ask } from "./version-client.ts";

type Request<W extends WireApiName> = Partly<RequestOf<(typeof WIRE_APIS)[W]>>;
type Response<W extends WireApiName> = ResponseOf<(typeof WIRE_APIS)[W]>;

const VARIES = /^(host|port|clusterId|clientHost|errorMessage|finalizedFeaturesEpoch)$/;
const UNKNOWN_ID = "kafkaAtrialAunknownAAA";
const WAIT = { timeout: 100_000, interval: 200 };

/** The responses by step. */
export type Transcript = { [step: string]: unknown };

class Script {
  readonly transcript: Transcript = {};
  readonly #server: string;
  readonly #ids = [NO_UUID, UNKNOWN_ID];

  constructor(server: string) {
    this.#server = server;
  }

  send<W extends WireApiName>(api: W, body: Request<W>): Promise<Response<W>> {
    return ask(this.#server, api, WIRE_APIS[api].versions[1], body);
  }

  /** Records the response. With `isReady`, it first repeats the request until that holds. */
  async step<W extends WireApiName>(
    name: string,
    api: W,
    body: Request<W>,
    isReady: (response: Response<W>) => boolean = () => true,
  ): Promise<Response<W>> {
    const response = await vi.waitFor(async () => {
      const attempt = await this.send(api, body);
      if (!isReady(attempt)) throw new Error(`${name}: ${JSON.stringify(attempt)}`);
      return attempt;
    }, WAIT);
    const plain = JSON.stringify(response, (key, value) => {
      if (VARIES.test(key)) return undefined;
      if (key !== "topicId") return value;
      if (!this.#ids.includes(value)) this.#ids.push(value);
      return this.#ids.indexOf(value);
    });
    this.transcript[name] = JSON.parse(plain);
    return response;
  }

  /** Returns the new topic's ID. */
  async create(
    step: string,
    name: string,
    settings: { [key: string]: string } = {},
  ): Promise<string> {
    const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }));
    const topics = [{ name, numPartitions: 2, replicationFactor: -1, configs }];
    return (await this.step(step, "CreateTopics", { topics })).topics[0]?.topicId ?? NO_UUID;
  }

  /** Waits until the broker has the topic. */
  byId(step: string, topicId: string) {
    const request = { topics: [{ topicId, name: null }], includeTopicAuthorizedOperations: true };
    return this.step(step, "Metadata", request, ({ topics }) => topics[0]?.partitions.length === 2);
  }
}

async function topics(script: Script): Promise<string> {
  const old = await script.create("create", "a.b", { "retention.ms": "1000000" });
  await script.byId("metadata by the new ID", old);
  await script.create("create twice", "a.b");
  await script.create("create with a colliding name", "a_b");
  await script.create("create with small segments", "small", { "segment.bytes": "200" });
  await script.create("create with a format version", "old", { "message.format.version": "3.0" });
  const difference = { "message.timestamp.difference.max.ms": "1000" };
  await script.create("create with a timestamp difference", "old", difference);
  const configs = [{ name: "segment.bytes", configOperation: CONFIG_SET, value: "200" }];
  const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: "a.b", configs }];
  await script.step("alter to small segments", "IncrementalAlterConfigs", { resources });
  const remove = (topicId: string) => ({ topics: [{ name: null, topicId }], timeoutMs: 30_000 });
  await script.step("delete by ID", "DeleteTopics", remove(old));
  const current = await script.create("create again", "a.b");
  await script.byId("metadata of the successor", current);
  for (const [what, topicId] of Object.entries({ old, unknown: UNKNOWN_ID })) {
    await script.step(`delete by the ${what} ID`, "DeleteTopics", remove(topicId));
    await script.step(`metadata by the ${what} ID`, "Metadata", {
      topics: [{ topicId, name: null }],
    });
  }
  const byName = { topics: [{ name: "a.b" }, { name: "missing" }], allowAutoTopicCreation: false };
  await script.step("metadata by name", "Metadata", byName);
  const batch = newBatch({ records: [{ timestamp: 1, key: null, value: "a", headers: [] }] });
  const partitionData = [{ index: 0, records: writeBatches([batch]) }];
  for (const [what, topicId] of Object.entries({ current, old })) {
    const request = { acks: -1, timeoutMs: 30_000, topicData: [{ topicId, partitionData }] };
    await script.step(
      `produce by the ${what} ID`,
      "Produce",
      request,
      ({ responses }) =>
        responses[0]?.partitionResponses[0]?.errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER,
    );
  }
  for (const timestamp of [-1, -2, -5, -6]) {
    const wanted = [{ name: "a.b", partitions: [{ partitionIndex: 0, timestamp }] }];
    await script.step(`list offset ${timestamp}`, "ListOffsets", { replicaId: -1, topics: wanted });
  }
  const move = [{ name: "a.b", partitions: [{ partitionIndex: 0, replicas: [1, 2] }] }];
  const fixed = { topics: move, allowReplicationFactorChange: false };
  await script.step("change a fixed replication factor", "AlterPartitionReassignments", fixed);
  return current;
}

async function groups(script: Script, topicId: string): Promise<void> {
  const [groupId, memberId] = ["billing", "member"];
  const isOk = (response: { readonly errorCode: number } | undefined) => response?.errorCode === 0;
  const find = { coordinatorKeys: [groupId] };
  await script.step("find the coordinator", "FindCoordinator", find, (r) =>
    isOk(r.coordinators[0]),
  );
  await script.step(
    "describe a missing group",
    "DescribeGroups",
    { groups: [groupId] },
    (r) => r.groups[0]?.groupState === "Dead",
  );
  const described = { groupIds: [groupId], includeAuthorizedOperations: true };
  await script.step("describe a missing consumer group", "ConsumerGroupDescribe", described);
  const join = { groupId, memberId, rebalanceTimeoutMs: 9_000, subscribedTopicNames: ["a.b"] };
  await script.step("join incorrectly", "ConsumerGroupHeartbeat", join);
  const joined = await script.step("join", "ConsumerGroupHeartbeat", {
    ...join,
    topicPartitions: [],
  });
  await script.step("describe the consumer group", "ConsumerGroupDescribe", described);
  await script.step("describe it as a classic group", "DescribeGroups", { groups: [groupId] });
  await script.step("list consumer groups", "ListGroups", { typesFilter: ["Consumer"] });
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: "" }];
  const cases = [
    ["current", topicId, 0],
    ["stale", topicId, -1],
    ["unknown", UNKNOWN_ID, 0],
  ] as const;
  for (const [what, id, off] of cases) {
    const epoch = joined.memberEpoch + off;
    const commit = { groupId, memberId, generationIdOrMemberEpoch: epoch };
    await script.step(`${what} commit`, "OffsetCommit", {
      ...commit,
      topics: [{ topicId: id, partitions }],
    });
    const wanted = [{ topicId: id, partitionIndexes: [0] }];
    const fetch = { groups: [{ groupId, memberId, memberEpoch: epoch, topics: wanted }] };
    await script.step(`${what} offset fetch`, "OffsetFetch", fetch);
  }
  await script.step("fetch all offsets", "OffsetFetch", { groups: [{ groupId, topics: null }] });
  await script.step("delete a group in use", "DeleteGroups", { groupsNames: [groupId] });
  await script.step("leave", "ConsumerGroupHeartbeat", { groupId, memberId, memberEpoch: -1 });
  await script.step("delete the group", "DeleteGroups", { groupsNames: [groupId] });
}

/** Runs the script against a new cluster whose only broker has the ID 1. */
export async function runAdminScript(server: string): Promise<Transcript> {
  const script = new Script(server);
  const cluster = { includeClusterAuthorizedOperations: true, includeFencedBrokers: true };
  await script.step("describe the cluster", "DescribeCluster", cluster, ({ brokers }) =>
    brokers.some(({ isFenced }) => !isFenced),
  );
  await script.step("ask a broker for controllers", "DescribeCluster", { endpointType: 2 });
  await script.step("SASL without a SASL listener", "SaslHandshake", { mechanism: "PLAIN" });
  const client = { clientSoftwareName: "kafka-trial", clientSoftwareVersion: "0" };
  await script.step("versions", "ApiVersions", client);
  await script.step("list transactions by pattern", "ListTransactions", {
    transactionalIdPattern: "a.*",
  });
  await groups(script, await topics(script));
  return script.transcript;
}
