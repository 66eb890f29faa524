/** The ways to shorten a result screen. None of them drops a harm, a cause, a figure or a warning. */
import { STORY_EVENTS } from "../../../trial/story/short-story.ts";

/** The height that a screen aims for. */
export const SCREEN_LINES = 25;

export interface Layout {
  /** How many events the story gets. */
  readonly events: number;
  /** Rows take their brief form, and spare commands are left out. */
  readonly isBrief: boolean;
}

/** The fewest events that are still a story. */
const FEWEST_EVENTS = 3;

/** Returns the layouts from the fullest to the tightest. A screen that fits none of them gets the last. */
export function layouts(): Layout[] {
  const stories = (most: number, fewest: number): number[] =>
    Array.from({ length: most - fewest + 1 }, (_, i) => most - i);
  return [
    ...stories(STORY_EVENTS, FEWEST_EVENTS + 3).map((events) => ({ events, isBrief: false })),
    ...stories(STORY_EVENTS, FEWEST_EVENTS).map((events) => ({ events, isBrief: true })),
  ];
}
