/** Derives the clusters on the board, and what each one runs, from the page's state. */
import type { Action, Scene } from "../engine/tape.ts";
import { lessonNamed } from "../lessons/lessons.ts";
import { actionsVersus } from "./comparison.ts";
import type { LinkState } from "./link.ts";
import { type Problem, problemIn } from "./problem.ts";
import { type Settings, sceneOf, settingsProblem } from "./settings.ts";
import { actsFor, actsOf, type Story } from "./story.ts";

export interface Plan {
  /** The name of a story's cluster, or empty if there is only one. */
  readonly name: string;
  readonly scene: Scene;
  readonly actions: readonly Action[];
  /** For each block of a story that has been played, the number of actions up to its end. */
  readonly blocks: readonly number[];
  /** Why this cluster cannot run. */
  readonly problem: Problem | null;
}

export function plansOf(place: LinkState, story: Story | null): Plan[] {
  const { settings, versus, actions } = place;
  if (story !== null) {
    const played = story.blocks.slice(0, place.story?.blocks);
    return story.clusters.map(({ name, scene }) => {
      const script = played.map((block) => actsFor(name, actsOf(block)));
      const blocks = script.map((_, i) => script.slice(0, i + 1).flat().length);
      return {
        name,
        scene,
        actions: [...script.flat(), ...actsFor(name, actions)],
        blocks,
        problem: null,
      };
    });
  }
  const stage = lessonNamed(place.lesson)?.stage;
  const planOf = (changes: Partial<Settings>): Plan => {
    const problem = settingsProblem(settings, stage, changes);
    const scene = sceneOf({ ...settings, ...changes }, stage);
    return { name: "", scene, actions, blocks: [], problem };
  };
  if (versus === null) return [planOf({})];
  const other = planOf(versus);
  try {
    return [planOf({}), { ...other, actions: actionsVersus(actions, settings, versus) }];
  } catch (error) {
    return [planOf({}), { ...other, problem: other.problem ?? problemIn(error) }];
  }
}
