/** `kafka-verifiable-consumer`: consumes in a group and prints JSON events for records and commits. */
import { GroupConsumer } from "../client/consumer.ts";
import { nameOf, type TopicPartition } from "../client/partitions.ts";
import type { ReadRecord } from "../client/reader.ts";
import { fromBytes } from "../client/text.ts";
import {
  type Connecting,
  clientOf,
  connecting,
  integer,
  readProperties,
  ToolError,
  tool,
} from "./tool.ts";
import { events } from "./verifiable-producer.ts";

interface Options extends Connecting {
  readonly topic?: string;
  readonly groupId?: string;
  readonly groupInstanceId?: string;
  readonly maxMessages: number;
  readonly sessionTimeout: number;
  readonly verbose?: true;
  readonly enableAutocommit?: true;
  readonly resetPolicy: string;
  readonly assignmentStrategy?: string;
  readonly "consumer.config"?: string;
}

export const verifiableConsumer = tool<Options>(
  "verifiable-consumer",
  "consume in a group and print JSON events for records and commits",
  (command) =>
    connecting(command)
      .option("--topic <name>", "the topic to consume")
      .option("--group-id <id>", "the consumer group")
      .option("--group-instance-id <id>", "instance ID for static membership")
      .option(
        "--max-messages <number>",
        "stop after this many records; -1 for no limit",
        integer,
        -1,
      )
      .option("--session-timeout <ms>", "the group session timeout", integer, 30_000)
      .option("--verbose", "also print each record")
      .option("--enable-autocommit", "commit periodically instead of after each poll")
      .option("--reset-policy <where>", "earliest, latest or none", "earliest")
      .option("--assignment-strategy <class>", "only the range assignor is supported")
      .option("--consumer.config <file>", "a file of client properties"),
  async (options, terminal) => {
    const { topic, groupId, maxMessages, resetPolicy, enableAutocommit } = options;
    if (topic === undefined) throw new ToolError("argument --topic is required");
    const { assignmentStrategy = "RangeAssignor" } = options;
    if (!/(^|\.)RangeAssignor$/.test(assignmentStrategy))
      throw new ToolError("argument --assignment-strategy: only RangeAssignor is supported");
    if (groupId === undefined) throw new ToolError("argument --group-id is required");
    if (resetPolicy !== "earliest" && resetPolicy !== "latest" && resetPolicy !== "none") {
      throw new ToolError(
        `--reset-policy: expected earliest, latest or none, found ${resetPolicy}`,
      );
    }
    const properties = readProperties(options["consumer.config"], terminal);
    const client = clientOf(options, terminal, properties);
    const say = events(terminal);
    const consumer = new GroupConsumer(client, {
      groupId,
      topics: [topic],
      reset: resetPolicy,
      sessionTimeoutMs: options.sessionTimeout,
      groupInstanceId: options.groupInstanceId ?? null,
      autoCommitMs: enableAutocommit ? 5_000 : null,
      onAssigned: (partitions) => say("partitions_assigned", { partitions }),
      onRevoked: (partitions) => say("partitions_revoked", { partitions }),
    });
    let stopped = false;
    const release = terminal.onInterrupt(() => {
      stopped = true;
    });
    let count = 0;
    say("startup_complete", {});
    try {
      while (!stopped && (maxMessages < 0 || count < maxMessages)) {
        const got = await consumer.poll(200);
        const records = maxMessages < 0 ? got : got.slice(0, maxMessages - count);
        if (records.length === 0) continue;
        count += records.length;
        if (options.verbose) for (const record of records) say("record_data", dataOf(record));
        const partitions = summaries(records);
        say("records_consumed", { count: records.length, partitions });
        if (enableAutocommit) continue;
        const offsets = partitions.map(({ maxOffset, ...one }) => ({
          topic: one.topic,
          partition: one.partition,
          offset: maxOffset + 1,
        }));
        try {
          await consumer.commit(offsets);
          say("offsets_committed", { offsets, success: true });
        } catch (error) {
          say("offsets_committed", { offsets, error: (error as Error).message, success: false });
        }
      }
    } finally {
      release();
      await consumer.close();
      await client.close();
    }
    say("shutdown_complete", {});
    return 0;
  },
);

function dataOf({ key, value, topic, partition, offset }: ReadRecord): object {
  const text = (bytes: string | null) => (bytes === null ? null : fromBytes(bytes));
  return { key: text(key), value: text(value), topic, partition, offset };
}

interface Summary extends TopicPartition {
  readonly count: number;
  readonly minOffset: number;
  readonly maxOffset: number;
}

/** Summarizes records per partition, relying on their offset order. */
function summaries(records: readonly ReadRecord[]): Summary[] {
  const found = new Map<string, Summary>();
  for (const { topic, partition, offset } of records) {
    const before = found.get(nameOf({ topic, partition }));
    found.set(nameOf({ topic, partition }), {
      topic,
      partition,
      count: (before?.count ?? 0) + 1,
      minOffset: before?.minOffset ?? offset,
      maxOffset: offset,
    });
  }
  return [...found.values()];
}
