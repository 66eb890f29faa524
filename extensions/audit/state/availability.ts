/** The arithmetic that decides whether a partition keeps working when some nodes fail. */

import { MIN_ISR, settingOf, UNCLEAN } from "../../../src/advice/settings.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import type { PartitionState } from "../../settings-files/topics/partition-state.ts";
import { type Broker, minIsrOf, quorumZonesOf, type System, type Topic } from "../system.ts";

/** A partition that is `stalled` has a leader, but completes no write with `acks=all`. */
export type Availability = "available" | "stalled" | "offline";

/** A partition's replicas by their state. Those that are out of sync are taken to stay so. */
export interface ReplicaStates {
  /** The leader comes first. Empty if the partition is offline. */
  readonly inSync: readonly Broker[];
  readonly lagging: readonly Broker[];
  readonly down: readonly Broker[];
}

/** One broker with its machine, or the name of a zone. */
export type Failure = Broker | string;

export function hits(failure: Failure | null, broker: Broker): boolean {
  return failure === broker || failure === broker.zone || isOnMachine(failure, broker.machine);
}

function isOnMachine(failure: Failure | null, machine: string | undefined): boolean {
  return machine !== undefined && typeof failure === "object" && failure?.machine === machine;
}

/** Returns a function that looks up a partition's brokers. One that no file describes has no zone or role. */
export function replicaFinder({ brokers }: System): (state: PartitionState) => ReplicaStates {
  const byId = new Map(brokers.map((broker) => [broker.id, broker]));
  const brokerOf = (id: number): Broker =>
    getOrCreate(byId, id, () => ({ id, zone: "", isController: false }));
  return ({ replicas, leader, isr }) => {
    if (!replicas.includes(leader) || brokerOf(leader).isDown)
      return { inSync: [], lagging: [], down: replicas.map(brokerOf) };
    const followers = replicas.filter((id) => id !== leader).map(brokerOf);
    const running = followers.filter(({ isDown }) => !isDown);
    return {
      inSync: [brokerOf(leader), ...running.filter(({ id = -1 }) => isr.includes(id))],
      lagging: running.filter(({ id = -1 }) => !isr.includes(id)),
      down: followers.filter(({ isDown }) => isDown),
    };
  };
}

/** Returns the number of in-sync replicas that a write needs while `leader` leads. */
export function requiredInSync(topic: Topic, leader: Broker | undefined, system: System): number {
  const configured = Number(topic.config[MIN_ISR] ?? leader?.minIsr ?? minIsrOf(topic, system));
  const isCapped = system.config["feature.effectiveMinIsrCapped"] !== false;
  return isCapped ? Math.min(configured, topic.replicationFactor) : configured;
}

export function keepsQuorum(failure: Failure | null, system: System): boolean {
  const { brokers, quorum } = system;
  const voters = brokers.filter(({ isController, isVoter }) => isController || isVoter);
  const dedicated = typeof failure === "string" ? dedicatedZonesOf(system) : [];
  const lost =
    voters.filter((voter) => voter.isDown || hits(failure, voter)).length +
    dedicated.filter((zone) => zone === failure).length +
    (quorum.machines ?? []).filter((machine) => isOnMachine(failure, machine)).length;
  return 2 * lost < quorum.size;
}

/** Returns the zone of each member of the quorum that is not a broker. */
export function dedicatedZonesOf(system: System): string[] {
  if (system.quorum.isCombined) return [];
  const zones = quorumZonesOf(system);
  for (const { zone, isVoter } of system.brokers) if (isVoter) zones.splice(zones.indexOf(zone), 1);
  return zones;
}

/** Returns the state in which a partition stays after a failure, or its present state without one. */
export function availabilityAfter(
  failure: Failure | null,
  topic: Topic,
  { inSync, lagging }: Omit<ReplicaStates, "down">,
  system: System,
): Availability {
  const survives = (broker: Broker): boolean => !hits(failure, broker);
  const left = inSync.filter(survives);
  // Without a quorum, no leader is elected and no ISR shrinks.
  if (left.length < inSync.length && !keepsQuorum(failure, system))
    return left[0] === inSync[0] ? "stalled" : "offline";
  const isUnclean = left.length === 0 && settingOf(topic, UNCLEAN, system) === true;
  const isr = isUnclean ? lagging.filter(survives).slice(0, 1) : left;
  if (isr.length === 0) return "offline";
  return isr.length < requiredInSync(topic, isr[0], system) ? "stalled" : "available";
}
