/** The incidents that every operator meets. Each is aimed at every kind of target that it can hit. */
import { distinctBy } from "../util/group-by.ts";
import { besideLeader, clientKindsOf, type Replicas, topicKindsOf } from "./kinds.ts";
import { miniatureOf, type Subject } from "./miniature.ts";
import { type Broker, minIsrOf, offsetsFactorOf, quorumZonesOf, type System } from "./system.ts";
import { FIRST_FAULT, type Timing } from "./timing.ts";

/** All times are in seconds. This is Kubernetes' default `terminationGracePeriodSeconds`. */
const GRACE = 30;
const BETWEEN_RESTARTS = 15;
const MEMBER_AWAY = 10;
/** Longer than a short session timeout, and shorter than the default. */
const PAUSE = 20;
/** The load continues this long after the last fault. */
const RECOVERY = 30;

interface Plan {
  readonly description: string;
  readonly faults: readonly object[];
  /** When the last fault ends. */
  readonly end: number;
  /** An outage of this length lasted until the repair. Absent if the faults are short. */
  readonly repairAfter?: number;
  /** The length of a fault that may end before the clients' timeouts do. */
  readonly shortFault?: number;
}

interface Target extends Subject {
  /** True if the fault hits the group's coordinator, and not the leader. */
  readonly hitsCoordinator?: boolean;
}

interface Stage extends Target {
  readonly system: System;
  readonly timing: Timing;
  /** The brokers of the miniature. */
  readonly brokers: readonly Broker[];
  /** The target of a fault on one broker. */
  readonly victim: string;
  /** The seconds by which each short fault is prolonged. */
  readonly extra: number;
}

export interface Incident {
  /** The scenario's name. */
  readonly name: string;
  readonly title: string;
  /** The reason why it cannot happen to a system that has no target for it. */
  readonly impossible?: string;
  targets(system: System): Target[];
  plan(stage: Stage): Plan;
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

/** The coordinator is a separate target if the offsets have no replica to spare. */
function leadersAndCoordinator(system: System): Target[] {
  const targets = leaders(system);
  const isWeak = offsetsFactorOf(system) <= minIsrOf({ config: {} }, system);
  const [first] = isWeak && system.brokers.length > 1 ? targets : [];
  return first === undefined ? targets : [...targets, { ...first, hitsCoordinator: true }];
}

function zones(system: System): Target[] {
  const members = quorumZonesOf(system);
  const hasMajority = (zone: string): boolean =>
    2 * members.filter((one) => one === zone).length >= members.length;
  return targetsBy(
    system,
    (replicas) => `${besideLeader(replicas)} ${hasMajority(replicas[0].zone)}`,
  );
}

/** The incidents of a group's members do not depend on the topic. */
function groups(system: System): Target[] {
  return distinctBy(leaders(system), ({ consumer }) => consumer);
}

const span = (at: number, length: number) => ({ at: `${at}s`, for: `${length}s` });

function single(description: string, fault: object, length: number): Plan {
  return {
    description: `${description} for ${length} seconds.`,
    faults: [{ ...fault, ...span(FIRST_FAULT, length) }],
    end: FIRST_FAULT + length,
    repairAfter: length,
  };
}

const DEFINITIONS: readonly Omit<Incident, "title">[] = [
  {
    name: "broker-crash",
    targets: leadersAndCoordinator,
    plan: ({ victim, timing }) =>
      single("A broker's process is killed, and stays down", { kill: victim }, timing.away),
  },
  {
    name: "power-loss",
    targets: leaders,
    plan: ({ victim, timing }) =>
      single(
        "A broker's machine loses power, with what it had not synced to disk, and stays off",
        { "power-off": victim, unsynced: "lost" },
        timing.away,
      ),
  },
  {
    name: "lost-disk",
    targets: leadersAndCoordinator,
    plan: ({ victim, timing }) =>
      single(
        "A broker's machine is replaced by one with an empty disk, and is away",
        { "wipe-disk": victim },
        timing.away,
      ),
  },
  {
    name: "lost-zone",
    targets: zones,
    plan: ({ replicas: [{ zone }], timing }) =>
      single(
        `The servers in zone ${zone} lose power`,
        { "power-off": `except(zone(${zone}), clients)` },
        timing.away,
      ),
  },
  {
    name: "network-partition",
    impossible: "There is only one server.",
    targets: (system) =>
      system.brokers.length === 1 && system.quorum.isCombined ? [] : leaders(system),
    plan: ({ victim, timing }) =>
      single(
        "A leader is cut off from the other servers, but not from its clients,",
        { partition: victim, peers: "servers" },
        timing.away,
      ),
  },
  { name: "lost-quorum", targets: (system) => targetsBy(system, () => null), plan: lostQuorum },
  {
    name: "double-failure",
    impossible: "No topic has followers.",
    targets: (system) => leaders(system).filter(({ replicas }) => replicas.length > 1),
    plan: doubleFailure,
  },
  {
    name: "rolling-restart",
    targets: (system) => targetsBy(system, () => null),
    plan: rollingRestart,
  },
  { name: "consumer-deployment", targets: groups, plan: consumerDeployment },
  {
    name: "consumer-crash",
    targets: groups,
    plan: ({ timing }) =>
      single("A member of the group is killed, and stays down", { kill: "c1" }, timing.away),
  },
  {
    name: "consumer-pause",
    targets: groups,
    plan: ({ extra }) => ({
      description: `A member of the group freezes for ${PAUSE} seconds, as in a long garbage collection.`,
      faults: [{ pause: "c1", ...span(FIRST_FAULT, PAUSE + extra) }],
      end: FIRST_FAULT + PAUSE + extra,
      shortFault: PAUSE,
    }),
  },
];

export const INCIDENTS: readonly Incident[] = DEFINITIONS.map((one) => ({
  ...one,
  title: one.name.replaceAll("-", " "),
}));

function lostQuorum({ system: { quorum }, timing }: Stage): Plan {
  const noun = quorum.kind === "zookeeper" ? "ZooKeeper servers" : "controllers";
  if (!quorum.isCombined) {
    return single(
      `A majority of the ${noun} is down`,
      { kill: `majority(${quorum.kind})` },
      timing.away,
    );
  }
  // The controllers that hold replicas come first.
  const majority = Array.from({ length: Math.floor(quorum.size / 2) + 1 }, (_, i) => `b${i + 1}`);
  return single(
    `A majority of the ${noun}, which are brokers too, is down`,
    { kill: majority.join(", ") },
    timing.away,
  );
}

function doubleFailure({ victim, timing: { away, isrShrinks }, extra }: Stage): Plan {
  const [behind, off] = [isrShrinks + extra, Math.ceil(away / 3) + extra];
  return {
    description: `A leader's followers cannot replicate for ${behind} seconds. Then it loses power for ${off} seconds.`,
    faults: [
      {
        "drop-messages": victim,
        peers: "brokers",
        type: "Fetch.request",
        ...span(FIRST_FAULT, behind + 1),
      },
      { "power-off": victim, ...span(FIRST_FAULT + behind, off) },
    ],
    end: FIRST_FAULT + behind + off,
    shortFault: off,
  };
}

/** A StatefulSet replaces its pods from the highest ordinal down. */
function rollingRestart({ system, brokers, extra }: Stage): Plan {
  const { graceSeconds = GRACE, isEphemeral = false } = system.deployment;
  const grace = Math.min(graceSeconds, GRACE);
  const down = GRACE + extra;
  const faults = brokers.flatMap((_, i) => {
    const [node, at] = [`b${brokers.length - i}`, FIRST_FAULT + i * (down + BETWEEN_RESTARTS)];
    // A stop that is still in progress when it ends is cut short with SIGKILL.
    return [
      { stop: node, ...span(at, down) },
      ...(grace < GRACE ? [{ kill: node, ...span(at + grace, down - grace) }] : []),
      ...(isEphemeral ? [{ "wipe-disk": node, ...span(at + down - 1, 1) }] : []),
    ];
  });
  const disk = isEphemeral ? " with an empty disk" : "";
  return {
    description: `Each broker in turn gets SIGTERM, and SIGKILL if it still runs after ${grace} seconds. It is back${disk} ${down} seconds after SIGTERM, and the next follows ${BETWEEN_RESTARTS} seconds later.`,
    faults,
    end: FIRST_FAULT + brokers.length * (down + BETWEEN_RESTARTS) - BETWEEN_RESTARTS,
    shortFault: GRACE,
  };
}

function consumerDeployment({ consumer, extra }: Stage): Plan {
  const { count } = consumer.fields;
  const step = MEMBER_AWAY + extra + BETWEEN_RESTARTS;
  return {
    description: `Each member of the group shuts down gracefully, and is back after ${MEMBER_AWAY} seconds.`,
    faults: Array.from({ length: count }, (_, i) => ({
      stop: `c${i + 1}`,
      ...span(FIRST_FAULT + i * step, MEMBER_AWAY + extra),
    })),
    end: FIRST_FAULT + count * step,
    shortFault: MEMBER_AWAY,
  };
}

/** Returns an empty list if the incident cannot happen to this system. */
export function attacksOf(incident: Incident, system: System, timing: Timing): Attack[] {
  const targets = incident.targets(system);
  return targets.map((target) => {
    const { brokers, fields } = miniatureOf(system, target);
    const leader = `b${brokers.indexOf(target.replicas[0]) + 1}`;
    const victim = target.hitsCoordinator ? `coordinator(${target.consumer.fields.group})` : leader;
    const stage = { ...target, system, timing, brokers, victim };
    const attackOf = ({ faults, end, shortFault: _, ...plan }: Plan): Attack => ({
      ...plan,
      target: formatTarget(target, targets, incident.targets === zones),
      fields: { name: incident.name, duration: `${end + RECOVERY}s`, ...fields, faults },
    });
    const plan = incident.plan({ ...stage, extra: 0 });
    const { shortFault } = plan;
    if (shortFault === undefined) return attackOf(plan);
    const extra = Math.max(timing.away - shortFault, 2 * shortFault);
    const prolonged = { ...attackOf(incident.plan({ ...stage, extra })), shortFault, extra };
    return { ...attackOf(plan), prolonged };
  });
}

/** Names a target by its topic, and by whatever sets it apart from the others. */
function formatTarget(target: Target, all: readonly Target[], isZone: boolean): string {
  const { kind, replicas, producer, consumer, hitsCoordinator } = target;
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
    varies((one) => one.producer) && `written as in ${producer.file}`,
    varies((one) => one.consumer) && `read as in ${consumer.file}`,
  ]
    .filter(Boolean)
    .join(", ");
}
