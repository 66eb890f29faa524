/** Aims each of the library's incidents at every kind of target that it can hit. */

import type { Incident as Definition, Plan, Site } from "../../scenario/situations/incident.ts";
import { SITUATIONS } from "../../scenario/situations/index.ts";
import { PLATFORM_INCIDENTS } from "../../scenario/situations/library/incidents.ts";
import { unmetNeed } from "../../scenario/situations/needs.ts";
import type { Situation } from "../../scenario/situations/situation.ts";
import { distinctBy } from "../../util/group-by.ts";
import { besideLeader, clientKindsOf, type Replicas, topicKindsOf } from "./kinds.ts";
import { miniatureOf, type Subject } from "./miniature.ts";
import {
  hasTransactions,
  minIsrOf,
  offsetsFactorOf,
  quorumZonesOf,
  type System,
} from "./system.ts";
import { FIRST_FAULT, type Timing } from "./timing.ts";

/** The load continues this many seconds after the last fault. */
const RECOVERY = 30;

interface Target extends Subject {
  /** True if the fault hits the group's coordinator, and not the leader. */
  readonly hitsCoordinator?: boolean;
  /** The zone that fails, if it is not the leader's. */
  readonly zone?: string;
}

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
}

/** The same attack with faults that outlast every timeout. */
export interface Prolonged extends Attack {
  readonly shortFault: number;
  readonly extra: number;
}

/** Returns one target for each kind of topic and client, and for each value of `difference`. */
function targetsBy(system: System, difference: (replicas: Replicas) => unknown): Target[] {
  const clients = clientKindsOf(system);
  return topicKindsOf(system).flatMap((kind) =>
    distinctBy(kind.placements, difference).flatMap((replicas) =>
      clients.map((pair) => ({ ...pair, kind, replicas })),
    ),
  );
}

function leaders(system: System): Target[] {
  return targetsBy(system, ([leader]) => leader.isController);
}

/** The group's coordinator is a target if the offsets have no replica to spare, and that of transactions if they are configured. */
function leadersAndCoordinator(system: System): Target[] {
  const targets = leaders(system);
  const isWeak = offsetsFactorOf(system) <= minIsrOf({ config: {} }, system);
  const [first] = isWeak && system.brokers.length > 1 ? targets : [];
  // The last topic has the most replicas, so its own outage does not hide the coordinator's.
  const transactional =
    system.brokers.length > 1 && hasTransactions(system) ? targets.slice(-1) : [];
  return [
    ...targets,
    ...(first ? [{ ...first, hitsCoordinator: true }] : []),
    ...transactional.map((one) => ({ ...one, isTransactional: true })),
  ];
}

function zones(system: System): Target[] {
  const members = quorumZonesOf(system);
  const hasMajority = (zone: string): boolean =>
    2 * members.filter((one) => one === zone).length >= members.length;
  const targets = targetsBy(
    system,
    (replicas) => `${besideLeader(replicas)} ${hasMajority(replicas[0].zone)}`,
  );
  const zone = system.quorum.zones?.find(
    (one) => hasMajority(one) && !targets.some(({ replicas }) => replicas[0].zone === one),
  );
  return zone && targets[0] ? [...targets, { ...targets[0], zone }] : targets;
}

/** The incidents of a group's members do not depend on the topic. */
function groups(system: System): Target[] {
  return distinctBy(leaders(system), ({ consumer }) => consumer);
}

const TARGETS: { readonly [Aim in Incident["aim"]]: (system: System) => Target[] } = {
  leaders,
  "leaders and coordinator": leadersAndCoordinator,
  zones,
  topics: (system) => targetsBy(system, () => null),
  groups,
};

export const INCIDENTS: readonly Incident[] = [
  ...SITUATIONS.flatMap(({ incident, needs }) => (incident ? { ...incident, needs } : [])),
  ...PLATFORM_INCIDENTS.map((incident) => ({ ...incident, needs: [] })),
].map((incident) => ({ ...incident, title: incident.name.replaceAll("-", " ") }));

/** Says why an incident has no attack on this system. */
export function whyImpossible({ aim, needs }: Incident, system: System): string {
  const [target] = TARGETS[aim](system);
  return (target && unmetNeed(needs, miniatureOf(system, target).shape)?.reason) ?? "";
}

/** Returns an empty list if the incident cannot happen to this system. */
export function attacksOf(incident: Incident, system: System, timing: Timing): Attack[] {
  const targets = TARGETS[incident.aim](system).filter(
    (target) => unmetNeed(incident.needs, miniatureOf(system, target).shape) === null,
  );
  return targets.map((target) => {
    const { brokers, fields, shape } = miniatureOf(system, target);
    const [leader = "", ...followers] = target.replicas.map(
      (one) => `b${brokers.indexOf(one) + 1}`,
    );
    const site: Omit<Site, "extra"> = {
      ...timing,
      shape,
      pick: (values) => values[0] as (typeof values)[number],
      victim: target.isTransactional
        ? "leader(__transaction_state-0)"
        : target.hitsCoordinator
          ? `coordinator(${target.consumer.fields.group})`
          : leader,
      followers: followers.join(", "),
      zone: target.zone ?? target.replicas[0].zone,
      deployment: system.deployment,
    };
    const attackOf = ({ faults, end, shortFault: _, ...plan }: Plan): Attack => ({
      ...plan,
      target: formatTarget(target, targets, incident.aim === "zones"),
      fields: {
        name: incident.name,
        duration: `${FIRST_FAULT + end + RECOVERY}s`,
        ...fields,
        faults: faults.map((one) => ({
          ...one,
          at: `${FIRST_FAULT + one.at}s`,
          for: `${one.for}s`,
        })),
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

/** Names a target by its topic, and by whatever sets it apart from the others. */
function formatTarget(target: Target, all: readonly Target[], isZone: boolean): string {
  const { kind, replicas, producer, consumer, hitsCoordinator } = target;
  if (target.isTransactional) return "the coordinator of a transactional producer";
  if (target.zone) return `the controllers in zone ${target.zone}`;
  if (hitsCoordinator) return `the coordinator of the group ${consumer.fields.group}`;
  const varies = (part: (one: Target) => unknown): boolean => new Set(all.map(part)).size > 1;
  const [{ name }, ...others] = kind.topics;
  const [leader] = replicas;
  const role = leader.isController
    ? "a broker that is a controller"
    : "a broker that is no controller";
  return [
    `topic ${name}${others.length > 0 ? ` and ${others.length} like it` : ""}`,
    isZone &&
      `with ${besideLeader(replicas)} of ${replicas.length} replicas in zone ${leader.zone}`,
    !isZone && varies((one) => one.replicas[0].isController) && `led by ${role}`,
    varies((one) => one.producer) && `written as in ${sourceOf(producer)}`,
    varies((one) => one.consumer) && `read as in ${sourceOf(consumer)}`,
  ]
    .filter(Boolean)
    .join(", ");
}

function sourceOf({ file, channel }: Target["producer" | "consumer"]): string {
  return `${file}${channel ? ` (${channel})` : ""}`;
}
