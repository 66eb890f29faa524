/** Adapts a story to the board: its clusters become sides, and its blocks become steps. */

import { parseStory, type StoryBlock, type StoryPart } from "../../../stories/format.ts";
import type { Action, Scene } from "../engine/tape.ts";

export interface Story {
  readonly id: string;
  /** Excludes the first line, which is the title. */
  readonly parts: readonly StoryPart[];
  readonly blocks: readonly StoryBlock[];
  readonly clusters: readonly StoryCluster[];
}

export interface StoryCluster {
  /** Empty if there is only one cluster. */
  readonly name: string;
  readonly scene: Scene;
}

const CLUSTER = /^cluster(?: ([a-z][\w.-]*):)?(.*)$/;

/** Means "as soon as the previous action has finished". */
const NEXT = -1;

export function readStory(id: string, text: string): Story {
  const parts = parseStory(text);
  const blocks = parts.filter((part) => part.kind === "commands");
  const commands = blocks.flatMap((block) => block.commands.map((command) => command.text));
  const clusters = commands.flatMap((command) => {
    const match = CLUSTER.exec(command);
    return match === null ? [] : [{ name: match[1] ?? "", scene: [`cluster${match[2] ?? ""}`] }];
  });
  return { id, parts, blocks, clusters };
}

/** Returns a story's paragraphs without the rule codes, which matter only to people checking the model. */
export function proseOf({ parts }: Story): string[] {
  return parts.flatMap(({ kind, lines }) =>
    kind === "prose" ? lines.join(" ").replace(/ \[[A-Z]+-\d[^\]]*\]/g, "") : [],
  );
}

/** Returns a block's actions for all clusters. */
export function actsOf(block: StoryBlock): Action[] {
  return block.commands
    .filter(({ text }) => !CLUSTER.test(text))
    .map(({ text }) => [NEXT, text] as const);
}

/** Filters actions for one cluster. For example, `old: kill b2` applies only to `old`. */
export function actsFor(cluster: string, actions: readonly Action[]): Action[] {
  return actions.flatMap(([at, command]) => {
    const only = /^([a-z][\w.-]*): (.*)$/.exec(command);
    if (only === null) return [[at, command] as const];
    return only[1] === cluster ? [[at, only[2] as string] as const] : [];
  });
}
