/** All lessons, in course order. */
import { CONTROLLERS, GROUPS, ONCE } from "./groups.ts";
import type { Chapter, Lesson } from "./lesson.ts";
import { RECORDS } from "./records.ts";
import { ACKNOWLEDGED, REPLICAS } from "./replication.ts";

export const CHAPTERS: readonly Chapter[] = [
  RECORDS,
  REPLICAS,
  ACKNOWLEDGED,
  GROUPS,
  ONCE,
  CONTROLLERS,
];

export const LESSONS: readonly Lesson[] = CHAPTERS.flatMap(({ lessons }) => lessons);

export function lessonNamed(id: string | null): Lesson | null {
  return LESSONS.find((lesson) => lesson.id === id) ?? null;
}
