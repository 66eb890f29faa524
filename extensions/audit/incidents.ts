/** Aims each of the library's incidents at every kind of target that it can hit. */

import { effectsOfWritten } from "../../src/faults/plan.ts";
import type { Incident as Definition, Plan, Site } from "../../src/scenario/situations/incident.ts";
import { SITUATIONS } from "../../src/scenario/situations/index.ts";
import { PLATFORM_INCIDENTS } from "../../src/scenario/situations/library/incidents.ts";
import { unmetNeed } from "../../src/scenario/situations/needs.ts";
import type { Situation } from "../../src/scenario/situations/situation.ts";
import { machinesOf, withoutMachines } from "./machines.ts";
import { type Miniature, memberName, miniatureOf } from "./miniature.ts";
import { withUniformQuorum } from "./state/starting-state.ts";
import type { Broker, System } from "./system.ts";
import {
  availabilityOf,
  canBeController,
  failureOf,
  formatTarget,
  type Target,
  targetsOf,
  withRoleReversed,
} from "./targets.ts";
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
  /** The names of the topics that it stands for. */
  readonly topics: readonly string[];
  /** True if its victims lose what they have not synced, and come back with the rest. */
  readonly cutsPower: boolean;
  /** Present if it hits a leader that may be the active controller, in a partition that can recover. */
  readonly roles?: {
    readonly leader: string;
    /** Returns the attack in which the leader has the other role, given the node that is the controller. */
    reversed(controller: string): Attack | undefined;
  };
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
export function whyImpossible(incident: Incident, system: System): string {
  const [target] = targetsOf(incident, system);
  return (target && unmetNeed(incident.needs, miniatureOf(system, target).shape)?.reason) ?? "";
}

/** True if the servers that share the victim's machine fail with it. */
export function hitsMachine({ scope }: Incident): boolean {
  return scope === "any machine" || scope === "leader's machine";
}

/** Returns an empty list if the incident cannot happen to this system. */
export function attacksOf(incident: Incident, audited: System, timing: Timing): Attack[] {
  const system = withUniformQuorum(hitsMachine(incident) ? audited : withoutMachines(audited));
  const targets = targetsOf(incident, system).filter(
    (target) => unmetNeed(incident.needs, miniatureOf(system, target).shape) === null,
  );
  return targets.map((target) => {
    const miniature = miniatureOf(system, target);
    const { brokers } = miniature;
    const label = formatTarget(target, targets, incident.aim === "zones");
    const attack = attackOn(target, miniature, label, { incident, system, timing });
    if (!hasRoles(incident, target, system)) return attack;
    const leader = nameOf(target.replicas[0], brokers);
    const reversed = (name: string): Attack | undefined => {
      const controller = brokers.find((broker) => nameOf(broker, brokers) === name);
      const other = controller && withRoleReversed(target, controller, brokers, system);
      if (other === undefined) return undefined;
      const who = name === leader ? "another broker" : "its leader";
      const text = `${formatTarget(other, targets, false)}, while ${who} is the active controller`;
      const own = miniatureOf(system, other, brokers);
      return attackOn(other, own, text, { incident, system, timing });
    };
    return { ...attack, roles: { leader, reversed } };
  });
}

function hasRoles({ aim }: Incident, target: Target, system: System): boolean {
  const { internal, hitsCoordinator, isTransactional, machine, replicas } = target;
  return (
    (aim === "leaders" || aim === "leaders and coordinator") &&
    !(internal || hitsCoordinator || isTransactional || machine) &&
    canBeController(replicas[0], system) &&
    availabilityOf(target, replicas[0], system) === "available"
  );
}

function nameOf(broker: Broker, brokers: readonly Broker[]): string {
  return `b${brokers.indexOf(broker) + 1}`;
}

/** Names the servers of a miniature that are on a machine. */
function serversOn(name: string | undefined, brokers: readonly Broker[], system: System): string[] {
  const machine = machinesOf(system).find((one) => one.name === name);
  if (machine === undefined) return [];
  return [
    ...machine.brokers.filter((one) => brokers.includes(one)).map((one) => nameOf(one, brokers)),
    ...machine.members.map((position) => memberName(system, position)),
  ];
}

function attackOn(
  target: Target,
  { brokers, fields, shape, faults: present }: Miniature,
  label: string,
  { incident, system, timing }: { incident: Incident; system: System; timing: Timing },
): Attack {
  const { replicas } = target.internal ?? target;
  const [leader = "", ...followers] = replicas.map((one) => nameOf(one, brokers));
  const victim =
    target.isTransactional && !target.internal
      ? "leader(__transaction_state-0)"
      : target.hitsCoordinator
        ? `coordinator(${target.consumer.fields.group})`
        : leader;
  const host = target.machine ?? (victim === leader ? replicas[0].machine : undefined);
  const site: Omit<Site, "extra"> = {
    ...timing,
    shape,
    pick: (values) => values[0] as (typeof values)[number],
    victim,
    machine: serversOn(host, brokers, system).join(", ") || victim,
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
    target: label + (rejoins ? ", while a member restarts" : ""),
    topics: (target.internal ?? target).kind.topics.map(({ name }) => name),
    cutsPower: faults.some((fault) => effectsOfWritten(fault).disk?.loses === "unsynced"),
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
