/** Finds story files: the shipped ones by name, any other by path. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { packageRoot, placeOfFile, readText } from "../../campaign/library.ts";
import { nearest } from "../../util/nearest.ts";
import { UsageError } from "../../util/usage-error.ts";

export interface StoryFile {
  /** The name or path as given on the command line. */
  readonly name: string;
  readonly path: string;
  readonly text: string;
}

function folder(): string {
  return join(packageRoot(), "scenarios", "stories");
}

function shippedNames(): string[] {
  return readdirSync(folder())
    .filter((name) => name.endsWith(".txt"))
    .map((name) => name.slice(0, -".txt".length))
    .sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
}

export function shippedStories(): StoryFile[] {
  return shippedNames().map((name) => findStory(name, "."));
}

/** A shipped story by its name, with or without the number, or any other by its path. */
export function findStory(argument: string, cwd: string): StoryFile {
  if (/[/\\]|\.txt$/.test(argument)) {
    const path = placeOfFile(argument, cwd);
    return { name: argument, path, text: readText(path, argument, "story") };
  }
  const names = shippedNames();
  const [, number = "", word = ""] = /^(\d+-)?(.*)$/s.exec(argument) ?? [];
  const name = names.find((one) => one.startsWith(number) && one.replace(/^\d+-/, "") === word);
  if (name === undefined) {
    const plain = names.map((one) => one.replace(/^\d+-/, "")).sort();
    const near = nearest(argument, plain);
    const hint = near === null ? `Known: ${plain.join(", ")}.` : `Did you mean "${near}"?`;
    throw new UsageError(`no story "${argument}". ${hint} A path must end in .txt.`);
  }
  const path = join(folder(), `${name}.txt`);
  return { name, path, text: readText(path, argument, "story") };
}
