/** Implementations of Kafka's command-line tools, named without the `kafka-` prefix. */
import { configs } from "./configs.ts";
import { consoleConsumer } from "./console-consumer.ts";
import { consoleProducer } from "./console-producer.ts";
import { consumerGroups } from "./consumer-groups.ts";
import { getOffsets } from "./get-offsets.ts";
import { leaderElection } from "./leader-election.ts";
import { metadataQuorum } from "./metadata-quorum.ts";
import { reassignPartitions } from "./reassign-partitions.ts";
import type { Tool } from "./tool.ts";
import { topics } from "./topics.ts";
import { verifiableConsumer } from "./verifiable-consumer.ts";
import { verifiableProducer } from "./verifiable-producer.ts";

export const TOOLS: readonly Tool[] = [
  topics,
  consoleProducer,
  consoleConsumer,
  consumerGroups,
  configs,
  reassignPartitions,
  leaderElection,
  getOffsets,
  metadataQuorum,
  verifiableProducer,
  verifiableConsumer,
];

export type { Terminal } from "./tool.ts";
