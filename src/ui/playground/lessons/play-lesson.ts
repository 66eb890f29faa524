/** Plays a lesson headlessly from start to finish, for tests and the build. */
import { Live } from "../engine/live.ts";
import { Course } from "../state/course.ts";
import { sceneOf, USUAL } from "../state/settings.ts";
import { type Lesson, Seen, timesOf } from "./lesson.ts";

/** Returns the state at the end of each step. */
export function playLesson({ settings, stage, steps }: Lesson): Seen[] {
  const live = new Live(sceneOf({ ...USUAL, ...settings }, stage));
  const course = new Course();
  const actions: (readonly [number, string])[] = [];
  let id = 0;
  return steps.map((step) => {
    const from = live.now;
    const times = timesOf(step, from);
    actions.push(...times.actions);
    live.play(actions, times.end);
    course.take({ id: ++id, anew: false, reel: live.reel(), reported: id, error: null });
    return new Seen(course, from, live.now);
  });
}
