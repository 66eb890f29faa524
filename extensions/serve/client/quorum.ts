/** Describes the KRaft controller quorum and the cluster's features. */
import type { KafkaClient } from "./client.ts";
import type { WireResponse } from "./connection.ts";
import { check } from "./errors.ts";

type Described = WireResponse<"DescribeQuorum">;
type Partition = Described["topics"][number]["partitions"][number];
export type QuorumReplica = Partition["currentVoters"][number];

export interface QuorumDescription
  extends Pick<
    Partition,
    "leaderId" | "leaderEpoch" | "highWatermark" | "currentVoters" | "observers"
  > {
  /** Each controller's listeners. */
  readonly nodes: Described["nodes"];
}

const METADATA = { topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] };

/** Throws KafkaError. ZooKeeper clusters do not support this request. */
export function describeQuorum(client: KafkaClient): Promise<QuorumDescription> {
  return client.retrying(async () => {
    const response = await client.any("DescribeQuorum", { topics: [METADATA] });
    check(response.errorCode, response.errorMessage);
    const partition = response.topics[0]?.partitions[0] as Partition;
    check(partition.errorCode, partition.errorMessage);
    return { ...partition, nodes: response.nodes };
  });
}
