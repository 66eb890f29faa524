/** Reads the output of `kafka-topics --describe`. */
import type { Override } from "../overrides.ts";
import type { Placed } from "./owners.ts";
import { warningNote } from "./read-settings.ts";
import type { YamlSettings } from "./yaml-settings.ts";

const TOPIC_LINE =
  /^\s*Topic:\s*(\S+)\s.*PartitionCount:\s*(\d+)\s+ReplicationFactor:\s*(\d+)(?:\s+Configs:\s*(\S*))?/;

export function isTopicDescription(text: string): boolean {
  return text.split(/\r\n?|\n/).some((line) => TOPIC_LINE.test(line));
}

export function fromTopicDescription(text: string, from: string): YamlSettings {
  const entries: Placed[] = [];
  const shape: Override[] = [];
  text.split(/\r\n?|\n/).forEach((row, i) => {
    const [, topic, partitions = "", factor = "", configs = ""] = TOPIC_LINE.exec(row) ?? [];
    if (topic === undefined) return;
    const line = i + 1;
    const at = `topics[${topic}]`;
    shape.push(
      { key: `${at}.partitions`, value: partitions, from, line, name: "PartitionCount" },
      { key: `${at}.replicationFactor`, value: factor, from, line, name: "ReplicationFactor" },
    );
    // A value may contain commas, as in `cleanup.policy=compact,delete`.
    for (const pair of configs.split(/,(?=[a-z][\w.]*=)/)) {
      const [, name, value = ""] = /^([^=]+)=(.*)$/.exec(pair) ?? [];
      if (name !== undefined) entries.push({ name, value, line, place: "topic", topic });
    }
  });
  const warning = `${from}: the replica assignment is not applied. To pin it, set replicas on the scenario's topic`;
  const notes = /\sReplicas:/.test(text) ? [warningNote("Replicas", warning)] : [];
  return { entries, shape, values: {}, notes };
}
