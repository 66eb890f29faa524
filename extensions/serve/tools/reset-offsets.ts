/** `kafka-consumer-groups --reset-offsets`: resets the offsets of a group with no active members. */
import type { KafkaClient } from "../client/client.ts";
import { commitOffsets, committedOffsets, describeGroup } from "../client/groups.ts";
import {
  EARLIEST,
  inOrder,
  LATEST,
  listOffsets,
  nameOf,
  type TopicPartition,
} from "../client/partitions.ts";
import { describeTopics } from "../client/topics.ts";
import { readNumber } from "./get-offsets.ts";
import { type Connecting, columns, readText, type Terminal, ToolError } from "./tool.ts";

export interface GroupOptions extends Connecting {
  readonly group: readonly string[];
  readonly allGroups?: true;
  readonly topic: readonly string[];
  readonly allTopics?: true;
  readonly members?: true;
  readonly offsets?: true;
  readonly state?: string | true;
  readonly type?: string | true;
  readonly verbose?: true;
  readonly execute?: true;
  readonly dryRun?: true;
  readonly export?: true;
  readonly toOffset?: number;
  readonly toDatetime?: string;
  readonly byDuration?: string;
  readonly toEarliest?: true;
  readonly toLatest?: true;
  readonly toCurrent?: true;
  readonly shiftBy?: number;
  readonly fromFile?: string;
  readonly validateRegex?: string;
}

interface NewOffset extends TopicPartition {
  readonly offset: number;
}

const WAYS = [
  "toOffset",
  "toDatetime",
  "byDuration",
  "toEarliest",
  "toLatest",
  "toCurrent",
  "shiftBy",
  "fromFile",
] as const;

/** Parses `orders`, or `orders:0,2` for specific partitions. Throws ToolError. */
export function readTopicSpec(text: string): {
  readonly topic: string;
  readonly partitions: readonly number[] | null;
} {
  const [topic = "", numbers] = text.split(":");
  if (topic === "") throw new ToolError(`--topic: expected a name, found "${text}"`);
  const partitions = numbers?.split(",").map((word) => readNumber(word, "--topic")) ?? null;
  return { topic, partitions };
}

export async function resetOffsets(
  client: KafkaClient,
  ids: readonly string[],
  options: GroupOptions,
  { out, err, cwd }: Terminal,
): Promise<void> {
  const ways = WAYS.filter((way) => options[way] !== undefined);
  if (ways.length !== 1) {
    const flags = WAYS.map((way) => `--${way.replaceAll(/[A-Z]/g, "-$&").toLowerCase()}`);
    throw new ToolError(`--reset-offsets requires exactly one of ${flags.join(", ")}`);
  }
  if (options.execute && options.dryRun)
    throw new ToolError("--execute and --dry-run are mutually exclusive");
  if (!options.execute && !options.dryRun && !options.export) {
    err("WARN: no offsets are changed without --execute\n");
  }
  const table: (readonly [string, NewOffset])[] = [];
  for (const id of ids) {
    const { state } = await describeGroup(client, id);
    if (state !== "Empty" && state !== "Dead") {
      const why = `if the group '${id}' is inactive, but the current state is ${state}.`;
      out(`\nError: Assignments can only be reset ${why}\n`);
      continue;
    }
    const offsets =
      options.fromFile === undefined
        ? await newOffsets(client, id, options)
        : fromFile(options.fromFile, id, cwd);
    if (options.execute && offsets.length > 0) await commitOffsets(client, id, offsets);
    for (const one of [...offsets].sort(inOrder)) table.push([id, one]);
  }
  if (options.export) {
    const lines = table.map(([id, { topic, partition, offset }]) =>
      [...(ids.length > 1 ? [id] : []), topic, partition, offset].join(","),
    );
    out(`${lines.join("\n")}\n`);
    return;
  }
  const line = (cells: readonly (string | number)[]) =>
    out(`\n${columns(cells, [30, 30, 10, 15])}`);
  if (table.length > 0) line(["GROUP", "TOPIC", "PARTITION", "NEW-OFFSET"]);
  for (const [id, { topic, partition, offset }] of table) line([id, topic, partition, offset]);
  out("\n");
}

async function newOffsets(
  client: KafkaClient,
  id: string,
  options: GroupOptions,
): Promise<NewOffset[]> {
  const committed = new Map((await committedOffsets(client, id)).map((one) => [nameOf(one), one]));
  const partitions = options.allTopics
    ? [...committed.values()].map(({ topic, partition }) => ({ topic, partition }))
    : await chosen(client, options);
  if (partitions.length === 0) return [];
  const at = (timestamp: number) =>
    listOffsets(
      client,
      partitions.map((one) => ({ ...one, timestamp })),
    );
  const [first, last] = [await at(EARLIEST), await at(LATEST)];
  const time = timeOf(options);
  const timed = time === null ? null : await at(time);
  return partitions.map((one) => {
    const name = nameOf(one);
    const [from, to] = [first.get(name) ?? 0, last.get(name) ?? 0];
    const current = committed.get(name)?.offset;
    const within = (offset: number) => Math.min(Math.max(offset, from), to);
    const offset = () => {
      if (options.toEarliest) return from;
      if (options.toLatest) return to;
      if (options.toOffset !== undefined) return within(options.toOffset);
      if (timed !== null) {
        const found = timed.get(name) ?? -1;
        return found < 0 ? to : found;
      }
      if (options.toCurrent) return current === undefined ? to : within(current);
      if (current === undefined) {
        throw new ToolError(
          `Cannot shift offset for partition ${name} since there is no current one`,
        );
      }
      return within(current + (options.shiftBy ?? 0));
    };
    return { ...one, offset: offset() };
  });
}

async function chosen(client: KafkaClient, options: GroupOptions): Promise<TopicPartition[]> {
  const specs = options.topic.map(readTopicSpec);
  if (specs.length === 0) {
    throw new ToolError("One of the reset scopes should be defined: --all-topics, --topic.");
  }
  const topics = await describeTopics(client, [...new Set(specs.map(({ topic }) => topic))]);
  return specs.flatMap(({ topic, partitions }) => {
    const all = topics.find(({ name }) => name === topic)?.partitions ?? [];
    const numbers = partitions ?? all.map(({ partition }) => partition);
    return numbers.map((partition) => ({ topic, partition }));
  });
}

/** Returns epoch milliseconds, or null if no time option was given. */
function timeOf({ toDatetime, byDuration }: GroupOptions): number | null {
  if (toDatetime !== undefined) {
    // Defaults to UTC, as in Kafka's tool.
    const zoned = /(Z|[+-]\d\d:?\d\d)$/.test(toDatetime) ? toDatetime : `${toDatetime}Z`;
    const time = Date.parse(zoned);
    if (Number.isNaN(time)) {
      throw new ToolError(
        `--to-datetime: expected a time such as 2026-01-31T12:00:00.000, found "${toDatetime}"`,
      );
    }
    return time;
  }
  if (byDuration === undefined) return null;
  const match = /^P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/.exec(byDuration);
  if (match === null || byDuration.endsWith("P") || byDuration.endsWith("T")) {
    throw new ToolError(
      `--by-duration: expected a duration such as PT1H30M, found "${byDuration}"`,
    );
  }
  const [days, hours, minutes, seconds] = match.slice(1).map((part) => Number(part ?? 0));
  const all = (((days ?? 0) * 24 + (hours ?? 0)) * 60 + (minutes ?? 0)) * 60 + (seconds ?? 0);
  return Math.floor(Date.now() - all * 1000);
}

/** Parses lines of `topic,partition,offset`, optionally preceded by the group. */
function fromFile(file: string, id: string, cwd: string): NewOffset[] {
  const lines = readText(file, cwd)
    .split("\n")
    .map((line) => line.trim());
  return lines.flatMap((line, i) => {
    if (line === "") return [];
    const cells = line.split(",").map((cell) => cell.trim().replaceAll('"', ""));
    const [topic, partition, offset] = cells.slice(-3);
    if (cells.length < 3 || cells.length > 4 || !/^\d+$/.test(`${partition}${offset}`)) {
      throw new ToolError(`${file}:${i + 1}: expected topic,partition,offset, found "${line}"`);
    }
    if (cells.length === 4 && cells[0] !== id) return [];
    return [{ topic: topic as string, partition: Number(partition), offset: Number(offset) }];
  });
}
