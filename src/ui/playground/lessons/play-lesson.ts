/** Plays a lesson headlessly from start to finish, for tests. */
import { Live } from "../engine/live.ts";
import { Course } from "../state/course.ts";
import { sceneOf, USUAL } from "../state/settings.ts";
import { type Lesson, Seen, timesOf } from "./lesson.ts";

/** Returns the state at the end of each step. */
export function playLesson(lesson: Lesson): Seen[] {
  const live = new Live(sceneOf({ ...USUAL, ...lesson.settings }, lesson.stage));
  const steps = timesOf(lesson);
  live.play(
    steps.flatMap(({ actions }) => actions),
    steps.at(-1)?.end ?? 0,
  );
  const course = new Course();
  course.take({ id: 1, anew: false, reel: live.reel(), reported: 1, failure: null });
  return steps.map(({ end }) => new Seen(course, end));
}
