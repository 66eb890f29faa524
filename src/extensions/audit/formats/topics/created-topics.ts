/** Reads the topics that a setup job creates, from `kafka-topics --create` and `KAFKA_CREATE_TOPICS`. */

import { type FileContents, TOPIC_NAME } from "../contents.ts";
import type { Entry } from "../text/properties.ts";
import { MORE_TOPICS, topicSettings, unknownSetting } from "../unknown.ts";
import { expanded, plainScript, unrolled, variablesIn } from "./shell.ts";

/** `foreign` are the hosts of other clusters, whose topics are skipped. */
export function addCreatedTopics(
  script: Entry,
  environment: readonly Entry[],
  contents: FileContents,
  foreign: readonly string[] = [],
): void {
  const { line } = script;
  const text = unrolled(expanded(plainScript(script.value), variablesIn(script, environment)));
  // YAML may have folded a command onto several lines, or several commands onto one.
  const commands = text.replace(/\n\s*(?=--)/g, " ").split(/[;&|\n]|(?=kafka-(?:topics|configs))/);
  for (const command of commands) {
    const words = command.replace(/["'\\]/g, "").split(/\s+|(?<=(?:^|\s)--[\w-]+)=/);
    const after = (flag: string) => words.filter((_, i) => words[i - 1] === flag);
    const [address = ""] = [...after("--bootstrap-server"), ...after("--zookeeper")];
    if (foreign.includes(address.replace(/:.*/, ""))) continue;
    const isAltering = words.includes("--alter") && !/SCRAM|users|clients/.test(command);
    if (isAltering || words.includes("--replica-assignment")) {
      contents.unknown(
        MORE_TOPICS,
        line,
        `${isAltering ? "--alter" : "--replica-assignment"} in this command is not applied`,
      );
    }
    const [topic] = after("--topic");
    if (!words.includes("--create") || topic === undefined) continue;
    if (!TOPIC_NAME.test(topic)) {
      contents.unknown(
        MORE_TOPICS,
        line,
        "this command creates topics whose names are computed, so they are not applied",
      );
      continue;
    }
    const lines = linesOfCommand(topic, line, contents);
    const lineOf = (word: string): number =>
      lines.find((one) => contents.row(one).includes(word)) ?? lines[0] ?? line;
    const size = (flag: string) => after(flag).map((text) => ({ text, line: lineOf(flag) }))[0];
    contents.addTopic(topic, lineOf("--topic"), size("--partitions"), size("--replication-factor"));
    for (const pair of after("--config")) {
      const [, name, value = ""] = /^([\w.]+)=(.+)$/.exec(pair) ?? [];
      if (name === undefined || value.includes("$"))
        contents.warnComputed(
          line,
          name ?? "--config",
          name ? unknownSetting(name, { place: "topic", topic }) : topicSettings(topic),
        );
      else
        contents.entries.push({
          name,
          value,
          line: lineOf(name),
          place: "topic",
          topic,
          isVerbatim: true,
        });
    }
  }
}

/** Returns the lines of the command that creates `topic`, in a script that starts at `start`. */
function linesOfCommand(topic: string, start: number, contents: FileContents): number[] {
  const nameIn = (row: string) => /--topic[\s=",']+([^\s"';,]+)/.exec(row)?.[1];
  const found =
    contents.lineWith((row) => nameIn(row) === topic && !/--(describe|delete)/.test(row), start) ??
    contents.lineWith((row) => nameIn(row)?.includes("$") === true, start);
  if (found === undefined) return [];
  const continues = (line: number): boolean =>
    /\\\s*$/.test(contents.row(line - 1)) || /^\s*--/.test(contents.row(line));
  const lines = [found];
  for (let line = found; continues(line); line--) lines.unshift(line - 1);
  for (let line = found + 1; continues(line); line++) lines.push(line);
  return lines;
}

/** Reads a list of `name:partitions:replicas`, each with an optional `:cleanup.policy`. */
export function addListedTopics({ value, line }: Entry, contents: FileContents): void {
  for (const item of value.replace(/["']/g, "").split(/[\s,;]+(?=[\w.-]+:)/)) {
    const [topic = "", partitions, factor, policy] = item.trim().replace(/,$/, "").split(":");
    if (!TOPIC_NAME.test(topic)) continue;
    const size = (text: string | undefined) => (text ? { text, line } : undefined);
    contents.addTopic(topic, line, size(partitions), size(factor));
    if (policy)
      contents.entries.push({ name: "cleanup.policy", value: policy, line, place: "topic", topic });
  }
}
