/**
 * The controller listener's requests, frames and digests. Brokers forward admin requests to it with
 * their client bodies unchanged [QCT-20].
 */

import type { RequestBody, ResponseBody } from "../../protocol/apis.ts";
import { finish, hashString, mix, mixLong, type Service } from "../../sim/index.ts";
import { endOfBatch, type MetadataBatch } from "./metadata-records.ts";
import type * as quorum from "./quorum-messages.ts";
import { digestValue } from "./service.ts";

interface QuorumApis {
  readonly Vote: [quorum.VoteRequest, quorum.VoteResponse];
  readonly BeginQuorumEpoch: [quorum.BeginQuorumEpochRequest, quorum.QuorumResponse];
  readonly EndQuorumEpoch: [quorum.EndQuorumEpochRequest, quorum.QuorumResponse];
  readonly FetchMetadata: [quorum.FetchMetadataRequest, quorum.FetchMetadataResponse];
  readonly FetchSnapshot: [quorum.FetchSnapshotRequest, quorum.FetchSnapshotResponse];
  readonly ApiVersions: [quorum.ApiVersionsRequest, quorum.QuorumResponse];
}
interface BrokerApis {
  readonly BrokerRegistration: [
    quorum.BrokerRegistrationRequest,
    quorum.BrokerRegistrationResponse,
  ];
  readonly BrokerHeartbeat: [quorum.BrokerHeartbeatRequest, quorum.BrokerHeartbeatResponse];
}
/** Requests that brokers send or forward in both ZooKeeper and KRaft mode. */
type SharedApi =
  | "AlterPartition"
  | "AllocateProducerIds"
  | "CreateTopics"
  | "CreatePartitions"
  | "DeleteTopics"
  | "ElectLeaders"
  | "AlterPartitionReassignments"
  | "ListPartitionReassignments"
  | "IncrementalAlterConfigs"
  | "UnregisterBroker";
/** Admin requests that the quorum leader handles. */
export type VoterApi = "DescribeQuorum" | "AddRaftVoter" | "RemoveRaftVoter";
type SharedApis = { readonly [A in SharedApi | VoterApi]: [RequestBody[A], ResponseBody[A]] };

type Apis = QuorumApis & BrokerApis & SharedApis;
export type QuorumApi = keyof QuorumApis;
export type ControllerApi = keyof Apis;
/** From brokers to the active controller, or its node. */
export type ForwardedApi = Exclude<ControllerApi, QuorumApi>;
/** For the active controller. */
export type DecidedApi = Exclude<ForwardedApi, VoterApi>;
export type ControllerRequestBody = { readonly [A in ControllerApi]: Apis[A][0] };
export type ControllerResponseBody = { readonly [A in ControllerApi]: Apis[A][1] };

export type ControllerRequest<A extends ControllerApi = ControllerApi> = {
  readonly [B in A]: {
    readonly response: false;
    readonly api: B;
    readonly correlationId: number;
    readonly body: ControllerRequestBody[B];
  };
}[A];
export interface ControllerResponse {
  readonly response: true;
  readonly api: ControllerApi;
  readonly correlationId: number;
  /** Null stands for NOT_CONTROLLER, which Kafka puts inside each body. */
  readonly body: ControllerResponseBody[ControllerApi] | null;
}
export type ControllerFrame = ControllerRequest | ControllerResponse;

const BYTES_PER_RECORD = 100;

function digestBatches(hash: number, batches: readonly MetadataBatch[]): number {
  const last = batches[batches.length - 1];
  return last === undefined ? hash : mixLong(mix(hash, last.prefixHash), endOfBatch(last));
}

export const CONTROLLER_SERVICE: Service<ControllerFrame> = {
  name: "controller",
  typeOf: ({ api, response }) => `${api}.${response ? "response" : "request"}`,
  sizeOf(frame) {
    if (frame.api === "FetchSnapshot" && frame.response) {
      const { snapshot } = frame.body as quorum.FetchSnapshotResponse;
      return BYTES_PER_RECORD * (1 + (snapshot?.records.length ?? 0));
    }
    if (frame.api !== "FetchMetadata" || !frame.response) return BYTES_PER_RECORD;
    const { records } = frame.body as quorum.FetchMetadataResponse;
    let bytes = BYTES_PER_RECORD;
    for (const batch of records) bytes += BYTES_PER_RECORD * batch.records.length;
    return bytes;
  },
  digest(frame) {
    const hash = mix(mix(frame.response ? 1 : 2, frame.correlationId), hashString(frame.api));
    if (frame.api !== "FetchMetadata" || !frame.response) {
      return finish(digestValue(hash, frame.body));
    }
    const { records, divergingEpoch, ...result } = frame.body as quorum.FetchMetadataResponse;
    return finish(digestBatches(digestValue(digestValue(hash, result), divergingEpoch), records));
  },
};
