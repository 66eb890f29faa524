/** Keeps the faults of a nemesis within its `maxDown`. */

import type { FaultLimit } from "../../faults/injector.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Micros } from "../../sim/index.ts";
import { DownLimit, exactly } from "./down-limit.ts";
import { DownNodes, type DownSources } from "./down-nodes.ts";
import { layoutOf } from "./layout.ts";

/** Call it before the first fault. Returns undefined if the nemesis has no `maxDown`. */
export function nemesisLimit(
  trial: DownSources & { readonly scenario: Scenario },
  until: Micros,
): FaultLimit | undefined {
  const { world, view, injector, scenario } = trial;
  const maxDown = scenario.nemesis?.maxDown;
  if (maxDown === undefined) return undefined;
  const layout = layoutOf(scenario);
  const limit = new DownLimit(layout, maxDown);
  const down = new DownNodes(trial, layout);
  const release = (): void => injector.releasePostponed();
  world.observers.on("NodeStarted", release);
  world.observers.on("BrokerRegistered", release);
  view.onRegistration(release);
  return { until, allows: (targets) => limit.allows([exactly(down.with(targets))]) };
}
