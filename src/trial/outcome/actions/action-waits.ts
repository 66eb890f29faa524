/** The state that holds up an operator's request, or a move that has started, at one instant. */
import type { TopicPartition } from "../../../model/clients/api.ts";
import { THROTTLE_SIDES, type ThrottleSide } from "../../../model/kafka/config.ts";
import { targetReplicas } from "../../../model/kafka/controller/reassignment-lists.ts";
import type { ReplicaAssignment } from "../../../model/kafka/zookeeper/znodes.ts";
import { OFFSETS_TOPIC } from "../../../model/protocol/internal-topics.ts";
import { brokerName, controllerName } from "../../../observe/state/roles.ts";
import { grouped } from "../../../util/numbers.ts";
import { type AdminOperation, OPERATOR } from "../../../workloads/admin.ts";
import { ClientAt } from "../spans/client.ts";
import {
  absenceOf,
  cutOf,
  formatNodes,
  linkTroubleOf,
  machineTroubleOf,
  saturationOf,
  stopOf,
  withCondition,
} from "../spans/conditions.ts";
import { lostQuorum, unrepaired } from "../spans/control-plane.ts";
import { coordinatorOf } from "../spans/group.ts";
import { firstOf, type Instant } from "../spans/instant.ts";
import { PartitionAt } from "../spans/partition.ts";
import type { Request } from "./action-log.ts";
import { STOPPED_FROM } from "./stopped-copies.ts";

/** Returns null if nothing that was observed explains the wait. */
export function waitOfMove(
  now: Instant,
  of: TopicPartition,
  assignment: ReplicaAssignment,
): string | null {
  const partition = new PartitionAt(now, `${of.topic}-${of.partition}`, true);
  const { leader } = partition;
  const unled = partition.unled();
  // Without the partition's name, the waits of many moves add up.
  if (unled !== null || leader === null)
    return unled?.description.replace(partition.name, "the partition") ?? null;
  const outOfSync = (brokers: readonly number[]): string[] =>
    brokers.map(brokerName).filter((broker) => broker !== leader && !partition.isInSync(broker));
  // Every release waits for the new replicas. If those are in sync, it is waiting for the others.
  const added = outOfSync(assignment.addingReplicas);
  const awaited = added.length > 0 ? added : outOfSync(targetReplicas(assignment));
  if (awaited.length > 0) return waitForReplicas(now, of, partition, leader, awaited);
  return controlPlaneTrouble(now) ?? "waiting for the controller to complete the move";
}

function waitForReplicas(
  now: Instant,
  of: TopicPartition,
  partition: PartitionAt,
  leader: string,
  awaited: readonly string[],
): string {
  const { watch, at } = now;
  const failed = withCondition(
    awaited,
    (broker) => stopOf(now, broker) ?? cutOf(now, broker, leader),
  );
  if (failed !== null) return `waiting for ${failed}`;
  const unjoined = withCondition(
    awaited,
    (broker) =>
      absenceOf(now, broker) ??
      (watch.unawareSince(partition.name, idOf(broker), at) === null
        ? null
        : "has not learned of the leader epoch"),
  );
  if (unjoined !== null)
    return unrepaired(now, partition.blocked("replication", `waiting for ${unjoined}`), [], awaited)
      .description;
  const unconfirmed = partition.unconfirmedIsr();
  if (unconfirmed !== null) return unconfirmed.description;
  const troubled = withCondition(
    awaited,
    (broker) => linkTroubleOf(now, broker, leader) ?? machineTroubleOf(now, broker),
  );
  if (troubled !== null) return `waiting for ${troubled}`;
  const stopped = withCondition(awaited, (broker) =>
    hasStopped(now, of, partition.name, idOf(broker)) ? "is not copying" : null,
  );
  const catchingUp = `waiting for ${formatNodes(awaited)} to catch up`;
  const rate = firstOf(awaited, (broker) =>
    usedUpRate(now, of, { follower: idOf(broker), leader: idOf(leader) }),
  );
  const saturation = saturationOf(now, leader, awaited);
  const limits = [
    ...(rate === null ? [] : [`under a throttle of ${grouped(rate)} bytes/s`]),
    ...(saturation === null ? [] : [`while ${saturation}`]),
  ];
  if (stopped !== null) return [`waiting for ${stopped}`, ...limits].join(", ");
  if (limits.length > 0) return `${catchingUp} ${limits.join(", ")}`;
  const delayed =
    withCondition(awaited, (broker) =>
      now.isDuring(watch.backoffs.of(broker, partition.name))
        ? "is backing off (replica.fetch.backoff.ms)"
        : null,
    ) ?? withCondition([leader], (broker) => machineTroubleOf(now, broker));
  return delayed === null ? catchingUp : `waiting for ${delayed}`;
}

/** True if a replica appends nothing for a long time, in which neither its role nor the faults change. */
function hasStopped(now: Instant, of: TopicPartition, name: string, broker: number): boolean {
  const [pause] = now.during(now.watch.actions.stoppedCopies.of(of, broker));
  if (pause === undefined) return false;
  const changes = [
    ...now.watch.beliefs.of(name).flatMap((role) => (role.broker === broker ? role.at : [])),
    ...now.evidence.faults.flatMap(({ at, end }) => [at, end ?? Infinity]),
  ];
  const from = Math.max(pause.from, ...changes.filter((at) => !now.isBefore(at)));
  const to = Math.min(pause.to, now.period.span.to, ...changes.filter((at) => at > now.at));
  return to - from >= STOPPED_FROM;
}

/** Returns the lowest rate that applies to a replica and has been used up, or null. */
function usedUpRate(
  now: Instant,
  { topic, partition }: TopicPartition,
  brokers: { readonly [Side in ThrottleSide]: number },
): number | null {
  const { throttles } = now.watch;
  const lists = now.latest(throttles.listsOf(topic));
  const rates = THROTTLE_SIDES.filter((side) => lists?.[side].has(partition, brokers[side]))
    .flatMap((side) => now.during(throttles.debtsOf(brokers[side], side)))
    .map(({ bytesPerSecond }) => bytesPerSecond);
  return rates.length === 0 ? null : Math.min(...rates);
}

/** Returns null if nothing that was observed explains the wait. */
export function waitOfRequest(
  now: Instant,
  { operation, configuring, failures, to, earlierEnd }: Request,
): string | null {
  const stop = stopOf(now, OPERATOR);
  if (stop !== null) return `the operator's machine ${stop}`;
  const configured = withCondition(
    now.during(configuring).map(({ broker }) => brokerName(broker)),
    (broker) => stopOf(now, broker) ?? cutOf(now, broker, OPERATOR),
  );
  if (configured !== null) return `waiting to change the settings of ${configured}`;
  const client = new ClientAt(now, OPERATOR, new PartitionAt(now, ""));
  const awaited = client.pending[0]?.connection.acceptor.name;
  const { error } = (now.isBefore(to) && now.latest(failures)) || {};
  return (
    obstacleOf(now, operation) ??
    client.unanswered(() => true)?.description ??
    (error === undefined ? null : `retrying after ${error}`) ??
    (awaited === undefined ? null : `waiting for a response from ${awaited}`) ??
    reconnecting(now) ??
    (now.isBefore(Math.min(to, earlierEnd))
      ? "the operator is still busy with earlier actions"
      : null)
  );
}

/** A broker that is down rejects a connection at once, so only the client's backoffs show the wait. */
function reconnecting(now: Instant): string | null {
  const brokers = now.watch.brokers.filter((broker) =>
    now.isDuring(now.watch.backoffs.of(OPERATOR, broker)),
  );
  if (brokers.length === 0) return null;
  const stopped = withCondition(brokers, (broker) => stopOf(now, broker));
  return `trying to connect to ${stopped ?? `${formatNodes(brokers)} (reconnect.backoff.ms)`}`;
}

/** Returns what is wrong with the part of the cluster that serves an operation. */
function obstacleOf(now: Instant, operation: AdminOperation): string | null {
  switch (operation.kind) {
    case "delete-group":
    case "delete-offsets":
    case "reset-offsets":
      return coordinatorOf(now, OFFSETS_TOPIC, operation.group).unwritable()?.description ?? null;
    case "delete-records":
    case "move-logs": {
      const partition = new PartitionAt(now, `${operation.of.topic}-${operation.of.partition}`);
      const live = partition.replicas.filter((broker) =>
        now.watch.isRegistered(idOf(broker), now.at),
      );
      return partition.unled()?.description ?? waitForStopped(now, live);
    }
    case "delete-topic":
    case "create-topic":
      return controlPlaneTrouble(now) ?? pendingDeletion(now, operation.topic);
    case "add-voter":
      return (
        controlPlaneTrouble(now) ?? waitForStopped(now, [controllerName(operation.controller)])
      );
    case "describe":
    case "probe":
      return null;
    default:
      return controlPlaneTrouble(now);
  }
}

export function controlPlaneTrouble(now: Instant): string | null {
  const quorum = lostQuorum(now);
  if (quorum !== null) return quorum.description;
  if (now.isDuring(now.evidence.noController)) return "no controller is active";
  const controller = now.watch.controllersWithin({ from: now.at, to: now.at }).slice(-1);
  const troubled = withCondition(controller, (node) => stopOf(now, node));
  return troubled === null ? null : `waiting for the controller ${troubled}`;
}

/** With ZooKeeper, a topic is gone only once every broker has deleted its replicas [CTL-75]. */
function pendingDeletion(now: Instant, topic: string): string | null {
  const { watch } = now;
  const { state = "done" } = now.latest(watch.actions.deletionStatesOf(topic)) ?? {};
  if (state === "done") return null;
  if (state === "reassignment") return `the deletion of ${topic} waits for a reassignment`;
  const replicas = new Set<string>();
  for (let index = 0; watch.statesOf(`${topic}-${index}`).length > 0; index++) {
    for (const id of now.latest(watch.statesOf(`${topic}-${index}`))?.replicas ?? [])
      replicas.add(brokerName(id));
  }
  const stopped = withCondition(
    [...replicas],
    (broker) => stopOf(now, broker) ?? absenceOf(now, broker),
  );
  return stopped === null ? null : `the deletion of ${topic} waits for ${stopped}`;
}

function waitForStopped(now: Instant, nodes: readonly string[]): string | null {
  const stopped = withCondition(nodes, (node) => stopOf(now, node));
  return stopped === null ? null : `waiting for ${stopped}`;
}

function idOf(broker: string): number {
  return Number(broker.slice(1));
}
