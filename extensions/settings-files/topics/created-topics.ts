/** Reads the topics that a setup job creates, from `kafka-topics --create` and `KAFKA_CREATE_TOPICS`. */

import { anyOf } from "../../../src/scenario/settings/names/patterns.ts";
import { type Addresses, destinationOf } from "../containers/addresses.ts";
import { type FileContents, TOPIC_NAME } from "../contents.ts";
import type { Entry } from "../text/properties.ts";
import type { Tree } from "../text/tree.ts";
import { MORE_TOPICS, topicExists, topicSettings, unknownSetting } from "../unknown.ts";
import type { Deletion } from "./deleted-topics.ts";
import { expanded, plainScript, unrolled, variablesIn } from "./shell.ts";
import { type ShellCommand, ShellScript } from "./shell-syntax.ts";

const TOOL = /^(\S*\/)?kafka-(topics|configs)(\.sh)?$/;
const CHANGES_TOPICS = /kafka-(?:topics|configs).*?--(?:create|alter|delete)\b/g;
/** What comes before a command's name. */
const PREFIX = /^(exec )?((\S*\/)?(ba|a)?sh (-\w+ )*)?(\S*\/)?/;
/** These change neither brokers nor topics, or are read. */
const KNOWN_COMMAND = anyOf(
  String.raw`^(echo|printf|sleep|tail|cat|grep|nc|cub|set|export|cd|chmod|chown|mkdir|wc|test|true|exit|break|wait)\b
  ^[^a-z$]*$ ^[[>\d] ^kafka-(topics|configs|acls|storage|console|consumer|producer|broker-api|cluster)`,
  "i",
);

/** YAML may have folded a command onto several lines, or several commands onto one. */
function flattened(script: Entry, environment: readonly Entry[]): string {
  const text = unrolled(expanded(plainScript(script.value), variablesIn(script, environment)));
  return text.replace(/\n\s*(?=--)/g, " ");
}

/** Returns the commands whose effect is not known. `included` names the scripts whose text is there too. */
export function unreadCommands(
  script: Entry,
  environment: readonly Entry[],
  included: readonly string[],
): string[] {
  return new ShellScript(flattened(script, environment)).commands
    .map(({ words }) => words.join(" ").replace(PREFIX, ""))
    .filter(
      (command) =>
        !KNOWN_COMMAND.test(command) && !included.some((name) => command.startsWith(name)),
    );
}

function prints({ words: [name] }: ShellCommand): boolean {
  return name === "echo" || name === "printf";
}

function runsTool(command: ShellCommand): boolean {
  return (
    !prints(command) &&
    command.words.some((word) => TOOL.test(word) || word === "--create" || word === "--alter")
  );
}

/** Returns the calls of Kafka's tools. One that is only text is unknown, unless it is just printed. */
function toolCalls(
  text: string,
  line: number,
  contents: FileContents,
): { command: string; isConditional: boolean }[] {
  const script = new ShellScript(text);
  const understood = script.commands.filter(
    (command) =>
      runsTool(command) || command.words.length === 0 || (prints(command) && !command.isCaptured),
  );
  const isHidden = [...text.matchAll(CHANGES_TOPICS)].some(
    ({ index }) => !understood.some(({ pos, end }) => pos <= index && index < end),
  );
  if (isHidden || understood.some(({ words }) => words[0] === "xargs"))
    contents.unknown(
      MORE_TOPICS,
      line,
      "this script builds commands for topics, which are not applied",
    );
  return understood.filter(runsTool).flatMap(({ words, pos }) =>
    words
      .join(" ")
      .split(/(?=kafka-(?:topics|configs))/)
      .map((command) => ({ command, isConditional: script.isConditional(pos) })),
  );
}

/** Returns the deletions in the script, which may also affect the topics of other jobs. */
export function addCreatedTopics(
  script: Entry,
  environment: readonly Entry[],
  contents: FileContents,
  addresses: Addresses,
): Deletion[] {
  const { line } = script;
  const deletions: Deletion[] = [];
  const text = flattened(script, environment);
  const created = new Map<string, string>();
  for (const { command, isConditional } of toolCalls(text, line, contents)) {
    const words = wordsOf(command);
    const after = (flag: string) => words.filter((_, i) => words[i - 1] === flag);
    const [address = ""] = [...after("--bootstrap-server"), ...after("--zookeeper")];
    const destination = destinationOf(address, addresses);
    if (destination === "other") continue;
    addUnreadFlags(command, line, contents);
    const [topic] = after("--topic");
    if (words.includes("--delete"))
      deletions.push({ pattern: topic ?? "", line, recreated: new Set() });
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
    const [partitions = size("--partitions"), factor = size("--replication-factor")] = sizesOf(
      size("--replica-assignment"),
    );
    contents.addTopic(topic, lineOf("--topic"), partitions, factor);
    for (const { recreated } of deletions) recreated.add(topic);
    if (destination === "unknown")
      contents.unknown(
        topicExists(topic),
        line,
        `${topic} is created on ${address}, which may be another cluster`,
      );
    else if (isConditional)
      contents.unknown(topicExists(topic), line, `${topic} is created only under a condition`);
    const settings = after("--config").join();
    if ((created.get(topic) ?? settings) !== settings)
      contents.unknown(
        { keys: topicSettings(topic).keys },
        line,
        `${topic} is created with different settings`,
      );
    created.set(topic, settings);
    for (const pair of after("--config")) addSetting(topic, pair, lineOf, contents);
  }
  return deletions;
}

/** An assignment stays one word, even if it has spaces. */
function wordsOf(command: string): string[] {
  return command
    .replace(/["'\\]/g, "")
    .replace(/(?<=\d) *([:,]) *(?=\d)/g, "$1")
    .split(/\s+|(?<=(?:^|\s)--[\w-]+)=/);
}

/** Returns the number of partitions and the replication factor. Both are computed if the assignment is. */
function sizesOf(assignment: Tree | undefined): Tree[] {
  if (assignment === undefined) return [];
  const { text = "", line } = assignment;
  if (!/^\d+([:,]\d+)*$/.test(text)) return [assignment, assignment];
  const factors = text.split(",").map((replicas) => replicas.split(":").length);
  return [factors.length, Math.min(...factors)].map((count) => ({ text: `${count}`, line }));
}

function addUnreadFlags(command: string, line: number, contents: FileContents): void {
  const words = wordsOf(command);
  const isAltering = words.includes("--alter") && !/SCRAM|users|clients/.test(command);
  if (isAltering || words.includes("--replica-assignment")) {
    contents.unknown(
      MORE_TOPICS,
      line,
      `${isAltering ? "--alter" : "the placement of --replica-assignment"} in this command is not applied`,
    );
  }
  const hasHiddenFlags = words.some(
    (word, i) => i > 0 && /^[$`]/.test(word) && !/^--(?!create|if-not)|^$/.test(words[i - 1] ?? ""),
  );
  const isTool = command.startsWith("kafka-topics");
  if (isTool && hasHiddenFlags && !/--(list|describe)/.test(command))
    contents.warnComputed(line, "a part of this command", MORE_TOPICS);
}

function addSetting(
  topic: string,
  pair: string,
  lineOf: (word: string) => number,
  contents: FileContents,
): void {
  const [, name, value = ""] = /^([\w.]+)=(.+)$/.exec(pair) ?? [];
  const owner = { place: "topic", topic } as const;
  if (name === undefined)
    contents.warnComputed(lineOf("--config"), "--config", topicSettings(topic));
  else if (/[$`]/.test(value))
    contents.warnComputed(lineOf(name), name, unknownSetting(name, owner));
  else contents.entries.push({ name, value, line: lineOf(name), ...owner, isVerbatim: true });
}

/** Returns the lines of the command that creates `topic`, in a script that starts at `start`. */
function linesOfCommand(topic: string, start: number, contents: FileContents): number[] {
  const namesIn = (row: string): string[] =>
    [...row.matchAll(/--topic[\s=",']+([^\s"';,]+)/g)].map(([, name = ""]) => name);
  const found =
    contents.lineWith(
      (row) => namesIn(row).includes(topic) && !/--(describe|delete)/.test(row),
      start,
    ) ?? contents.lineWith((row) => namesIn(row).some((name) => name.includes("$")), start);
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
  if (/[$`{]/.test(value))
    contents.warnComputed(line, "a part of this list of topics", MORE_TOPICS);
  for (const item of value.replace(/["']/g, "").split(/[\s,;]+(?=[\w.-]+:)/)) {
    const [topic = "", partitions, factor, policy] = item.trim().replace(/,$/, "").split(":");
    if (!TOPIC_NAME.test(topic)) continue;
    const size = (text: string | undefined) => (text ? { text, line } : undefined);
    contents.addTopic(topic, line, size(partitions), size(factor));
    if (policy)
      contents.entries.push({ name: "cleanup.policy", value: policy, line, place: "topic", topic });
  }
}
