/**
 * The story file format: commentary, and blocks of commands with their expected output.
 *
 *     A paragraph that explains what to look for.
 *
 *     produce orders a
 *     ----
 *     a: offset 0
 *
 * A paragraph that ends with the line `----` holds commands, and the lines up to the next empty
 * line are their output. Everything else is commentary. Among commands, a line that starts with `#`
 * is a comment. The format follows the data-driven tests of etcd/raft.
 */

/** Separates the commands of a block from their output. */
export const DIVIDER = "----";

export interface StoryCommand {
  /** 1-based line in the file. */
  readonly line: number;
  readonly text: string;
}

export interface StoryBlock {
  readonly kind: "commands";
  /** The lines above the divider, including comments. */
  readonly lines: readonly string[];
  readonly commands: readonly StoryCommand[];
  readonly expected: readonly string[];
  /** 1-based line of the first expected line. */
  readonly expectedLine: number;
}

export interface StoryProse {
  readonly kind: "prose";
  readonly lines: readonly string[];
}

export type StoryPart = StoryBlock | StoryProse;

/** Splits a story into its parts. `formatStory` is the inverse. */
export function parseStory(text: string): StoryPart[] {
  const lines = text.replace(/\n+$/, "").split("\n");
  const parts: StoryPart[] = [];
  let at = 0;
  while (at < lines.length) {
    if (lines[at] === "") {
      at++;
      continue;
    }
    const begin = at;
    while (at < lines.length && lines[at] !== "" && lines[at] !== DIVIDER) at++;
    const paragraph = lines.slice(begin, at);
    if (lines[at] !== DIVIDER) {
      parts.push({ kind: "prose", lines: paragraph });
      continue;
    }
    const expectedLine = ++at + 1;
    const output = at;
    while (at < lines.length && lines[at] !== "") at++;
    const commands: StoryCommand[] = [];
    paragraph.forEach((line, i) => {
      const command = line.trim();
      if (command !== "" && !command.startsWith("#")) {
        commands.push({ line: begin + i + 1, text: command });
      }
    });
    const expected = lines.slice(output, at);
    parts.push({ kind: "commands", lines: paragraph, commands, expected, expectedLine });
  }
  return parts;
}

/** Formats a story with new `outputs`, one list of lines per command block. */
export function formatStory(
  parts: readonly StoryPart[],
  outputs: readonly (readonly string[])[],
): string {
  let block = 0;
  const written = parts.map((part) => {
    if (part.kind === "prose") return part.lines.join("\n");
    return [...part.lines, DIVIDER, ...(outputs[block++] ?? [])].join("\n");
  });
  return `${written.join("\n\n")}\n`;
}

/** Splits `cluster old: ...` and `old: kill b1` into the cluster's name, which may be empty, and the command. */
export function splitCommand(text: string) {
  const created = /^cluster\b(?: ([a-z][\w.-]*):)?(.*)$/.exec(text);
  if (created !== null) {
    return { cluster: created[1] ?? "", command: `cluster${created[2]}`, createsCluster: true };
  }
  const [, cluster = "", command = text] = /^([a-z][\w.-]*): (.*)$/.exec(text) ?? [];
  return { cluster, command, createsCluster: false };
}

/** The first line of commentary. */
export function storyTitle(parts: readonly StoryPart[]): string {
  for (const part of parts) if (part.kind === "prose") return part.lines[0] as string;
  return "";
}
