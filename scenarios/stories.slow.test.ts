/** Runs the shipped stories. `trial stories --rewrite` updates their expected output. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { runStory } from "../src/stories/story.ts";

const FOLDER = join(import.meta.dirname, "stories");
const FILES = readdirSync(FOLDER)
  .filter((name) => name.endsWith(".txt"))
  .sort();

describe("stories", () => {
  it.each(FILES)("%s", (name) => {
    const text = readFileSync(join(FOLDER, name), "utf8");
    const reported = runStory(text);
    expect(reported.blocks).toBeGreaterThan(1);
    expect(text, "every shipped story declares its findings").toMatch(/^findings\n----\n/m);
    expect(reported.text).toBe(text);
  });
});
