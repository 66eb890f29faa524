/** Plays each lesson to the end and verifies the facts that it teaches. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { distinctBy } from "../../../util/group-by.ts";
import { subset } from "../../../util/testing/samples.ts";
import { Live } from "../engine/live.ts";
import { actsFor, actsOf, readStory } from "../state/story.ts";
import { LANGUAGES } from "../texts/languages.ts";
import { statusWords } from "../texts/wording.ts";
import { SEEN_IN } from "./glossary.ts";
import { LESSONS, lessonNamed } from "./lessons.ts";
import { playLesson } from "./play-lesson.ts";
import { STORIES } from "./stories.ts";

function storyNamed(id: string) {
  const folder = join(import.meta.dirname, "../../../../scenarios/stories");
  const file = readdirSync(folder).find((name) => name.replace(/^\d+-|\.txt$/g, "") === id);
  return readStory(id, readFileSync(join(folder, file ?? id), "utf8"));
}

describe("lessons", () => {
  it.each(LESSONS)("$id", (lesson) => {
    const seen = playLesson(lesson);
    expect(lesson.steps.map(({ fact }, i) => fact(seen[i] as (typeof seen)[number]))).toEqual(
      lesson.steps.map(() => true),
    );
    // No command in any step is rejected.
    const printed = seen.at(-1)?.course.of("printed") ?? [];
    expect(printed.flatMap(({ lines }) => lines).join()).toMatch(
      /^(requested|(init|begin|commit|abort): done|,)*$/,
    );
    const { records } = seen.at(-1).frame;
    const harmed = records.filter(({ state, isDuplicated }) => state === "lost" || isDuplicated);
    const harmsD = ["unclean-election", "acks-1", "duplicates"].includes(lesson.id);
    expect(harmed.map(({ word }) => word)).toEqual(harmsD ? ["d"] : []);
  });

  it("cover every glossary term", () => {
    for (const { words } of Object.values(LANGUAGES)) {
      expect(Object.keys(words)).toEqual(Object.keys(SEEN_IN));
    }
    for (const id of Object.values(SEEN_IN)) expect(lessonNamed(id), id).not.toBeNull();
  });

  it("ask their question before the decisive block of each story", () => {
    for (const { id, block, right } of STORIES) {
      const { blocks } = storyNamed(id);
      expect(blocks.length, id).toBeGreaterThan(block);
      for (const { stories } of Object.values(LANGUAGES)) {
        expect(stories[id]?.answers, id).toHaveProperty([right]);
      }
    }
  });

  it("play a two-cluster story and reach the states that it prints", () => {
    const { blocks, clusters } = storyNamed("kip-101-loss");
    const logs = clusters.map(({ name, scene }) => {
      const live = new Live(scene);
      live.play(actsFor(name, blocks.flatMap(actsOf)), 0);
      const [partition] = live.reel().frames.at(-1)?.partitions ?? [];
      return partition?.replicas.map(({ log }) => log.map(([, word]) => word).join(" "));
    });
    expect(logs).toEqual([
      ["a", "a", "a"],
      ["a b", "a b", "a b"],
    ]);
  });

  it.each(subset(STORIES, ({ id }) => id === "session-moved"))(
    "word every status of the story $id",
    ({ id }) => {
      const { blocks, clusters } = storyNamed(id);
      for (const { name, scene } of clusters) {
        const live = new Live(scene);
        live.play(actsFor(name, blocks.flatMap(actsOf)), 0);
        const frames = distinctBy(live.reel().frames, ({ status }) => JSON.stringify(status));
        for (const frame of frames)
          for (const texts of Object.values(LANGUAGES))
            expect(statusWords(texts, frame).join()).not.toMatch(
              /broker \?|\{|undefined|broker -1/i,
            );
      }
    },
  );

  it("link only to stories that the page has", () => {
    const ids = STORIES.map(({ id }) => id);
    expect(LESSONS.filter(({ story }) => story !== undefined && !ids.includes(story))).toEqual([]);
  });

  it.each(Object.entries(LANGUAGES))("have the same answers and messages in %s", (_, texts) => {
    const paths = (value: unknown): string[] =>
      typeof value === "object"
        ? Object.entries(value).flatMap(([key, part]) =>
            paths(part).map((rest) => `${key}.${rest}`),
          )
        : [""];
    const { prose: _prose, ...messages } = texts;
    expect(paths(messages).sort()).toEqual(paths(LANGUAGES["en"]).sort());
    for (const { id, steps } of LESSONS) {
      const words = texts.lessons[id];
      expect(words?.steps.length, id).toBe(steps.length);
      steps.forEach(({ right }, i) => {
        const answers = words?.steps[i]?.answers;
        if (right === undefined) expect(answers, id).toBeUndefined();
        else expect(answers, id).toHaveProperty([right]);
      });
    }
  });
});
