/** Handles DescribeLogDirs and AlterReplicaLogDirs. */
import { ErrorCode } from "../../../protocol/errors.ts";
import type {
  AlterReplicaLogDirsRequest,
  AlterReplicaLogDirsResponse,
  DescribeLogDirsRequest,
  DescribeLogDirsResponse,
} from "../../../protocol/messages/data.ts";
import type { Log } from "../log/log.ts";
import type { LogManager } from "../log/log-manager.ts";

type Topic = DescribeLogDirsResponse["results"][number]["topics"][number];

/** A failed directory is listed with only its error. */
export function describeLogDirs(
  { directories }: Pick<LogManager, "directories">,
  { topics: wanted }: DescribeLogDirsRequest,
): DescribeLogDirsResponse {
  const isWanted = ({ topic, partition }: Log) =>
    wanted?.some((one) => one.topic === topic && one.partitions.includes(partition)) ?? true;
  return {
    errorCode: ErrorCode.NONE,
    results: directories.map(({ root, offline, logs }) => ({
      errorCode: offline ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NONE,
      logDir: pathOf(root),
      topics: offline ? [] : byTopic(logs.filter(isWanted)),
    })),
  };
}

/**
 * Moving replicas is not modeled. The request succeeds only if the replica is already in that
 * directory.
 */
export function alterReplicaLogDirs(
  logs: Pick<LogManager, "directories" | "get">,
  metadata: { contains(topic: string, partition: number): boolean },
  { dirs }: AlterReplicaLogDirsRequest,
): AlterReplicaLogDirsResponse {
  const errorOf = (path: string, topic: string, partition: number): number => {
    const directory = logs.directories.find(({ root }) => pathOf(root) === pathOf(path));
    if (directory === undefined) return ErrorCode.LOG_DIR_NOT_FOUND;
    if (directory.offline) return ErrorCode.KAFKA_STORAGE_ERROR;
    const log = logs.get(topic, partition);
    if (log === undefined) {
      const exists = metadata.contains(topic, partition);
      return exists ? ErrorCode.REPLICA_NOT_AVAILABLE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
    return directory.logs.includes(log) ? ErrorCode.NONE : ErrorCode.UNSUPPORTED_VERSION;
  };
  const results = dirs.flatMap(({ path, topics }) =>
    topics.map(({ name, partitions }) => ({
      topicName: name,
      partitions: partitions.map((partitionIndex) => {
        return { partitionIndex, errorCode: errorOf(path, name, partitionIndex) };
      }),
    })),
  );
  return { results };
}

function pathOf(root: string): string {
  return `/${root.replace(/^\/|\/$/g, "")}`;
}

function byTopic(logs: readonly Log[]): Topic[] {
  const topics = new Map<string, Topic["partitions"][number][]>();
  for (const { topic, partition, segments } of logs) {
    const partitions = topics.get(topic) ?? [];
    topics.set(topic, partitions);
    partitions.push({
      partitionIndex: partition,
      partitionSize: segments.reduce((sum, { bytes }) => sum + bytes, 0),
      offsetLag: 0,
      isFutureKey: false,
    });
  }
  return [...topics].map(([name, partitions]) => ({ name, partitions }));
}
