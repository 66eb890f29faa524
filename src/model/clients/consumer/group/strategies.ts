/** The assignors for `partition.assignment.strategy` and their rebalance protocols [GRP-74]. */
import { type Assign, assignRanges, assignRoundRobin } from "./assignors.ts";
import { assignCooperatively, assignStickily } from "./sticky-assignor.ts";

interface Strategy {
  readonly assign: Assign;
  /** Members may keep partitions while they join. */
  readonly cooperative: boolean;
}

export const STRATEGIES = {
  range: { assign: assignRanges, cooperative: false },
  roundrobin: { assign: assignRoundRobin, cooperative: false },
  sticky: { assign: assignStickily, cooperative: false },
  "cooperative-sticky": { assign: assignCooperatively, cooperative: true },
} as const satisfies { readonly [name: string]: Strategy };

export type StrategyName = keyof typeof STRATEGIES;

export const STRATEGY_NAMES = Object.keys(STRATEGIES) as StrategyName[];

/** Returns the assignors in order of preference. Throws RangeError on an unknown name. */
export function strategiesOf(setting: string): StrategyName[] {
  const names = setting.split(",").map((name) => name.trim());
  for (const name of names) {
    if (name in STRATEGIES) continue;
    throw new RangeError(`no assignor "${name}" among ${STRATEGY_NAMES.join(", ")}`);
  }
  return names as StrategyName[];
}

/** Cooperative rebalancing is used only if all assignors support it. */
export function isCooperative(names: readonly StrategyName[]): boolean {
  return names.every((name) => STRATEGIES[name].cooperative);
}
