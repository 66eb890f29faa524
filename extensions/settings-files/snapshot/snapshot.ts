/** The snapshot of a running cluster that `trial audit --bootstrap-server` takes. */
import * as z from "zod";
import { formatPath, ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { TOPIC_NAME } from "../contents.ts";

/** Replaces a value that could not be read, and gives the reason. */
export interface Unread {
  readonly unknown: string;
}

/** Stands for what a broker would report if it were running. */
export const DOWN: Unread = { unknown: "down" };

export function isUnread(value: unknown): value is Unread {
  return typeof value === "object" && value !== null && "unknown" in value;
}

function schema() {
  const orUnread = <Type extends z.ZodType>(type: Type, expected: string) =>
    z.union([type, z.strictObject({ unknown: z.string() })], `expected ${expected}`);
  const natural = z.int().min(0);
  const ids = z.array(natural).readonly();
  const config = orUnread(z.record(z.string(), z.string()), "settings with quoted values");
  return z.object({
    clusterSnapshot: z.literal(1, "expected 1. A newer kafka-trial may have written this file"),
    kafka: orUnread(z.string().regex(/^\d+\.\d+$/), 'a release, such as "4.4"'),
    features: z.record(z.string(), natural),
    quorum: z.discriminatedUnion("mode", [
      z.object({
        mode: z.literal("kraft"),
        voters: orUnread(z.array(natural).min(1).readonly(), "a list of node IDs"),
      }),
      z.object({ mode: z.literal("zookeeper"), servers: orUnread(natural.min(1), "a count") }),
    ]),
    /** The broker settings that have a dynamic default, which overrides every node's file. */
    clusterWide: z.array(z.string()),
    /** The number of topics that the user may not describe. */
    hiddenTopics: orUnread(natural, "a count"),
    /** These two count partitions. */
    reassigning: orUnread(natural, "a count"),
    underReplicated: natural,
    brokers: z
      .array(
        z.object({ id: natural, rack: orUnread(z.string().nullable(), "a name or null"), config }),
      )
      .min(1),
    topics: z.array(
      z.object({
        name: z.string().regex(TOPIC_NAME, "expected a legal topic name"),
        replicas: z.array(ids).min(1),
        /** A partition without a leader has -1. Older snapshots lack the leaders, ISRs and groups. */
        leaders: z.array(z.int()).optional(),
        isr: z.array(ids).optional(),
        config,
      }),
    ),
    groups: z.array(z.string()).optional(),
  });
}

export type Snapshot = z.infer<ReturnType<typeof schema>>;
export type SnapshotBroker = Snapshot["brokers"][number];
export type SnapshotTopic = Snapshot["topics"][number];

export function isSnapshot(text: string): boolean {
  return /"clusterSnapshot"\s*:/.test(text) && text.includes('"kafka"');
}

/** Writes JSON with one line for each broker and topic, so that two snapshots are easy to compare. */
export function snapshotText(snapshot: Snapshot): string {
  const fields = Object.entries(snapshot).map(([name, value]) => {
    const rows = Array.isArray(value) ? value.map((item) => `\n    ${JSON.stringify(item)}`) : [];
    return `  "${name}": ${rows.length > 0 ? `[${rows.join()}\n  ]` : JSON.stringify(value)}`;
  });
  return `{\n${fields.join(",\n")}\n}\n`;
}

/** Throws ScenarioError. */
export function parseSnapshot(text: string, file: string): Snapshot {
  const invalid = (path: readonly PropertyKey[], message: string): ScenarioError =>
    new ScenarioError(file, null, formatPath(path), message);
  const { data, error } = schema().safeParse(parseJson(text, file));
  if (data === undefined) throw invalid(error.issues[0]?.path ?? [], `${error.issues[0]?.message}`);
  const { brokers, topics } = data;
  const ids = new Set(brokers.map(({ id }) => id));
  if (ids.size < brokers.length) throw invalid(["brokers"], "expected each ID only once");
  if (new Set(topics.map(({ name }) => name)).size < topics.length)
    throw invalid(["topics"], "expected each name only once");
  for (const [i, { replicas, leaders = replicas, isr = replicas }] of topics.entries()) {
    if (leaders.length !== replicas.length || isr.length !== replicas.length)
      throw invalid(["topics", i], "expected a leader and an ISR for each partition");
    if (isr.some((own, partition) => own.some((id) => !replicas[partition]?.includes(id))))
      throw invalid(["topics", i, "isr"], "expected only replicas of the partition");
    if (replicas.some((own) => new Set(own.filter((id) => ids.has(id))).size < own.length))
      throw invalid(
        ["topics", i, "replicas"],
        `expected different brokers among ${[...ids].join(", ")}`,
      );
  }
  return data;
}

function parseJson(text: string, file: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const [, position] = /position (\d+)/.exec((error as Error).message) ?? [];
    const line = position ? text.slice(0, Number(position)).split("\n").length : null;
    throw new ScenarioError(file, line, "", "this snapshot is not valid JSON. Save it again");
  }
}
