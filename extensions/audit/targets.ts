/** Finds the kinds of targets that an incident can hit, and names them. */
import { REPLICA_SELECTOR } from "../../src/model/kafka/config.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../src/model/protocol/internal-topics.ts";
import type { Incident } from "../../src/scenario/situations/incident.ts";
import { distinctBy, groupBy } from "../../src/util/group-by.ts";
import { isOfCoordinators } from "../settings-files/system/topics.ts";
import {
  besideLeader,
  clientKindsOf,
  type Replicas,
  type TopicKind,
  topicKindsOf,
} from "./kinds.ts";
import { machinesOf } from "./machines.ts";
import type { Subject } from "./miniature.ts";
import {
  type Availability,
  availabilityAfter,
  type Failure,
  hits,
  keepsQuorum,
} from "./state/availability.ts";
import type { PlacedKind } from "./state/starting-state.ts";
import { type Broker, hasTransactions, minIsrOf, offsetsFactorOf, type System } from "./system.ts";

type Aim = Incident["aim"];

export interface Target extends Subject {
  /** True if the fault hits the group's coordinator, wherever that is. */
  readonly hitsCoordinator?: boolean;
  /** The zone that fails, if it is not the leader's. */
  readonly zone?: string;
  /** The machine that fails, if it has only members of the quorum. */
  readonly machine?: string;
}

export function targetsOf(incident: Incident, system: System): Target[] {
  const { aim } = incident;
  const kinds = topicKindsOf(system);
  const clients = clientKindsOf(system);
  const data = placedKinds(
    kinds.filter(({ topics }) => !isOfCoordinators(topics[0])),
    incident,
    system,
  );
  // An offline partition has nothing left to fail but the disk of its last replica.
  const canFail = ({ kind }: PlacedKind): boolean =>
    kind.inSync > 0 || aim === "leaders and coordinator";
  const targets = (data.some(canFail) ? data.filter(canFail) : data).flatMap((placed) =>
    clients.map((pair) => ({ ...pair, ...placed })),
  );
  // The outage of a weak topic would hide that of a group or a coordinator.
  const soundest = (failure: Failure | null): Target[] => {
    const sound = targets.filter(
      (target) => availabilityOf(target, failure, system) === "available",
    );
    return (sound.length > 0 ? sound : targets).toReversed();
  };
  if (aim === "groups") return distinctBy(soundest(null), ({ consumer }) => consumer);
  const described = [OFFSETS_TOPIC, TRANSACTIONS_TOPIC]
    .flatMap((name) =>
      placedKinds(
        kinds.filter(({ topics }) => topics[0].name === name),
        incident,
        system,
      ),
    )
    .filter(canFail)
    .flatMap((internal): Target[] => {
      const failure = failureOf(internal, aim);
      const isTransactional = internal.kind.topics[0].name === TRANSACTIONS_TOPIC;
      const isExposed = availabilityOf(internal, failure, system) !== "available";
      if (!isExposed && aim !== "leaders and coordinator") return [];
      return soundest(failure)
        .slice(0, 1)
        .map((target) => ({ ...target, internal, isTransactional }));
    });
  return [
    ...targets,
    ...(aim === "topics" ? [] : targets.flatMap((target) => acrossConsumerRack(target, system))),
    ...described,
    ...(aim === "leaders and coordinator" ? undescribedCoordinators(targets, system) : []),
    ...(aim === "zones" ? quorumZone(targets, system) : []),
    ...(incident.scope === "any machine" ? quorumMachines(soundest(null), system) : []),
  ];
}

export function failureOf({ replicas: [leader] }: PlacedKind, aim: Aim): Failure {
  return aim === "zones" ? leader.zone : leader;
}

export function availabilityOf(
  { kind, replicas }: PlacedKind,
  failure: Failure | null,
  system: System,
): Availability {
  const inSync = kind.inSync > 0 ? replicas : [];
  return availabilityAfter(failure, kind.topics[0], { inSync, lagging: kind.lagging }, system);
}

/** Places each kind in every way that has another outcome, and covers each role of a leader at least once. */
function placedKinds(
  kinds: readonly TopicKind[],
  { aim, scope }: Incident,
  system: System,
): PlacedKind[] {
  const outcomeOf = (placed: PlacedKind): string => {
    const { replicas } = placed;
    if (aim === "topics" || aim === "groups") return "";
    const failure = failureOf(placed, aim);
    const share = replicas.filter((replica) => hits(failure, replica)).length;
    const own = aim === "zones" ? "" : `${replicas[0].minIsr} ${!replicas[0].machine}`;
    return `${share} ${own} ${keepsQuorum(failure, system)} ${availabilityOf(placed, failure, system)}`;
  };
  const fateOf = (placed: PlacedKind): unknown =>
    scope === "quorum" ? placed.replicas.some((one) => one.isController) : outcomeOf(placed);
  const all = kinds.map((kind) => {
    const placements = aim === "zones" ? kind.zonePlacements : kind.placements;
    const placed = placements.map((replicas: Replicas) => ({ kind, replicas }));
    const alike = groupBy(placed, fateOf);
    return placed.map((one) => narrowed(one, alike.get(fateOf(one)) ?? []));
  });
  const chosen = all.flatMap((same) => distinctBy(same, outcomeOf));
  if (aim !== "leaders" && aim !== "leaders and coordinator") return chosen;
  // A role changes how long a failover takes, which only a partition that recovers can show.
  const recovering = [...chosen, ...all.flat().reverse()].filter(
    (placed) => availabilityOf(placed, placed.replicas[0], system) === "available",
  );
  const roleOf = ({ replicas: [leader] }: PlacedKind): boolean => leader.isController;
  return [
    ...new Set([...chosen, ...distinctBy([...recovering, ...chosen, ...all.flat()], roleOf)]),
  ];
}

/** Keeps the topics whose placements fare like this one. The first has exactly this placement. */
function narrowed({ kind, replicas }: PlacedKind, alike: readonly PlacedKind[]): PlacedKind {
  const own = kind.namesWith(replicas);
  const others = alike.map((other) => kind.namesWith(other.replicas));
  const first = kind.topics.find(({ name }) => own.has(name)) ?? kind.topics[0];
  const rest = kind.topics.filter(
    (topic) => topic !== first && others.some((names) => names.has(topic.name)),
  );
  return { kind: { ...kind, topics: [first, ...rest] }, replicas };
}

/** A consumer with a rack reads from the broker there, so it matters whether the fault hits that one. */
function acrossConsumerRack(target: Target, system: System): Target[] {
  if (!system.config[REPLICA_SELECTOR]) return [];
  const rack = target.consumer.fields.config["client.rack"];
  const source = [...target.replicas, ...system.brokers].find(({ zone }) => zone === rack);
  return source === undefined
    ? []
    : [withRoleReversed(target, source, system.brokers, system) ?? []].flat();
}

/** A machine may have several members of the quorum, and no broker. */
function quorumMachines(targets: readonly Target[], system: System): Target[] {
  const [fullest] = machinesOf(system)
    .filter(({ brokers, members }) => brokers.length === 0 && members.length > 1)
    .sort((a, b) => b.members.length - a.members.length);
  return fullest && targets[0] ? [{ ...targets[0], machine: fullest.name }] : [];
}

/** The group's coordinator is a target if the offsets have no replica to spare, and that of transactions if they are configured. */
function undescribedCoordinators(targets: readonly Target[], system: System): Target[] {
  const lacks = (topic: string): boolean =>
    system.brokers.length > 1 && !system.topics.some(({ name }) => name === topic);
  const isWeak = offsetsFactorOf(system) <= minIsrOf({ config: {} }, system);
  const isWhole = !system.brokers.some(({ isDown }) => isDown);
  // The last topic has the most replicas, so its own outage does not hide the coordinator's.
  return targets
    .slice(-1)
    .flatMap((target) => [
      ...(lacks(OFFSETS_TOPIC) && isWeak ? [{ ...target, hitsCoordinator: true }] : []),
      ...(lacks(TRANSACTIONS_TOPIC) && isWhole && hasTransactions(system)
        ? [{ ...target, isTransactional: true }]
        : []),
    ]);
}

/** A zone may have most of the quorum, and no leader. */
function quorumZone(targets: readonly Target[], system: System): Target[] {
  const zone = system.zones.find(
    (name) =>
      !keepsQuorum(name, system) && !targets.some(({ replicas }) => replicas[0].zone === name),
  );
  return zone && targets[0] && system.quorum.zones ? [{ ...targets[0], zone }] : [];
}

export function canBeController({ isController }: Broker, { quorum }: System): boolean {
  return quorum.kind === "zookeeper" || isController;
}

/** Gives the lead to a broker with a special role, or else takes it away. `brokers` are those of the miniature. */
export function withRoleReversed(
  target: Target,
  special: Broker,
  brokers: readonly Broker[],
  system: System,
): Target | undefined {
  const { replicas } = target;
  const [leader] = replicas;
  const candidates = special === leader ? [...replicas, ...brokers] : [special];
  const next = candidates.find(
    (broker) =>
      broker !== leader &&
      !broker.isDown &&
      system.brokers.includes(broker) &&
      broker.minIsr === leader.minIsr &&
      // Another broker may stand in for a replica only if the same servers would fail with it.
      (replicas.includes(broker) || (broker.machine ?? leader.machine) === undefined),
  );
  if (next === undefined) return undefined;
  const followers = replicas.slice(1).map((broker) => (broker === next ? leader : broker));
  return { ...target, replicas: [next, ...followers] };
}

/** Names a target by its topic, and by whatever sets it apart from the others. */
export function formatTarget(target: Target, all: readonly Target[], isZone: boolean): string {
  const { producer, consumer, hitsCoordinator, internal } = target;
  if (target.isTransactional && !internal) return "the coordinator of a transactional producer";
  if (target.zone) return `the controllers in zone ${target.zone}`;
  if (target.machine) return `the members of the quorum on ${target.machine}`;
  if (hitsCoordinator) return `the coordinator of the group ${consumer.fields.group}`;
  const varies = (part: (other: Target) => unknown): boolean => new Set(all.map(part)).size > 1;
  const { kind, replicas } = internal ?? target;
  const [{ name, replicationFactor }, ...others] = kind.topics;
  const topics = `topic ${name}${others.length > 0 ? ` and ${others.length} like it` : ""}`;
  if (kind.inSync === 0) return `${topics}, where it is offline already`;
  const [leader] = replicas;
  const isLedInRack = (other: Target): boolean =>
    other.replicas[0].zone === other.consumer.fields.config["client.rack"];
  const role = leader.isController
    ? "a broker that is a controller"
    : "a broker that is no controller";
  return [
    topics,
    kind.inSync < replicationFactor &&
      `with ${kind.inSync} of ${replicationFactor} replicas in sync`,
    isZone &&
      `with ${besideLeader(replicas)} of ${replicas.length} replicas in zone ${leader.zone}`,
    !isZone &&
      varies((other) => (other.internal ?? other).replicas[0].isController) &&
      `led by ${role}`,
    varies(isLedInRack) && isLedInRack(target) && "led in the consumer's rack",
    !isZone && leader.machine && `with all servers on ${leader.machine}`,
    varies((other) => other.producer) && `written as in ${sourceOf(producer)}`,
    varies((other) => other.consumer) && `read as in ${sourceOf(consumer)}`,
  ]
    .filter(Boolean)
    .join(", ");
}

function sourceOf({ file, channel }: Target["producer" | "consumer"]): string {
  return `${file}${channel ? ` (${channel})` : ""}`;
}
