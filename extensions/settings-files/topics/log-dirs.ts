/** Reads each partition's size and brokers from the output of `kafka-log-dirs --describe`. */

import * as z from "zod";
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { harmless, warningNote } from "../../../src/scenario/settings/read-settings.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import type { FileContents } from "../contents.ts";
import { listed } from "../text/listed.ts";
import type { PartitionState } from "./partition-state.ts";
import { SIZES_MAX } from "./reported.ts";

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
  brokers: z.array(z.object({ broker: z.int().min(0), logDirs: z.array(DIRECTORY) })),
});

/** The tool prints its progress before the JSON, and a shell or a logger may add more lines. */
const START = /\{\s*"(?:version|brokers)"\s*:/g;
const STRING_OR_BRACE = /"(?:[^"\\]|\\.)*"|[{}]/g;

type Description = z.output<typeof DESCRIPTION> & { readonly line: number };

const METADATA_TOPIC = "__cluster_metadata";

interface Replica {
  readonly topic: string;
  readonly partition: number;
  readonly broker: number;
  readonly logDir: string;
  readonly size: number;
  /** True for a copy that is moving between two directories of one broker. */
  readonly isFuture: boolean;
  readonly line: number;
}

export function isLogDirsDescription(text: string): boolean {
  return (
    /^Querying brokers for log directories/m.test(text) ||
    (/"logDirs"\s*:\s*\[/.test(text) && /"broker"\s*:/.test(text))
  );
}

/** Records what this file lists. Other files may have the other brokers, so `withListedLogs` draws the conclusions. */
export function addLogDirsDescription(text: string, contents: FileContents): void {
  const descriptions = descriptionsIn(text, contents.file);
  const replicas = replicasIn(descriptions, contents);
  if (replicas.length === 0) {
    const message = "lists no partitions. Check the --topic-list of kafka-log-dirs";
    throw new ScenarioError(contents.file, null, "", message);
  }
  const ids = descriptions.flatMap(({ brokers }) => brokers.map(({ broker }) => broker));
  contents.deployment = { listedBrokers: ids };
  const placed = replicas.filter(({ topic, isFuture }) => !isFuture && topic !== METADATA_TOPIC);
  for (const [topic, own] of groupBy(placed, (replica) => replica.topic)) {
    contents.set(`topics[${topic}].name`, topic, "partition", own[0].line);
    contents.assignments.set(topic, merged(own.map(stateOf)));
  }
  noteOtherDiskUse(replicas, new Set(placed), contents);
}

function replicasIn(descriptions: readonly Description[], contents: FileContents): Replica[] {
  const directories = descriptions.flatMap(({ brokers, line }) =>
    brokers.flatMap(({ broker, logDirs }) => logDirs.map((own) => ({ ...own, broker, line }))),
  );
  return directories.flatMap(({ broker, logDir, error, partitions, line }) => {
    if (error) {
      const warning = `${logDir} of broker ${broker} is offline, so its replicas are not listed`;
      const remedy = "Run kafka-log-dirs again when the directory is back";
      contents.warn(line, warning, "file", { remedy });
    }
    return partitions.map(({ partition: name, size, isFuture = false }) => {
      const dash = name.lastIndexOf("-");
      const [topic, partition] = [name.slice(0, dash), Number(name.slice(dash + 1))];
      const most = SIZES_MAX["partitions"] as number;
      if (partition >= most)
        throw new ScenarioError(contents.file, line, name, `expected a partition below ${most}`);
      return { topic, partition, broker, logDir, size, isFuture, line };
    });
  });
}

function stateOf({ partition, broker, size }: Replica): PartitionState {
  return { partition, replicas: [broker], leader: broker, isr: [broker], size };
}

/** Joins the lists of each partition's replicas. The largest replica is the most complete one. */
export function merged(states: readonly PartitionState[]): PartitionState[] {
  return [...groupBy(states, ({ partition }) => partition)]
    .map(([partition, own]) => {
      const replicas = [...new Set(own.flatMap((state) => state.replicas))].sort((a, b) => a - b);
      const size = Math.max(...own.map((state) => state.size ?? 0));
      return { partition, replicas, leader: replicas[0] as number, isr: replicas, size };
    })
    .sort((a, b) => a.partition - b.partition);
}

/** These notes prevent a pass only if the scenario's disks have limits. */
function noteOtherDiskUse(
  replicas: readonly Replica[],
  placed: ReadonlySet<Replica>,
  contents: FileContents,
): void {
  const note = (text: string, remedy: string): void => {
    const written = warningNote("file", `${contents.file}: ${text}`, {
      ...harmless("required-elsewhere"),
      remedy,
    });
    contents.notes.push({ ...written, isOfDiskUse: true });
  };
  const others = replicas.filter((replica) => !placed.has(replica) && replica.size > 0);
  const names = [...new Set(others.map(({ topic, partition }) => `${topic}-${partition}`))];
  if (names.length > 0)
    note(
      `the metadata log and copies between log directories take no space in a trial: ${listed(names)}`,
      "Remove them from the file, and take their size off the disk's",
    );
  const spread = [...groupBy([...placed], ({ broker }) => broker)].flatMap(([broker, own]) =>
    own.some(({ logDir }) => logDir !== own[0].logDir) ? broker : [],
  );
  if (spread.length > 0)
    note(
      `a trial chooses the log directory of each replica, so its disks differ from those of broker ${listed(spread)}`,
      "To test each broker's total, give its directories one name in the file",
    );
}

/** A file has several descriptions if the tool was run once for each broker or topic. */
function descriptionsIn(text: string, file: string): Description[] {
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
