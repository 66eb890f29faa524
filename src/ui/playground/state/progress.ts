/** Finds how far a lesson or a story has come, from the actions and the time alone. */
import type { Action } from "../engine/tape.ts";
import { type Lesson, Seen, timesOf } from "../lessons/lesson.ts";
import type { Course } from "./course.ts";
import { type LinkState, settingsOf } from "./link.ts";

export interface Progress {
  /** The number of steps that are complete at the time being viewed. */
  readonly step: number;
  /** True if the run is not the one that the lesson or the story describes. */
  readonly isOffPath: boolean;
  /** When the current step ends, if its actions have been taken. */
  readonly endsAt: number | null;
}

function isSame([at, command]: Action, other: Action | undefined): boolean {
  return other?.[0] === at && other[1] === command;
}

export function lessonProgress(
  lesson: Lesson,
  place: LinkState,
  course: Course,
  t: number,
): Progress {
  const { actions, settings } = place;
  if (JSON.stringify(settings) !== JSON.stringify(settingsOf(lesson.id)))
    return { step: 0, isOffPath: true, endsAt: null };
  const steps = timesOf(lesson);
  const path = steps.flatMap((step) => step.actions);
  const stray = actions.find((action, i) => !isSame(action, path[i]));
  const followed = stray === undefined ? actions.length : actions.indexOf(stray);
  let count = 0;
  const taken = steps.filter((step) => (count += step.actions.length) <= followed);
  const over = taken.filter(({ end }) => end <= Math.min(t, course.now, stray?.[0] ?? t));
  const untrue = over.findIndex(({ end }, i) => !lesson.steps[i]?.fact(new Seen(course, end)));
  const isPartial = taken.flatMap((step) => step.actions).length !== actions.length;
  // If the clock has run on after the last step, its result may no longer describe the board.
  const last = over.length === taken.length ? lesson.steps[over.length - 1] : undefined;
  const isOffPath = isPartial || untrue >= 0 || last?.fact(new Seen(course, t)) === false;
  const step = untrue < 0 ? over.length : untrue;
  return { step, isOffPath, endsAt: isOffPath ? null : (taken[step]?.end ?? null) };
}

/** `ends` has the time at which each block that has been played ends. */
export function storyProgress(
  ends: readonly number[],
  { actions }: LinkState,
  t: number,
): Progress {
  const { length: step } = ends.filter((end) => end <= t);
  const isOffPath = actions.length > 0;
  return { step, isOffPath, endsAt: isOffPath ? null : (ends[step] ?? null) };
}
