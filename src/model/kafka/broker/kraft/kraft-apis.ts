/**
 * Handles admin requests in KRaft. A broker forwards changes to the controller [QCT-20] and serves
 * descriptions from its own metadata.
 */
import type { RequestBody, ResponseBody } from "../../../../protocol/apis.ts";
import { BROKER_RESOURCE } from "../../../../protocol/constants.ts";
import { ErrorCode } from "../../../../protocol/errors.ts";
import type { RequestFrame } from "../../../protocol/frame.ts";
import type { BrokerSettings } from "../../broker-settings.ts";
import type { MetadataImage } from "../../metadata/image.ts";
import type { ClientConnection } from "../client-connection.ts";
import { ClusterDescriptions } from "../cluster-descriptions.ts";
import type { ControlPlaneApi, ControlPlaneParts } from "../control-plane.ts";
import type { MetadataCache } from "../metadata-cache.ts";
import { type ControllerForwarder, FORWARDING_LIMIT_MS } from "./controller-forwarder.ts";

export class KRaftApis {
  readonly #forwarder: ControllerForwarder;
  readonly #descriptions: ClusterDescriptions;
  readonly #metadata: MetadataCache;
  readonly #image: () => MetadataImage;
  readonly #settings: BrokerSettings;

  constructor(
    { settings, metadata }: ControlPlaneParts,
    clusterId: string,
    forwarder: ControllerForwarder,
    image: () => MetadataImage,
  ) {
    this.#forwarder = forwarder;
    this.#image = image;
    this.#metadata = metadata;
    this.#settings = settings;
    const parts = { settings, metadata, clusterId: () => clusterId };
    this.#descriptions = new ClusterDescriptions(parts);
  }

  handle(frame: RequestFrame<ControlPlaneApi>, connection: ClientConnection): void {
    switch (frame.api) {
      case "CreateTopics":
      case "CreatePartitions":
      case "DeleteTopics":
      case "ElectLeaders":
      case "AlterPartitionReassignments":
      case "ListPartitionReassignments":
      case "DescribeQuorum":
      case "AddRaftVoter":
      case "RemoveRaftVoter":
      case "UnregisterBroker":
        this.#forwarder.send(frame.api, frame.body, FORWARDING_LIMIT_MS, (response) => {
          if (response === null) connection.disconnect();
          else connection.reply(response);
        });
        return;
      case "IncrementalAlterConfigs":
        this.#alterConfigs(frame.body, connection);
        return;
      case "DescribeConfigs": {
        const image = this.#image();
        const results = frame.body.resources.map((resource) =>
          this.#descriptions.describe(
            resource,
            image.topicNamed(resource.resourceName) === undefined
              ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
              : (image.configs.get(resource.resourceName) ?? {}),
          ),
        );
        connection.reply({ results });
        return;
      }
      case "DescribeTopicPartitions":
        connection.reply(this.#describePartitions(frame.body.topics.map(({ name }) => name)));
        return;
      case "DescribeCluster": {
        const all = frame.body.includeFencedBrokers ? [...this.#image().brokers.values()] : [];
        connection.reply(this.#descriptions.describeCluster(all.filter(({ fenced }) => fenced)));
        return;
      }
      default:
        // Only ZooKeeper-based controllers send these.
        connection.disconnect();
    }
  }

  /** A broker validates its own broker config before forwarding to the controller. */
  #alterConfigs(
    { resources, validateOnly }: RequestBody["IncrementalAlterConfigs"],
    connection: ClientConnection,
  ): void {
    const rejected = resources.flatMap(({ resourceType, resourceName }) => {
      const isBroker = resourceType === BROKER_RESOURCE;
      const errorMessage = isBroker ? this.#settings.wrongResourceError(resourceName) : null;
      const errorCode = ErrorCode.INVALID_REQUEST;
      return errorMessage === null ? [] : [{ errorCode, errorMessage, resourceType, resourceName }];
    });
    const isRejected = ({
      resourceType,
      resourceName,
    }: {
      resourceType: number;
      resourceName: string;
    }) =>
      rejected.some(
        (one) => one.resourceType === resourceType && one.resourceName === resourceName,
      );
    const left = resources.filter((resource) => !isRejected(resource));
    if (left.length === 0 && rejected.length > 0) {
      connection.reply({ responses: rejected });
      return;
    }
    const body = { resources: left, validateOnly };
    this.#forwarder.send("IncrementalAlterConfigs", body, FORWARDING_LIMIT_MS, (response) => {
      if (response === null) connection.disconnect();
      else connection.reply({ responses: [...response.responses, ...rejected] });
    });
  }

  #describePartitions(names: readonly string[]): ResponseBody["DescribeTopicPartitions"] {
    const image = this.#image();
    const unknown = () => ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const { topics } = this.#metadata.describe(names.length === 0 ? null : names, unknown);
    return {
      topics: topics.map(({ partitions, ...topic }) => ({
        ...topic,
        partitions: partitions.map((partition) => {
          const known = image.topicNamed(topic.name)?.partitions[partition.partitionIndex];
          const { eligibleLeaderReplicas = [], lastKnownElr = [] } = known ?? {};
          return { ...partition, eligibleLeaderReplicas, lastKnownElr };
        }),
      })),
    };
  }
}
