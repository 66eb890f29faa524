/** Generates outages of whole brokers, racks and zones, timed by the scenario's own timeouts. */

import { UNITS } from "../../../faults/max-down.ts";
import { brokerConfigs } from "../../../scenario/facts.ts";
import type { Step } from "../../../scenario/situations/pattern.ts";
import type { Dice } from "../../../scenario/situations/schedule.ts";
import { MILLISECOND, type Micros } from "../../../sim/index.ts";
import { domainsOf } from "../../../trial/down/layout.ts";
import type { FaultPlanOptions } from "../fault-plan-options.ts";
import { longFaultsOf } from "../long-faults.ts";
import type { PlanLimit } from "./plan-limit.ts";
import type { Site } from "./site.ts";

export interface OutageLimits {
  readonly site: Site;
  readonly load: Micros;
  readonly maxFaults: number;
  readonly given: FaultPlanOptions;
  /** Null without `maxDown`. */
  readonly limit: PlanLimit | null;
}

/**
 * Some targets fail together or one during the outage of another. If the load has room, others fail once
 * those are back.
 */
export function drawOutages(limits: OutageLimits, dice: Dice): Step[] {
  const { site, load, maxFaults, limit } = limits;
  const { session } = site.layout;
  const steps: Step[] = [];
  let at = 0;
  do {
    const targets = drawTargets(limits, dice);
    const room = maxFaults - steps.length;
    // The targets beyond `maxFaults` share a fault, which a list of the user's targets does not allow.
    const shared = limits.given.targets ? targets[room - 1] : targets.slice(room - 1).join(", ");
    const duration = drawDuration(limits, dice);
    const spread = dice.pick([0, Math.min(duration, load) / 4, Math.min(duration, load) / 2]);
    const effect = dice.pick(["down", "down", "crash", "cut"] as const);
    for (const [i, target] of [
      ...targets.slice(0, room - 1),
      ...(shared ? [shared] : []),
    ].entries())
      steps.push({ effect, target, at: at + (i === 0 ? 0 : dice.between(0, spread)), duration });
    at += spread + duration + (limit?.recovery ?? dice.between(0, session));
  } while (steps.length < maxFaults && at + session < load && dice.pick([true, false]));
  return steps;
}

/** Most outages take down as much as the limit allows. Without a limit, they have one or two targets. */
function drawTargets(limits: OutageLimits, dice: Dice): string[] {
  const { limit } = limits;
  const rest = [...dice.pick(candidatesOf(limits))];
  const most = limit === null ? dice.pick([1, 1, 2]) : dice.pick([1, ...Array(4).fill(Infinity)]);
  const targets: string[] = [];
  while (rest.length > 0 && targets.length < most) {
    const [target] = rest.splice(dice.between(0, rest.length - 1), 1) as [string];
    if (limit?.allowsTargets([...targets, target]) ?? true) targets.push(target);
  }
  return targets;
}

/** Lists of targets of one kind, of which the limit allows at least one. Likelier lists are repeated. */
function candidatesOf({ site, given, limit }: OutageLimits): (readonly string[])[] {
  if (given.targets !== undefined) return [given.targets];
  const { layout, topic, partition, clients } = site;
  const ofUnits = UNITS.flatMap((unit) => {
    const targets = domainsOf(layout, unit).map(({ target }) => target);
    const weight = given.maxDown?.[unit] !== undefined ? 10 : limit === null ? 2 : 1;
    return Array<string[]>(weight).fill(targets);
  });
  const roles = [topic && `leader(${topic.name}-${partition})`, "controller", clients.coordinator];
  const ofRoles = layout.brokers.length > 0 ? roles.filter((role) => role !== undefined) : [];
  return [...ofUnits, ofRoles, layout.quorum].filter((targets) =>
    targets.some((target) => limit?.allowsTargets([target]) ?? true),
  );
}

/** Most outages outlast a session. Some end before that, and some outlast a longer timeout or the load. */
function drawDuration({ site, load }: OutageLimits, dice: Dice): Micros {
  const { session, scenario } = site.layout;
  const lags = brokerConfigs(scenario).map((config) => config["replica.lag.time.max.ms"]);
  const longer = [
    // A leader checks its followers twice in this time.
    1.5 * Math.max(...lags) * MILLISECOND + session / 4,
    ...longFaultsOf(scenario).map(({ duration }) => duration),
  ].filter((duration) => duration < load);
  const outlasting = dice.between(1.25 * session, 2 * session);
  const short = dice.between(session / 20, session);
  return dice.pick([outlasting, outlasting, outlasting, short, dice.pick([...longer, load]), load]);
}
