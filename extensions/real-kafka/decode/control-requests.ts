/** Decodes the parts of a ZooKeeper-based controller's requests that the checks and waivers need. */
import { Reader } from "../../../src/protocol/reader.ts";
import {
  array,
  bool,
  int16,
  int32,
  int64,
  string,
  struct,
  uuid,
} from "../../../src/protocol/schema.ts";
import type { Message } from "../network/broker-traffic.ts";
import { bodyOfRequest } from "./controller-requests.ts";

export interface ControlRequest {
  readonly api: keyof typeof VERSIONS;
  readonly correlationId: number;
  readonly controllerEpoch: number;
  readonly brokerEpoch: number;
  /** The partitions of a StopReplica request. */
  readonly stopped: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly leaderEpoch: number;
    readonly deletes: boolean;
  }[];
  /** The topics of an UpdateMetadata request. An id is empty before inter-broker protocol 2.8. */
  readonly topics: readonly { readonly name: string; readonly topicId: string }[];
  /** The live brokers of an UpdateMetadata request. */
  readonly liveBrokers: readonly number[];
}

/** The version of inter-broker protocol 2.6, and the first one with `isKRaftController`. */
const VERSIONS = {
  LeaderAndIsr: { oldest: 4, withKRaftFlag: 7 },
  StopReplica: { oldest: 3, withKRaftFlag: 4 },
  UpdateMetadata: { oldest: 6, withKRaftFlag: 8 },
} as const;
const WITH_TOPIC_IDS = 7;
/** The offset of the version in a request with its length prefix. */
const VERSION_AT = 6;

const ids = array(int32);

const stoppedTopics = array(
  struct({
    topic: string,
    partitions: array(struct({ partition: int32, leaderEpoch: int32, deletes: bool })),
  }),
);

const updatedTopics = array(
  struct({
    name: string,
    topicId: uuid.since(WITH_TOPIC_IDS),
    partitions: array(
      struct({
        partition: int32,
        controllerEpoch: int32,
        leader: int32,
        leaderEpoch: int32,
        isr: ids,
        partitionEpoch: int32,
        replicas: ids,
        offlineReplicas: ids,
      }),
    ),
  }),
);

const liveBrokers = array(
  struct({
    id: int32,
    endpoints: array(struct({ port: int32, host: string, listener: string, protocol: int16 })),
    rack: string.nullable(),
  }),
);

const stopResponse = struct({
  errorCode: int16,
  partitions: array(struct({ topic: string, partition: int32, errorCode: int16 })),
});
/** The length prefix, the correlation id and an empty list of tags. */
const RESPONSE_BODY_AT = 9;

/** The error codes in the response to a request that `controlRequestIn` can read, by partition name. */
export function stopErrorsIn(bytes: Uint8Array): Map<string, number> {
  const version = { number: VERSIONS.StopReplica.oldest, flexible: true };
  const { partitions } = stopResponse.codec.read(new Reader(bytes, RESPONSE_BODY_AT), version);
  return new Map(
    partitions.map(({ topic, partition, errorCode }) => [`${topic}-${partition}`, errorCode]),
  );
}

/** Returns null for any other message, and for the versions of older inter-broker protocols. */
export function controlRequestIn({ type, bytes }: Message): ControlRequest | null {
  const api = /^(LeaderAndIsr|StopReplica|UpdateMetadata)\.request$/.exec(type)?.[1] as
    | ControlRequest["api"]
    | undefined;
  if (api === undefined) return null;
  const header = new Reader(bytes, VERSION_AT);
  const version = { number: header.int16(), flexible: true };
  if (version.number < VERSIONS[api].oldest) return null;
  const body = bodyOfRequest(bytes);
  // Skip the controller's id.
  body.skip(version.number < VERSIONS[api].withKRaftFlag ? 4 : 5);
  const controllerEpoch = body.int32();
  const brokerEpoch = int64.codec.read(body, version);
  const stopped = api === "StopReplica" ? stoppedTopics.codec.read(body, version) : [];
  const updated = api === "UpdateMetadata" ? updatedTopics.codec.read(body, version) : [];
  const live = api === "UpdateMetadata" ? liveBrokers.codec.read(body, version) : [];
  return {
    api,
    correlationId: header.int32(),
    controllerEpoch,
    brokerEpoch,
    stopped: stopped.flatMap(({ topic, partitions }) =>
      partitions.map((one) => ({ topic, ...one })),
    ),
    topics: updated.map(({ name, topicId }) => {
      return { name, topicId: version.number < WITH_TOPIC_IDS ? "" : topicId };
    }),
    liveBrokers: live.map(({ id }) => id),
  };
}
