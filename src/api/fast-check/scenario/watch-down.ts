/** Observes how many brokers, racks and zones the faults of a trial really keep down at once. */

import { UNITS } from "../../../faults/max-down.ts";
import { effectsOf, type Fault } from "../../../faults/plan.ts";
import { DownLimit, exactly } from "../../../trial/down/down-limit.ts";
import { DownNodes } from "../../../trial/down/down-nodes.ts";
import { domainsOf, layoutOf } from "../../../trial/down/layout.ts";
import type { Trial } from "../../../trial/trial.ts";
import { plural } from "../../../util/numbers.ts";
import type { MaxDown } from "../fault-plan-options.ts";

export interface Downtime {
  /** True if a fault began while more was down than `maxDown` allows, as after a slow restart. */
  exceedsLimit: boolean;
  /** For each event such as `1 zone down`, whether the trial had it. */
  readonly events: Map<string, boolean>;
}

/** Call it before the trial starts. The result changes as the trial runs. */
export function watchDown(trial: Trial, maxDown: MaxDown | undefined): Downtime {
  const { world, injector, scenario } = trial;
  const layout = layoutOf(scenario);
  const limit = maxDown && new DownLimit(layout, maxDown);
  const goals = UNITS.flatMap((unit) => {
    const count = maxDown ? maxDown[unit] : Math.min(1, layout[unit].length);
    if (!count) return [];
    const event = `${plural(count, unit.slice(0, -1))} down`;
    return { event, count, domains: domainsOf(layout, unit) };
  });
  const downtime = { exceedsLimit: false, events: new Map(goals.map((one) => [one.event, false])) };
  const down = new DownNodes(trial, layout);
  world.observers.on("FaultStarted", (started) => {
    const active = [...injector.inForce, started];
    if (limit?.allows([exactly(down.with(started.targets))]) === false)
      downtime.exceedsLimit = true;
    const out = active.flatMap((one) => (takesOut(one.fault) ? one.targets : []));
    const isOut = (name: string): boolean => out.includes(name) || !layout.servers.includes(name);
    for (const { event, count, domains } of goals)
      if (domains.filter(({ nodes }) => nodes.every(isOut)).length >= count)
        downtime.events.set(event, true);
  });
  return downtime;
}

/** False for a fault under which its targets may go on working. */
function takesOut(fault: Fault): boolean {
  const { node, link } = effectsOf(fault);
  const isIsolated = link?.hindrance === "blocked" && !("peers" in fault && fault.peers !== null);
  return isIsolated || (node?.stopsAs !== undefined && !node.diesAtDiskStep);
}
