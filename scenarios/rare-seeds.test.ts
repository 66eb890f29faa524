/**
 * Situations that few swarm seeds reach, and that the checks once got wrong. Each seed must still reach its
 * situation and pass. If a change to the model moves a seed, search for another one with `tryRareSeed`.
 */
import { expect, it } from "vitest";
import { SITUATIONS, tryRareSeed } from "./support/rare-situations.ts";

it.each(SITUATIONS)("$cluster, seed $seed: $title", (situation) => {
  const { isReached, result } = tryRareSeed(situation, situation.seed);
  expect(result.violations).toEqual([]);
  expect({ isReached, verdict: result.verdict }).toEqual({ isReached: true, verdict: "held" });
});
