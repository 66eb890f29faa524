/** Reads topics that YAML declares as data, as in a chart's values or in Ansible's variables. */

import { isSimulated } from "../../../src/scenario/settings/names/spelling.ts";
import { type FileContents, TOPIC_NAME } from "../contents.ts";
import { type Entry, readProperties } from "../text/properties.ts";
import { at, fieldsOf, leavesOf, type Tree, textAt } from "../text/tree.ts";
import { MORE_TOPICS, unknownSetting } from "../unknown.ts";

const FACTOR = /^(replication(.?factor)?|replicas)$/i;
const PARTITIONS = /^(num.?)?partitions?(.?count)?$/i;

/** The sizes of a topic that states none. */
interface Sizes {
  readonly partitions?: Tree | undefined;
  readonly factor?: Tree | undefined;
}

function fieldLike(tree: Tree, pattern: RegExp): Tree | undefined {
  return fieldsOf(tree).find(([key]) => pattern.test(key))?.[1];
}

/** Returns the topics in a list, or in a map by name. */
export function topicsIn(listed: Tree | undefined): (readonly [string, Tree])[] {
  const named = listed?.items?.map(
    (one) =>
      [
        fieldLike(one, /^topic.?name$/i)?.text ?? textAt(one, "name") ?? textAt(one, "topic") ?? "",
        one,
      ] as const,
  );
  return (named ?? fieldsOf(listed)).filter(([, tree]) => tree.fields !== undefined);
}

/** Reads a map, a list of keys and values, or a text of pairs. */
function settingsOf(topic: Tree): Entry[] {
  const config = fieldLike(topic, /^(configs?|options)$/);
  const own = leavesOf(topic).filter(({ name, key }) => name === key && isSimulated(key, "topic"));
  const pairs = readProperties(config?.text?.replace(/,(?=[\w.]+=)/g, "\n") ?? "");
  const listed = config?.items?.flatMap((one) => {
    const [name, value] = [textAt(one, "key") ?? textAt(one, "name"), at(one, "value")];
    return name === undefined || value?.text === undefined
      ? readProperties(one.text ?? "", one.line)
      : { name, value: value.text, line: value.line };
  });
  return [
    ...pairs.map((one) => ({ ...one, line: config?.line ?? topic.line })),
    ...own,
    ...(listed ?? leavesOf(config)),
  ];
}

/** Returns the lines that it has read. */
export function addDeclaredTopic(
  [topic, tree]: readonly [string, Tree],
  contents: FileContents,
  usual: Sizes = {},
): number[] {
  if (!TOPIC_NAME.test(topic)) {
    contents.warnComputed(tree.line, "this topic's name", MORE_TOPICS);
    return [];
  }
  const factor = fieldLike(tree, FACTOR) ?? usual.factor;
  contents.addTopic(topic, tree.line, fieldLike(tree, PARTITIONS) ?? usual.partitions, factor);
  const settings = settingsOf(tree);
  for (const { name, value, line } of settings) {
    if (!value.includes("{{")) contents.entries.push({ name, value, line, place: "topic", topic });
    else if (isSimulated(name, "topic"))
      contents.warnComputed(line, name, unknownSetting(name, { place: "topic", topic }));
  }
  return [factor?.line ?? 0, ...settings.map(({ line }) => line)];
}

/** Reads each section that is named after topics, if one of them has partitions and a replication factor. */
export function addTopicLists(document: Tree, contents: FileContents): void {
  const isSized = ([, tree]: readonly [string, Tree]): boolean =>
    [FACTOR, PARTITIONS].every((pattern) => fieldLike(tree, pattern)?.text !== undefined);
  for (const [key, section] of fieldsOf(document)) {
    const topics = /topics/i.test(key) ? topicsIn(section) : [];
    if (!topics.some(isSized)) addTopicLists(section, contents);
    else
      for (const one of topics.filter(([, tree]) => textAt(tree, "state") !== "absent"))
        addDeclaredTopic(one, contents);
  }
}
