/** Adds the failure of a leader to a generated plan, as far as the plan's own options allow that fault. */

import type { FaultKind } from "../../faults/plan.ts";
import { formatDuration, type Micros } from "../../sim/index.ts";
import type { Strike } from "../../trial/variant/bold-moments.ts";
import { type FaultFields, timeOf } from "./fault-fields.ts";
import type { FaultPlanOptions } from "./fault-plan-options.ts";
import { type Origin, originOf, withOrigin } from "./origins.ts";
import { kindsOf, MAX_FAULTS, timeLimitOf } from "./related-plans.ts";

type Plan = readonly FaultFields[];

/** The faults that replace a leader. A kill comes first, because it does so however soon the load ends. */
const DEPOSING: readonly FaultKind[] = ["kill", "power-off", "partition", "pause", "stop"];

/** Returns null if the options rule the strike out. `session` is how long the controller waits for a broker. */
export function withStrike(
  plan: Plan,
  options: FaultPlanOptions,
  strike: Strike,
  session: Micros,
): Plan | null {
  const { mixed, dense, maxFaults = mixed || dense ? Infinity : MAX_FAULTS } = options;
  const [within, maxDuration] = [
    timeLimitOf(options, "within"),
    timeLimitOf(options, "maxDuration"),
  ];
  const origins = plan.flatMap((fault) => originOf(fault) ?? []);
  // Kafka survives such a plan's loss of data only if no other broker goes down uncleanly.
  const hasLoss = origins.some(({ loss }) => loss !== undefined);
  const kind = DEPOSING.find(
    (one) => kindsOf(options).includes(one) && (!hasLoss || one === "partition"),
  );
  const kept = plan.length < maxFaults ? plan : plan.filter((fault) => startsBy(fault, strike.at));
  const isAllowed =
    kept.length < maxFaults && strike.at <= (within ?? Infinity) && mayHit(options, strike);
  if (kind === undefined || !isAllowed) return null;
  const fault = {
    [kind]: strike.leader,
    at: formatDuration(strike.at),
    for: formatDuration(Math.min(2 * session, maxDuration ?? Infinity)),
  };
  const { isMixed, maxDown } = origins[0] ?? {};
  const origin = { options: [], within, maxDuration, maxDown, isMixed } as Origin;
  return [...kept, withOrigin(fault, origin)];
}

function startsBy({ at = "0s" }: FaultFields, time: Micros): boolean {
  return timeOf(at) <= time;
}

function mayHit({ targets }: FaultPlanOptions, { leader, partition }: Strike): boolean {
  const roles =
    partition === null
      ? ["zk-leader", "controller-leader", "any(zookeeper)", "any(controllers)"]
      : [`leader(${partition})`, `any(isr(${partition}))`, "any(brokers)"];
  return targets?.some((target) => target === leader || roles.includes(target)) ?? true;
}
