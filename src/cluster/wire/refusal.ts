/** Builds error responses that fail everything in a request, as a Kafka mock would. */
import type { RequestOf, ResponseOf } from "../../protocol/api.ts";
import { CLIENT_APIS, type ClientApi } from "../../protocol/apis.ts";
import type { Partly } from "../../protocol/schema.ts";
import type { Exchange } from "./bridge.ts";

type Refuse<W extends ClientApi> = (
  request: RequestOf<(typeof CLIENT_APIS)[W]>,
  errorCode: number,
) => Partly<ResponseOf<(typeof CLIENT_APIS)[W]>>;

const whole = (_request: unknown, errorCode: number) => ({ errorCode });

/** Where each response carries its error codes. */
const REJECTIONS: { readonly [W in ClientApi]?: Refuse<W> } = {
  Produce: ({ topicData }, errorCode) => ({
    responses: topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) => ({ index, errorCode, baseOffset: -1 })),
    })),
  }),
  Fetch: ({ topics, sessionId }, errorCode) => ({
    // An incremental fetch may list no partitions.
    errorCode: topics.length === 0 ? errorCode : 0,
    sessionId,
    responses: topics.map(({ topic, topicId, partitions }) => ({
      topic,
      topicId,
      partitions: partitions.map(({ partition }) => ({
        partitionIndex: partition,
        errorCode,
        highWatermark: -1,
      })),
    })),
  }),
  ListOffsets: ({ topics }, errorCode) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  }),
  OffsetCommit: ({ topics }, errorCode) => ({
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  }),
  OffsetFetch: ({ groups }, errorCode) => ({
    errorCode,
    groups: groups.map(({ groupId }) => ({ groupId, errorCode })),
  }),
  FindCoordinator: ({ coordinatorKeys }, errorCode) => ({
    errorCode,
    nodeId: -1,
    port: -1,
    coordinators: coordinatorKeys.map((key) => ({ key, errorCode, nodeId: -1, port: -1 })),
  }),
  CreateTopics: ({ topics }, errorCode) => ({
    topics: topics.map(({ name }) => ({ name, errorCode })),
  }),
  DeleteTopics: ({ topics, topicNames }, errorCode) => ({
    responses: [
      ...topicNames.map((name) => ({ name, errorCode })),
      ...topics.map(({ name, topicId }) => ({ name, topicId, errorCode })),
    ],
  }),
  JoinGroup: whole,
  SyncGroup: whole,
  Heartbeat: whole,
  ConsumerGroupHeartbeat: whole,
  LeaveGroup: whole,
  InitProducerId: whole,
  ListGroups: whole,
  DescribeCluster: whole,
};

/** Keys of the APIs that can be failed, by user-facing name such as `produce` or `joinGroup`. */
export const REFUSABLE: ReadonlyMap<string, number> = new Map(
  (Object.keys(REJECTIONS) as ClientApi[]).map((api) => [
    api.charAt(0).toLowerCase() + api.slice(1),
    CLIENT_APIS[api].key,
  ]),
);

const BY_KEY = new Map(
  Object.entries(REJECTIONS).map(([api, refuse]) => [CLIENT_APIS[api as ClientApi].key, refuse]),
);

/** Creates an exchange that returns the error without involving a broker. */
export function refusalOf(apiKey: number, request: unknown, errorCode: number): Exchange {
  const refuse = BY_KEY.get(apiKey) as Refuse<never> | undefined;
  const acks = (request as { readonly acks?: number }).acks;
  return {
    api: "DescribeCluster",
    requests: [],
    answered: acks !== 0,
    answer: () => refuse?.(request as never, errorCode) ?? { errorCode },
  };
}
