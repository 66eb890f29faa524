/** Handles group requests: finds the coordinator [GRP-1, GRP-2] or forwards to the local one. */

import type { GroupApi } from "../../../protocol/apis.ts";
import { LEADER_DURING_DELETE } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { UpdateMetadataRequest } from "../../../protocol/messages/control.ts";
import type {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from "../../../protocol/messages/groups.ts";
import type { ProcessContext } from "../../../sim/index.ts";
import type { RequestFrame } from "../../protocol/frame.ts";
import { OFFSETS_TOPIC } from "../../protocol/internal-topics.ts";
import type { BrokerConfig } from "../config.ts";
import type { GroupCoordinator } from "../coordinator/group-coordinator.ts";
import type { ConsumerHeartbeatArrived } from "../coordinator/steps.ts";
import type { ClientConnection } from "./client-connection.ts";
import type { TopicCreation } from "./control-plane.ts";
import { CoordinatorLookup } from "./coordinator-lookup.ts";
import type { MetadataCache } from "./metadata-cache.ts";

export interface GroupApiParts {
  readonly context: ProcessContext;
  readonly config: BrokerConfig;
  readonly metadata: MetadataCache;
  readonly topicCreator: TopicCreation;
  readonly coordinator: GroupCoordinator;
}

export class GroupApis {
  readonly #parts: GroupApiParts;
  readonly #lookup: CoordinatorLookup;

  constructor(parts: GroupApiParts) {
    this.#parts = parts;
    const { config } = parts;
    this.#lookup = new CoordinatorLookup(parts, {
      name: OFFSETS_TOPIC,
      numPartitions: config["offsets.topic.num.partitions"],
      replicationFactor: config["offsets.topic.replication.factor"],
      configs: [
        { name: "cleanup.policy", value: "compact" },
        { name: "segment.bytes", value: String(config["offsets.topic.segment.bytes"]) },
      ],
    });
  }

  handle(frame: RequestFrame<GroupApi>, connection: ClientConnection): void {
    if (frame.api === "FindCoordinator") {
      connection.reply(this.#findCoordinator(frame.body));
      return;
    }
    const { clientId, correlationId } = frame;
    if (frame.api === "ConsumerGroupHeartbeat") {
      const sender = { memberId: frame.body.memberId, clientId, correlationId };
      this.#parts.context.observeStep<ConsumerHeartbeatArrived>({
        kind: "ConsumerHeartbeatArrived",
        ...sender,
      });
    }
    const { clientHost } = connection;
    this.#parts.coordinator.handle(frame, { clientId, clientHost }, (response) =>
      connection.reply(response),
    );
  }

  #findCoordinator({ key }: FindCoordinatorRequest): FindCoordinatorResponse {
    if (key === "") return { errorCode: ErrorCode.INVALID_GROUP_ID, nodeId: -1 };
    return this.#lookup.find(this.#parts.coordinator.topic.partitionOf(key));
  }

  /** Tells consumer groups about changed topics, and removes the offsets of deleted ones [GRP-54]. */
  metadataUpdated({ topicStates }: UpdateMetadataRequest): void {
    this.#parts.coordinator.topicsChanged(topicStates.map(({ topicName }) => topicName));
    const deleted = topicStates.flatMap(({ topicName, partitionStates }) =>
      partitionStates
        .filter(({ leader }) => leader === LEADER_DURING_DELETE)
        .map(({ partitionIndex }) => ({ topic: topicName, partition: partitionIndex })),
    );
    if (deleted.length > 0) this.#parts.coordinator.partitionsDeleted(deleted);
  }
}
