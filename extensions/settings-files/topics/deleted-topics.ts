/** Makes the topics that a job deletes unknown: jobs run in any order, and brokers may refuse a deletion. */
import { type FileContents, TOPIC_NAME } from "../contents.ts";
import { MORE_TOPICS, topicExists } from "../unknown.ts";

export interface Deletion {
  /** The value of `--topic`, which Kafka takes as a list of regular expressions. */
  readonly pattern: string;
  readonly line: number;
  /** The topics that the same script creates afterward. */
  readonly recreated: Set<string>;
}

/** Anything but a name is not evaluated, so it may match every topic. */
function mayMatch(pattern: string, topic: string): boolean {
  return pattern
    .split(/[,|]/)
    .some((part) => !TOPIC_NAME.test(part) || new RegExp(`^${part}$`).test(topic));
}

/** Call this after all jobs have created their topics. */
export function addDeletions(deletions: readonly Deletion[], contents: FileContents): void {
  for (const { pattern, line, recreated } of deletions) {
    const topics = new Set(
      contents.shape.flatMap(({ key }) => /^topics\[([\w.-]+)\]/.exec(key)?.[1] ?? []),
    );
    const matching = [...topics].filter((topic) => mayMatch(pattern, topic));
    if (matching.length === 0)
      contents.unknown(MORE_TOPICS, line, "--delete in this command is not applied");
    for (const topic of matching.filter((name) => !recreated.has(name)))
      contents.unknown(topicExists(topic), line, `this script may delete ${topic}`);
  }
}
