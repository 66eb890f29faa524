/** Reads the output of `kafka-topics --describe`. */

import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import type { FileContents } from "../contents.ts";
import { listed } from "../text/listed.ts";
import { MORE_TOPICS } from "../unknown.ts";
import type { PartitionState } from "./partition-state.ts";
import { adaptReportedSettings } from "./reported.ts";

const TOPIC_LINE =
  /Topic:\s*(\S+)\s.*PartitionCount:\s*(\d+)\s+ReplicationFactor:\s*(\d+)(?:\s+Configs:[ \t]*((?:, |\S)*))?/;

/** Matches a topic's name, or one of its partitions. */
const TOPIC_OR_PARTITION = new RegExp(
  String.raw`Topic:\s*([\w.-]+)|Partition:\s*(\d+)\s+(?:Leader:\s*(\S+))?.*?Replicas:\s*([\d,]*\d)` +
    String.raw`(?:\s+Isr:[ \t]*([\d,]*))?(?=(?:.*\bObservers: ?([\d,]*))?)` +
    String.raw`(?:.*Adding Replicas: ?([\d,]*))?`,
  "g",
);

const PARTITION_LINE = /^[ \t]*Topic:\s*\S+\s+Partition:\s*\d+\s+Leader:/m;
export const ONLY_PARTITIONS =
  "has partitions without their topics' sizes and settings, as with --under-replicated-partitions. Run kafka-topics --describe without such a filter";

interface Header {
  readonly partitions: number;
  readonly factor: number;
  readonly line: number;
}

export function isTopicDescription(text: string): boolean {
  if (PARTITION_LINE.test(text)) return true;
  return text.includes("PartitionCount") && text.split("\n").some((line) => TOPIC_LINE.test(line));
}

export function addTopicDescription(text: string, isAudit: boolean, contents: FileContents): void {
  const headers = new Map<string, Header>();
  const { topics, observed } = partitionsIn(text);
  text.split("\n").forEach((row, i) => {
    if (!row.includes("PartitionCount")) return;
    const [, topic, partitions, stated, configs = ""] = TOPIC_LINE.exec(row) ?? [];
    if (topic === undefined) return;
    const line = i + 1;
    const factor = observed.has(topic) ? topics.get(topic)?.[0]?.replicas.length : stated;
    headers.set(topic, { partitions: Number(partitions), factor: Number(factor), line });
    contents.set(`topics[${topic}].partitions`, partitions, "PartitionCount", line);
    contents.set(`topics[${topic}].replicationFactor`, factor, "ReplicationFactor", line);
    // A value may contain commas, as in `cleanup.policy=compact,delete`.
    for (const pair of configs.split(/, ?(?=[a-z][\w.]*=)/)) {
      const [, name, value = ""] = /^([^=]+)=(.*)$/.exec(pair) ?? [];
      if (name !== undefined) contents.entries.push({ name, value, line, place: "topic", topic });
    }
  });
  if (headers.size === 0 && !isAudit)
    throw new ScenarioError(contents.file, null, "", ONLY_PARTITIONS);
  addAssignments(topics, headers, contents);
  if (observed.size > 0)
    contents.warn(
      null,
      `the observers of ${listed([...observed])} count as replicas only if they are in the ISR. Their promotion is not simulated`,
    );
  adaptReportedSettings(contents);
  const behind = [...contents.assignments.values()]
    .flat()
    .filter(({ isr, replicas }) => isr.length < replicas.length).length;
  if (behind > 0 && !isAudit) {
    contents.warn(
      null,
      `${behind} of the partitions are under-replicated, but this trial starts with all replicas in sync`,
    );
  }
}

/** Records each topic's replicas. A scenario gets them if they are complete. */
function addAssignments(
  topics: ReadonlyMap<string, readonly PartitionState[]>,
  headers: ReadonlyMap<string, Header>,
  contents: FileContents,
): void {
  const unread = [...topics.keys()].filter((topic) => !headers.has(topic));
  if (unread.length > 0)
    contents.unknown(MORE_TOPICS, null, `${ONLY_PARTITIONS}, to include ${listed(unread)}`);
  for (const [topic, { partitions, factor, line }] of headers) {
    const states = topics.get(topic);
    if (states === undefined) continue;
    contents.assignments.set(topic, states);
    const replicas = states.map((state) => state.replicas);
    const odd = replicas.find(({ length }) => length !== factor);
    if (odd !== undefined) {
      const text = `not every partition of ${topic} has ${factor} replicas: one has ${odd.length}. Only an audit and a search take that into account`;
      contents.warn(line, text);
    } else if (replicas.length === partitions) {
      const value = JSON.stringify(replicas);
      contents.set(`topics[${topic}].replicas`, value, "Replicas", line);
    }
  }
}

/**
 * Returns each topic's partitions, and the topics that have Confluent's observers. An observer, or a replica
 * that a reassignment adds, counts only when it is in sync.
 */
function partitionsIn(text: string): {
  topics: Map<string, PartitionState[]>;
  observed: Set<string>;
} {
  const observed = new Set<string>();
  const topics = new Map<string, Map<number, PartitionState>>();
  const idsIn = (list = ""): number[] => list.match(/\d+/g)?.map(Number) ?? [];
  let topic = "";
  for (const [, name, index, led, ids, inSync, observers, adding] of text.matchAll(
    TOPIC_OR_PARTITION,
  )) {
    topic = name ?? topic;
    if (ids === undefined) continue;
    if (observers) observed.add(topic);
    const optional = [...idsIn(adding), ...idsIn(observers)];
    const replicas = idsIn(ids).filter(
      (id) => !optional.includes(id) || idsIn(inSync).includes(id),
    );
    const isr = replicas.filter((id) => idsIn(inSync ?? ids).includes(id));
    const leader = led === "none" ? -1 : Number(led ?? isr[0] ?? -1);
    const partition = Number(index);
    const partitions = topics.get(topic) ?? new Map<number, PartitionState>();
    topics.set(topic, partitions.set(partition, { partition, replicas, leader, isr }));
  }
  const inOrder = (partitions: Map<number, PartitionState>): PartitionState[] =>
    [...partitions.values()].sort((a, b) => a.partition - b.partition);
  return {
    topics: new Map([...topics].map(([name, partitions]) => [name, inOrder(partitions)])),
    observed,
  };
}
