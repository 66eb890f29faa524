/** Keeps the translations of the stories' prose in step with the story files. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { STORIES } from "../lessons/stories.ts";
import { proseOf, readStory } from "../state/story.ts";
import { LANGUAGES } from "./languages.ts";

const FOLDER = join(import.meta.dirname, "../../../../scenarios/stories");
const FILES = readdirSync(FOLDER);

/** The code spans of each paragraph, which a translation keeps. */
function codeIn(paragraphs: readonly string[]): string[][] {
  return paragraphs.map((text) => [...new Set(text.match(/`[^`]+`/g))].sort());
}

it.each(Object.keys(LANGUAGES).filter((code) => code !== "en"))(
  "stories.%s.json translates the current prose of every story",
  (code) => {
    const { prose = {} } = LANGUAGES[code];
    expect(Object.keys(prose).sort()).toEqual(STORIES.map(({ id }) => id).sort());
    for (const [id, { source, paragraphs }] of Object.entries(prose)) {
      const file = FILES.find((name) => name.replace(/^\d+-|\.txt$/g, "") === id);
      const english = proseOf(readStory(id, readFileSync(join(FOLDER, file), "utf8")));
      const hash = createHash("sha256").update(english.join("\n")).digest("hex").slice(0, 12);
      expect(source, `${file} has changed: update its translation, and then "source"`).toBe(hash);
      expect(codeIn(paragraphs), id).toEqual(codeIn(english));
      for (const text of paragraphs) expect(["", ...english], id).not.toContain(text);
    }
  },
);
