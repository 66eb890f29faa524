/** `kafka-get-offsets`: prints partition offsets. */
import {
  EARLIEST,
  LATEST,
  listOffsets,
  nameOf,
  type TopicPartition,
} from "../client/partitions.ts";
import { describeTopics } from "../client/topics.ts";
import { type Connecting, connecting, matching, ToolError, tool, withClient } from "./tool.ts";

interface Options extends Connecting {
  readonly topic?: string;
  readonly partitions?: string;
  readonly topicPartitions?: string;
  readonly time: string;
  readonly excludeInternalTopics?: true;
}

const TIMES: { readonly [name: string]: number } = {
  latest: LATEST,
  earliest: EARLIEST,
  "max-timestamp": -3,
};

export const getOffsets = tool<Options>(
  "get-offsets",
  "print the earliest or latest offsets of partitions",
  (command) =>
    connecting(command)
      .option("--topic <topic>", "a regular expression (default: all topics)")
      .option("--partitions <numbers>", "comma-separated (default: all partitions)")
      .option("--topic-partitions <list>", "such as orders:0,payments:1-3,audit")
      .option("--time <time>", "latest, earliest, max-timestamp, or milliseconds", "latest")
      .option("--exclude-internal-topics", "skip internal topics"),
  async (options, terminal) => {
    if (options.topicPartitions !== undefined && (options.topic ?? options.partitions)) {
      throw new ToolError("--topic-partitions cannot be used with --topic or --partitions");
    }
    const timestamp = readTime(options.time);
    const wanted = filterOf(options);
    return withClient(options, terminal, async (client) => {
      const topics = await client.retrying(() => describeTopics(client, null));
      const partitions = topics
        .filter(({ isInternal }) => !(isInternal && options.excludeInternalTopics))
        .flatMap(({ name, partitions: own }) =>
          own.map(({ partition }) => ({ topic: name, partition, timestamp })),
        )
        .filter(wanted);
      if (partitions.length === 0) {
        throw new ToolError("Could not match any topic-partitions with the specified filters");
      }
      const offsets = await listOffsets(client, partitions);
      for (const one of partitions.sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1))) {
        const offset = offsets.get(nameOf(one)) ?? -1;
        if (offset >= 0) terminal.out(`${one.topic}:${one.partition}:${offset}\n`);
      }
      return 0;
    });
  },
);

function readTime(text: string): number {
  const known = TIMES[text] ?? Number(text);
  if (Number.isInteger(known) && known >= -3) return known;
  throw new ToolError(
    `--time: expected latest, earliest, max-timestamp or milliseconds, found "${text}"`,
  );
}

function filterOf(options: Options): (partition: TopicPartition) => boolean {
  if (options.topicPartitions === undefined) {
    const topic = matching(options.topic ?? ".*");
    const numbers = options.partitions?.split(",").map((word) => readNumber(word, "--partitions"));
    return ({ topic: name, partition }) =>
      topic(name) && (numbers === undefined || numbers.includes(partition));
  }
  const rules = options.topicPartitions.split(",").map((rule) => {
    const [, name = "", range] = /^([^:]*)(?::(.*))?$/.exec(rule) ?? [];
    const topic = matching(name || ".*");
    const [from, to] = readRange(range ?? "");
    return ({ topic: own, partition }: TopicPartition) =>
      topic(own) && partition >= from && partition < to;
  });
  return (partition) => rules.some((rule) => rule(partition));
}

/** Parses `3`, `2-5`, `2-` or `-5`. The end is exclusive. */
function readRange(text: string): [number, number] {
  if (text === "") return [0, Number.POSITIVE_INFINITY];
  const match = /^(\d*)(-?)(\d*)$/.exec(text);
  if (match === null) throw new ToolError(`--topic-partitions: expected 3 or 2-5, found "${text}"`);
  const [, from, dash, to] = match;
  if (dash === "") return [Number(from), Number(from) + 1];
  return [Number(from || 0), to === "" ? Number.POSITIVE_INFINITY : Number(to)];
}

export function readNumber(text: string, option: string): number {
  if (/^\d+$/.test(text.trim())) return Number(text);
  throw new ToolError(`${option}: expected comma-separated numbers, found "${text}"`);
}
