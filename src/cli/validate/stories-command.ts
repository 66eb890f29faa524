/** `trial stories` runs the data-driven protocol stories, shows one in full, or rewrites their expected output. */
import { writeOutput } from "../../campaign/files/output-file.ts";
import { OWN_FILE } from "../../campaign/files/output-kinds.ts";
import { StoryError } from "../../stories/arguments.ts";
import { DIVIDER, parseStory, storyTitle } from "../../stories/format.ts";
import { runStory, type StoryDifference } from "../../stories/story.ts";
import { paint, screenWidth, wrap } from "../../ui/report/terminal/text.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { playOn, releaseOfStories } from "./stories-on-release.ts";
import { findStory, type StoryFile, shippedStories } from "./story-files.ts";

export interface StoriesOptions {
  readonly kafka?: string;
  readonly rewrite?: boolean;
  readonly show?: boolean;
  readonly json?: boolean;
}

interface StoryReport {
  readonly name: string;
  readonly title: string;
  readonly blocks: number;
  readonly differences: readonly StoryDifference[];
}

/** The longest name of a shipped story, plus two spaces. */
const NAME_WIDTH = 36;

export function storiesCommandLine(
  names: readonly string[],
  options: StoriesOptions,
  io: Io,
): ExitCode {
  if (options.show === true && options.rewrite === true)
    throw new UsageError("--rewrite: cannot be combined with --show");
  const stories =
    names.length === 0 ? shippedStories() : names.map((name) => findStory(name, io.cwd));
  if (options.kafka !== undefined) return runOnRelease(options.kafka, stories, options, io);
  const reported: StoryReport[] = [];
  for (const story of stories) reported.push(runOne(story, options, io));
  const different = reported.filter(({ differences }) => differences.length > 0);
  if (options.json === true) io.out(`${JSON.stringify({ stories: reported })}\n`);
  else if (options.show !== true && options.rewrite !== true && reported.length > 1) {
    const number = different.length === 0 ? "all" : `${reported.length - different.length}`;
    io.out(`\n${reported.length} stories, ${number} passed. Use --show to print one in full.\n`);
  }
  return different.length === 0 || options.rewrite === true ? ExitCode.HELD : ExitCode.VIOLATED;
}

function runOnRelease(
  kafka: string,
  stories: readonly StoryFile[],
  options: StoriesOptions,
  io: Io,
): ExitCode {
  if (options.rewrite === true) {
    throw new UsageError(
      "--rewrite: cannot be combined with --kafka, which changes the story's clusters",
    );
  }
  const release = releaseOfStories(kafka);
  const say = options.json === true ? io.err : io.out;
  const reported = stories.map((story) => {
    const played = playOn(release, story);
    const words = `${played.outcome} on Kafka ${release.name}${"why" in played ? `: ${played.why}` : ""}`;
    if (options.show === true && "text" in played) say(`${proseFitted(played.text)}\n`);
    else say(`${story.name.padEnd(NAME_WIDTH)}${wrap(words, screenWidth(), NAME_WIDTH)}\n`);
    return { name: story.name, ...played };
  });
  if (options.json === true)
    io.out(`${JSON.stringify({ kafka: release.name, stories: reported })}\n`);
  return reported.some(({ outcome }) => outcome === "stopped") ? ExitCode.VIOLATED : ExitCode.HELD;
}

function runOne(story: StoryFile, options: StoriesOptions, io: Io): StoryReport {
  const say = options.json === true ? io.err : io.out;
  const colors = paint(io.color);
  try {
    const { differences, text, blocks } = runStory(story.text);
    const title = storyTitle(parseStory(story.text));
    if (options.show === true) say(`${proseFitted(text)}\n`);
    else if (options.rewrite === true ? text === story.text : differences.length === 0)
      say(`${story.name.padEnd(NAME_WIDTH)}${wrap(title, screenWidth(), NAME_WIDTH)}\n`);
    else if (options.rewrite === true) {
      if (io.outputs.attempt(() => writeOutput(story.path, text, OWN_FILE, story.name)))
        say(`${story.name.padEnd(NAME_WIDTH)}rewritten\n`);
    } else {
      say(`${colors.red(story.name)}\n`);
      for (const difference of differences) say(formatDifference(difference, colors));
    }
    return { name: story.name, title, blocks, differences };
  } catch (error) {
    if (error instanceof StoryError) throw new UsageError(`${story.name}: ${error.message}`);
    throw error;
  }
}

/** Wraps the commentary to the screen width. Commands and their output are left unchanged. */
function proseFitted(text: string): string {
  const parts = text.split("\n\n").map((part) => {
    const isTooWide = part.split("\n").some((line) => line.length > screenWidth());
    if (!isTooWide || part.split("\n").includes(DIVIDER)) return part;
    return wrap(part, screenWidth(), 0);
  });
  return parts.join("\n\n");
}

function formatDifference(
  { line, expected, got }: StoryDifference,
  colors: ReturnType<typeof paint>,
): string {
  const lines = [`  line ${line}:`];
  for (const text of expected) if (!got.includes(text)) lines.push(colors.red(`    - ${text}`));
  for (const text of got) if (!expected.includes(text)) lines.push(colors.green(`    + ${text}`));
  if (lines.length === 1) lines.push("    the same lines, but in a different order or repeated");
  return `${lines.join("\n")}\n`;
}
