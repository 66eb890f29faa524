/** Reads the topics' sizes from the output of `kafka-log-dirs --describe`. */

import * as z from "zod";
import { isInternal } from "../../../src/model/protocol/internal-topics.ts";
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { formatSize } from "../../../src/util/format-size.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import type { FileContents } from "../contents.ts";
import { listed } from "../text/listed.ts";

const SIZE = "expected a whole number of bytes";
const REPLICA = z.object({
  partition: z.string().regex(/^[\w.-]+-\d+$/, "expected a partition, such as orders-0"),
  size: z.int(SIZE).min(0, SIZE),
  isFuture: z.boolean().optional(),
});
const DIRECTORY = z.object({
  logDir: z.string(),
  error: z.string().nullish(),
  partitions: z.array(REPLICA),
});
const DESCRIPTION = z.object({
  brokers: z.array(z.object({ broker: z.int(), logDirs: z.array(DIRECTORY) })),
});

/** The tool prints its progress before the JSON, and a shell or a logger may add more lines. */
const START = /\{\s*"(?:version|brokers)"\s*:/g;
const STRING_OR_BRACE = /"(?:[^"\\]|\\.)*"|[{}]/g;

/** A partition that is this many times the average is worth a remark. */
const SKEW = 2;

/** The size of each partition's largest replica, which is the most complete one. */
interface Sizes {
  readonly line: number;
  readonly partitions: Map<number, number>;
}

export function isLogDirsDescription(text: string): boolean {
  return (
    /^Querying brokers for log directories/m.test(text) ||
    (/"logDirs"\s*:\s*\[/.test(text) && /"broker"\s*:/.test(text))
  );
}

export function addLogDirsDescription(text: string, contents: FileContents): void {
  const topics = new Map<string, Sizes>();
  for (const { brokers, line } of descriptionsIn(text, contents.file)) {
    for (const { broker, logDirs } of brokers) {
      for (const { logDir, error, partitions } of logDirs) {
        if (error)
          contents.remark(
            line,
            `${logDir} of broker ${broker} is offline, so its replicas are not counted`,
          );
        // A future replica is a copy that is moving between two directories of one broker.
        for (const { partition: name, size } of partitions.filter(({ isFuture }) => !isFuture)) {
          const dash = name.lastIndexOf("-");
          const [topic, index] = [name.slice(0, dash), Number(name.slice(dash + 1))];
          const sizes = getOrCreate(topics, topic, () => ({
            line,
            partitions: new Map(),
          })).partitions;
          sizes.set(index, Math.max(size, sizes.get(index) ?? 0));
        }
      }
    }
  }
  const internal = [...topics.keys()].filter(
    (topic) => isInternal(topic) || topic === "__cluster_metadata",
  );
  for (const topic of internal) topics.delete(topic);
  if (internal.length > 0)
    contents.remark(
      null,
      `Kafka's own topics start empty, so the size of ${listed(internal)} is not applied`,
    );
  else if (topics.size === 0)
    throw new ScenarioError(
      contents.file,
      null,
      "",
      "lists no partitions. Check the --topic-list of kafka-log-dirs",
    );
  for (const [topic, sizes] of topics) addTopic(topic, sizes, contents);
}

function addTopic(topic: string, { line, partitions }: Sizes, contents: FileContents): void {
  const sizes = [...partitions.values()];
  const total = sizes.reduce((sum, size) => sum + size, 0);
  const count = Math.max(...partitions.keys()) + 1;
  contents.set(`topics[${topic}].size`, total, "size", line);
  // A file with the topic's definition knows better, because this one may lack some brokers.
  const origin = { from: contents.file, line, name: "partition" };
  contents.shape.push({
    key: `topics[${topic}].partitions`,
    value: `${count}`,
    ...origin,
    isDefault: true,
  });
  const largest = Math.max(...sizes);
  if (partitions.size < count)
    contents.warn(
      line,
      `lists only ${partitions.size} of at least ${count} partitions of ${topic}, so its size is too small. Run kafka-log-dirs without --broker-list, while all brokers are up`,
    );
  else if (largest > (SKEW * total) / count)
    contents.remark(
      line,
      `a partition of ${topic} has ${formatSize(largest)}, but a trial gives each the average of ${formatSize(total / count)}`,
    );
}

/** A file has several descriptions if the tool was run once for each broker or topic. */
function descriptionsIn(
  text: string,
  file: string,
): (z.output<typeof DESCRIPTION> & { line: number })[] {
  const found = [...text.matchAll(START)].map(({ index }) => {
    const line = text.slice(0, index).split("\n").length;
    const parsed = DESCRIPTION.safeParse(jsonAt(text.slice(index), file, line));
    if (parsed.success) return { ...parsed.data, line };
    const [issue] = parsed.error.issues;
    throw new ScenarioError(file, line, z.core.toDotPath(issue?.path ?? []), issue?.message ?? "");
  });
  if (found.length > 0) return found;
  const message =
    'expected the whole output of kafka-log-dirs --describe, with its JSON that has "brokers"';
  throw new ScenarioError(file, null, "", message);
}

/** Parses the object with which `text` starts. */
function jsonAt(text: string, file: string, line: number): unknown {
  // No string in it has a line break, unless a terminal or a mail has wrapped the line.
  const unwrapped = text.replaceAll("\n", "");
  let depth = 0;
  for (const { 0: token, index } of unwrapped.matchAll(STRING_OR_BRACE)) {
    depth += Number(token === "{") - Number(token === "}");
    if (depth > 0) continue;
    try {
      return JSON.parse(unwrapped.slice(0, index + 1));
    } catch (error) {
      throw new ScenarioError(
        file,
        line,
        "",
        `expected the JSON of kafka-log-dirs: ${(error as Error).message}`,
      );
    }
  }
  throw new ScenarioError(
    file,
    line,
    "",
    "the JSON of kafka-log-dirs is cut off. Save its whole output",
  );
}
