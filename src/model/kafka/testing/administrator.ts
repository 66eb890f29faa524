/** Test helpers for a booted cluster and for partition reassignments. */
import { decodeTopic } from "../zookeeper/znodes.ts";
import { TestCluster } from "./test-cluster.ts";

export function booted(options: ConstructorParameters<typeof TestCluster>[0] = {}): TestCluster {
  const cluster = new TestCluster(options);
  cluster.boot();
  return cluster;
}

export function reassign(
  cluster: TestCluster,
  replicas: readonly number[] | null,
  topic = "t",
  partitionIndex = 0,
): number {
  const partitions = [{ partitionIndex, replicas }];
  const request = { timeoutMs: 30_000, topics: [{ name: topic, partitions }] };
  const { responses } = cluster.ask(
    cluster.controller() as number,
    "AlterPartitionReassignments",
    request,
  );
  return responses[0]?.partitions[0]?.errorCode ?? -1;
}

export function assignment(cluster: TestCluster, topic = "t") {
  const node = cluster.znodes.get(`/brokers/topics/${topic}`);
  return node === undefined ? null : decodeTopic(node).partitions;
}
