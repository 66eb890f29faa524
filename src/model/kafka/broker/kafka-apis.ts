/** Dispatches each incoming request to the replicas, the coordinators or the control plane. */

import { TRANSACTION_COORDINATOR } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { MetadataRequest, MetadataResponse } from "../../../protocol/messages/cluster.ts";
import type { Flow, ProcessContext } from "../../../sim/index.ts";
import type { RequestFrame } from "../../protocol/frame.ts";
import type { BrokerConfig } from "../config.ts";
import type { DataPlane } from "../contracts.ts";
import { type AutomaticCreation, defaultTopic } from "./automatic-creation.ts";
import type { ClientConnection } from "./client-connection.ts";
import type { ControlPlane } from "./control-plane.ts";
import type { GroupApis } from "./group-apis.ts";
import type { MetadataCache } from "./metadata-cache.ts";
import type { ProducerIds } from "./producer-ids.ts";
import type { TransactionApis } from "./transaction-apis.ts";

export interface ApiParts {
  readonly context: ProcessContext;
  readonly config: BrokerConfig;
  readonly dataPlane: DataPlane;
  readonly metadata: MetadataCache;
  readonly control: ControlPlane;
  readonly producerIds: ProducerIds;
  readonly automaticCreation: AutomaticCreation;
  readonly groups: GroupApis;
  readonly transactions: TransactionApis;
}

export class KafkaApis {
  readonly #parts: ApiParts;
  readonly #unknownTopic = (): number => ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;

  constructor(parts: ApiParts) {
    this.#parts = parts;
  }

  /** Processes one request and sends exactly one reply on `connection`. */
  handle(frame: RequestFrame, connection: ClientConnection): void {
    const { dataPlane } = this.#parts;
    switch (frame.api) {
      case "Fetch":
        dataPlane.fetch(frame.body, connection.respondFetch);
        return;
      case "Produce":
        dataPlane.produce(frame.body, connection.respondProduce, connection.disconnect);
        return;
      case "ListOffsets":
        connection.reply(dataPlane.listOffsets(frame.body));
        return;
      case "AlterReplicaLogDirs":
        connection.reply(dataPlane.alterReplicaLogDirs(frame.body));
        return;
      case "DescribeLogDirs":
        connection.reply(dataPlane.describeLogDirs(frame.body));
        return;
      case "DeleteRecords":
        dataPlane.deleteRecords(frame.body, (response) => connection.reply(response));
        return;
      case "OffsetForLeaderEpoch":
        connection.reply(dataPlane.offsetForLeaderEpoch(frame.body));
        return;
      case "Metadata":
        this.#metadata(frame.body, connection);
        return;
      case "InitProducerId":
        if (frame.body.transactionalId === null) this.#initProducerId(connection);
        else this.#parts.transactions.initProducerId(frame.body, connection);
        return;
      case "AddPartitionsToTxn":
      case "AddOffsetsToTxn":
      case "EndTxn":
      case "WriteTxnMarkers":
      case "TxnOffsetCommit":
      case "DescribeProducers":
      case "DescribeTransactions":
      case "ListTransactions":
        this.#parts.transactions.handle(frame, connection);
        return;
      case "FindCoordinator":
        if (frame.body.keyType === TRANSACTION_COORDINATOR) {
          connection.reply(this.#parts.transactions.findCoordinator(frame.body));
        } else this.#parts.groups.handle(frame, connection);
        return;
      case "OffsetCommit":
      case "OffsetFetch":
      case "JoinGroup":
      case "Heartbeat":
      case "LeaveGroup":
      case "SyncGroup":
      case "ConsumerGroupHeartbeat":
      case "ConsumerGroupDescribe":
      case "DescribeGroups":
      case "ListGroups":
      case "DeleteGroups":
      case "OffsetDelete":
        this.#parts.groups.handle(frame, connection);
        return;
      default:
        this.#parts.control.handle(frame, connection);
    }
  }

  #metadata(request: MetadataRequest, connection: ClientConnection): void {
    const { context, metadata, config } = this.#parts;
    const names = request.topics === null ? null : request.topics.map(({ name }) => name);
    const described = metadata.describe(names, this.#unknownTopic);
    const creates = request.allowAutoTopicCreation && config["auto.create.topics.enable"];
    const missing = creates && names ? names.filter((name) => !metadata.containsTopic(name)) : [];
    if (missing.length === 0) connection.reply(described);
    else context.spawn("automatic creation", this.#create(missing, described, connection));
  }

  *#create(
    missing: readonly string[],
    described: MetadataResponse,
    connection: ClientConnection,
  ): Flow<void> {
    const reported = yield* this.#parts.automaticCreation.create(missing.map(defaultTopic));
    const topics = described.topics.map((topic) => {
      const errorCode = reported.get(topic.name);
      return errorCode === undefined ? topic : { ...topic, errorCode };
    });
    connection.reply({ ...described, topics });
  }

  /** Without a transactional id, any broker returns a new producer id with epoch 0 [PID-20]. */
  #initProducerId(connection: ClientConnection): void {
    const producerId = this.#parts.producerIds.next();
    connection.reply(
      producerId === null
        ? { errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, producerId: -1, producerEpoch: -1 }
        : { errorCode: ErrorCode.NONE, producerId, producerEpoch: 0 },
    );
  }
}
