/** Aims each of the library's incidents at every kind of target that it can hit. */

import type { Incident as Definition, Plan, Site } from "../../scenario/situations/incident.ts";
import { SITUATIONS } from "../../scenario/situations/index.ts";
import { PLATFORM_INCIDENTS } from "../../scenario/situations/library/incidents.ts";
import { unmetNeed } from "../../scenario/situations/needs.ts";
import type { Situation } from "../../scenario/situations/situation.ts";
import { miniatureOf } from "./miniature.ts";
import { withUniformQuorum } from "./state/starting-state.ts";
import type { System } from "./system.ts";
import { availabilityOf, failureOf, formatTarget, type Target, targetsOf } from "./targets.ts";
import { FIRST_FAULT, type Timing } from "./timing.ts";

/** The load continues this many seconds after the last fault. */
const RECOVERY = 30;

/** The incidents whose outages the exposures predict. */
const PREDICTED = ["broker-crash", "lost-zone"];

export interface Incident extends Definition, Pick<Situation, "needs"> {
  readonly title: string;
}

/** An incident that is aimed at one target. */
export interface Attack extends Pick<Plan, "description" | "repairAfter"> {
  /** Names the topic, and also the broker, zone and clients if the system has several kinds. */
  readonly target: string;
  /** The fields of its scenario file, apart from the description. */
  readonly fields: object;
  /** Present if its faults are too short to show whether an outage would end by itself. */
  readonly prolonged?: Prolonged;
  /** What arithmetic says about an outage until the repair, if it covers this attack. */
  readonly prediction?:
    | { readonly measure: "noWrites" | "noReads"; readonly lasts: boolean }
    | undefined;
}

/** The same attack with faults that outlast every timeout. */
export interface Prolonged extends Attack {
  readonly shortFault: number;
  readonly extra: number;
}

export const INCIDENTS: readonly Incident[] = [
  ...SITUATIONS.flatMap(({ incident, needs }) => (incident ? { ...incident, needs } : [])),
  ...PLATFORM_INCIDENTS.map((incident) => ({ ...incident, needs: [] })),
].map((incident) => ({ ...incident, title: incident.name.replaceAll("-", " ") }));

/** Says why an incident has no attack on this system. */
export function whyImpossible({ aim, needs }: Incident, system: System): string {
  const [target] = targetsOf(aim, system);
  return (target && unmetNeed(needs, miniatureOf(system, target).shape)?.reason) ?? "";
}

/** Returns an empty list if the incident cannot happen to this system. */
export function attacksOf(incident: Incident, audited: System, timing: Timing): Attack[] {
  const system = withUniformQuorum(audited);
  const targets = targetsOf(incident.aim, system).filter(
    (target) => unmetNeed(incident.needs, miniatureOf(system, target).shape) === null,
  );
  return targets.map((target) => {
    const { brokers, fields, shape, faults: present } = miniatureOf(system, target);
    const { replicas } = target.internal ?? target;
    const [leader = "", ...followers] = replicas.map((one) => `b${brokers.indexOf(one) + 1}`);
    const site: Omit<Site, "extra"> = {
      ...timing,
      shape,
      pick: (values) => values[0] as (typeof values)[number],
      victim:
        target.isTransactional && !target.internal
          ? "leader(__transaction_state-0)"
          : target.hitsCoordinator
            ? `coordinator(${target.consumer.fields.group})`
            : leader,
      followers: followers.join(", "),
      zone: target.zone ?? replicas[0].zone,
      deployment: system.deployment,
    };
    const prediction = predictionFor(incident, target, system);
    // Running members may read on without a coordinator. Only a rebalance shows that the group is stuck.
    const rejoins = prediction?.measure === "noReads" && prediction.lasts;
    const restart = rejoins ? [{ kill: "c1", at: `${FIRST_FAULT}s`, for: "1s" }] : [];
    const attackOf = ({ faults, end, shortFault: _, ...plan }: Plan): Attack => ({
      ...plan,
      target:
        formatTarget(target, targets, incident.aim === "zones") +
        (rejoins ? ", while a member restarts" : ""),
      prediction,
      fields: {
        name: incident.name,
        duration: `${FIRST_FAULT + end + RECOVERY}s`,
        ...fields,
        faults: [
          ...present,
          ...restart,
          ...faults.map((fault) => ({
            ...fault,
            at: `${FIRST_FAULT + fault.at}s`,
            for: `${fault.for}s`,
          })),
        ],
      },
    });
    const plan = incident.plan({ ...site, extra: 0 });
    const { shortFault } = plan;
    if (shortFault === undefined) return attackOf(plan);
    const extra = Math.max(timing.away - shortFault, 2 * shortFault);
    const prolonged = { ...attackOf(incident.plan({ ...site, extra })), shortFault, extra };
    return { ...attackOf(plan), prolonged };
  });
}

function predictionFor(
  { name, aim }: Incident,
  target: Target,
  system: System,
): Attack["prediction"] {
  const { internal, hitsCoordinator, isTransactional, zone, producer } = target;
  if (!PREDICTED.includes(name) || hitsCoordinator || zone || (isTransactional && !internal))
    return undefined;
  const failure = failureOf(internal ?? target, aim);
  const state = availabilityOf(internal ?? target, failure, system);
  if (internal === undefined) {
    const waitsForAll = (producer.fields.config["acks"] ?? "all") === "all";
    return state === "stalled" && !waitsForAll
      ? undefined
      : { measure: "noWrites", lasts: state !== "available" };
  }
  if (availabilityOf(target, failure, system) !== "available") return undefined;
  return { measure: isTransactional ? "noWrites" : "noReads", lasts: state !== "available" };
}
