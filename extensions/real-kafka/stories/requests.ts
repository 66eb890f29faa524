/** Translates the model's raw requests to the JSON that real-kafka/java/client sends, and its responses back. */
import { type StoredRecord, UnsupportedError } from "../../../src/cluster/driver/types.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../../src/protocol/apis.ts";
import { newBatch, type RecordBatch } from "../../../src/protocol/records.ts";
import { topicSettings } from "../../real-kafka/nodes/broker-settings.ts";

export interface JavaRequest {
  readonly api: string;
  readonly version: number;
  readonly body: object;
  readonly timeoutMs: number;
  /** The only record of a Produce request. */
  readonly record?: object;
}

/** Each version is supported by every release that stories run on and that has the API. */
const VERSIONS: { readonly [A in ApiName]?: number } = {
  AlterPartitionReassignments: 0,
  CreatePartitions: 2,
  CreateTopics: 4,
  DeleteRecords: 1,
  DeleteTopics: 4,
  DescribeQuorum: 2,
  ElectLeaders: 1,
  Fetch: 11,
  IncrementalAlterConfigs: 1,
  LeaderAndIsr: 4,
  ListOffsets: 5,
  Metadata: 7,
  OffsetForLeaderEpoch: 3,
  Produce: 8,
  RemoveRaftVoter: 0,
  StopReplica: 3,
  UnregisterBroker: 0,
};

/** Kafka rejects an empty directory id before it looks for the voter. */
const UNKNOWN_DIRECTORY = "dW5rbm93bi1kaXJlY3RvcQ";

type Translation<A extends ApiName> = (
  body: RequestBody[A],
  release: string,
) => Partial<JavaRequest>;

/** Kafka's JSON converters ignore most unknown fields, so these change only what the versions need. */
const TRANSLATIONS: { readonly [A in ApiName]?: Translation<A> } = {
  CreateTopics(body, release) {
    const topics = body.topics.map((topic) => {
      return { ...topic, configs: topicSettings(topic.configs, release, null) };
    });
    return { body: { ...body, topics }, timeoutMs: 40_000 };
  },
  DeleteTopics: ({ topics, timeoutMs }) => ({
    body: { topicNames: topics.map(({ name }) => name), timeoutMs },
    timeoutMs: 40_000,
  }),
  DescribeQuorum: () => ({
    body: { topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }] },
  }),
  ElectLeaders(body) {
    // In Kafka 2.8, the partitions were called partitionId.
    const topicPartitions =
      body.topicPartitions?.map((topic) => ({ ...topic, partitionId: topic.partitions })) ?? null;
    return { body: { ...body, topicPartitions } };
  },
  RemoveRaftVoter: ({ voterId, voterDirectoryId }) => ({
    body: { clusterId: null, voterId, voterDirectoryId: voterDirectoryId || UNKNOWN_DIRECTORY },
  }),
  Produce({ transactionalId, acks, timeoutMs, topicData: [topic] }) {
    const partition = topic?.partitionData[0];
    const { index, records } = partition as { index: number; records: RecordBatch };
    const { producerId, producerEpoch, baseSequence: sequence } = records;
    const { key, value } = records.records[0] ?? {};
    const topicData = [{ name: topic?.name, partitionData: [{ index, records: null }] }];
    const record = { key, value, producerId, producerEpoch, sequence };
    return { body: { transactionalId, acks, timeoutMs, topicData }, record };
  },
  // Version 11 has no `replicaState`, topic id or last fetched epoch.
  Fetch({ replicaState: { replicaId }, topics, ...rest }) {
    const named = topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ lastFetchedEpoch: _, ...partition }) => partition),
    }));
    return { body: { replicaId, ...rest, topics: named, rackId: "" } };
  },
  LeaderAndIsr(body) {
    const topicStates = body.topicStates.map(({ topicName, partitionStates }) => ({
      topicName,
      // Before Kafka 3.0, the partition epoch was called zkVersion.
      partitionStates: partitionStates.map((one) => ({ ...one, zkVersion: one.partitionEpoch })),
    }));
    const liveLeaders = body.liveLeaders.map(({ brokerId }) => {
      return { brokerId, hostName: `b${brokerId}`, port: 0 };
    });
    return { body: { ...body, topicStates, liveLeaders } };
  },
};

/** Turns a static quorum into a dynamic one, as `kafka-features.sh upgrade` does since Kafka 4.1. */
export const UPGRADE_KRAFT_VERSION: JavaRequest = {
  api: "UpdateFeatures",
  version: 2,
  body: {
    timeoutMs: 10_000,
    featureUpdates: [{ feature: "kraft.version", maxVersionLevel: 1, upgradeType: 1 }],
    validateOnly: false,
  },
  timeoutMs: 15_000,
};

export function toJava<A extends ApiName>(
  api: A,
  body: RequestBody[A],
  release: string,
  timeoutMs = 15_000,
): JavaRequest {
  const version = VERSIONS[api];
  if (version === undefined) throw new UnsupportedError(`${api} is not supported on real Kafka`);
  const translate = TRANSLATIONS[api] as Translation<A> | undefined;
  return { api, version, body, timeoutMs, ...translate?.(body, release) };
}

/** Returns null if the connection was lost. */
export function fromJava<A extends ApiName>(api: A, value: unknown): ResponseBody[A] | null {
  if (value === null || value === undefined) return null;
  if (api === "LeaderAndIsr") return { ...value, topics: [value] } as never;
  if (api === "DescribeQuorum") {
    return ((value as { topics: { partitions: unknown[] }[] }).topics[0]?.partitions[0] ??
      value) as never;
  }
  if (api !== "Fetch") return value as ResponseBody[A];
  const { records = [] } = value as { records?: StoredRecord[] };
  const batches = records.map(({ offset, epoch, key, value }) => {
    const batch = newBatch({ records: [{ timestamp: 0, key, value, headers: [] }] });
    return { ...batch, baseOffset: offset, partitionLeaderEpoch: epoch };
  });
  return { responses: [{ partitions: [{ ...value, records: batches }] }] } as never;
}
