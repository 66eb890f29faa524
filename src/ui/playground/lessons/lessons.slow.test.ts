/** Plays each lesson to the end and verifies the facts that it teaches. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { Live } from "../engine/live.ts";
import { actsFor, actsOf, readStory } from "../state/story.ts";
import { why } from "../state/why.ts";
import { LANGUAGES } from "../texts/languages.ts";
import { SEEN_IN } from "./glossary.ts";
import { LESSONS, lessonNamed } from "./lessons.ts";
import { playLesson } from "./play-lesson.ts";
import { STORIES } from "./stories.ts";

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
  });

  it("end by naming the acknowledged records that were lost, and only those", () => {
    const endings = LESSONS.flatMap((lesson) => {
      const { course } = playLesson(lesson).at(-1);
      const { name, value } = why(course, course.now, 2);
      return name === "lost" ? [`${lesson.id}: ${value}`] : [];
    });
    expect(endings).toEqual(["unclean-election: d", "acks-1: d"]);
  });

  it("cover every glossary term", () => {
    for (const { words } of Object.values(LANGUAGES)) {
      expect(Object.keys(words)).toEqual(Object.keys(SEEN_IN));
    }
    for (const id of Object.values(SEEN_IN)) expect(lessonNamed(id), id).not.toBeNull();
  });

  it("ask their question before the decisive block of each story", () => {
    const folder = join(import.meta.dirname, "../../../../scenarios/stories");
    const files = readdirSync(folder);
    for (const { id, block, right } of STORIES) {
      const file = files.find((name) => name.replace(/^\d+-|\.txt$/g, "") === id);
      const { blocks } = readStory(id, readFileSync(join(folder, file ?? id), "utf8"));
      expect(blocks.length, id).toBeGreaterThan(block);
      for (const { stories } of Object.values(LANGUAGES)) {
        expect(stories[id]?.answers.length, id).toBeGreaterThan(right);
      }
    }
  });

  it("play a two-cluster story and reach the states that it prints", () => {
    const file = join(import.meta.dirname, "../../../../scenarios/stories/02-kip-101-loss.txt");
    const { blocks, clusters } = readStory("kip-101-loss", readFileSync(file, "utf8"));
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

  it.each(Object.entries(LANGUAGES))(
    "have texts in %s with the same number of answers",
    (_, texts) => {
      for (const { id, steps } of LESSONS) {
        const words = texts.lessons[id];
        expect(words?.steps.length, id).toBe(steps.length);
        steps.forEach(({ right }, i) => {
          const answers = words?.steps[i]?.answers ?? [];
          if (right === undefined) expect(answers, id).toEqual([]);
          else expect(answers.length, id).toBeGreaterThan(right);
        });
      }
    },
  );
});
