/** The search strategies that `trial variants` compares. */
import type { ResolvedScenario } from "../../scenario/scenario.ts";

export const SEARCHES = {
  swarm: "injects faults at critical protocol steps, and slows links in turn (PCT)",
  blind: "injects faults at random times, regardless of the cluster's state",
} as const;
export type SearchName = keyof typeof SEARCHES;
export const SEARCH_NAMES = Object.keys(SEARCHES) as readonly SearchName[];

/** Adapts a scenario to a search strategy. A scenario without a nemesis is returned unchanged. */
export function searchedScenario(name: SearchName, resolved: ResolvedScenario): ResolvedScenario {
  const { scenario, drawn } = resolved;
  const { nemesis } = scenario;
  if (nemesis === undefined || name !== "blind") return resolved;
  return { scenario: { ...scenario, nemesis: { ...nemesis, reactive: false } }, drawn };
}
