/**
 * Bugs in eligible leader replicas [ELR-3]. A replica that is removed while the ISR is too small
 * stays eligible, although it deletes its log. If it is added back, it can be elected while it is
 * still empty.
 */

import type { KafkaObservation, LogLoaded } from "../../model/kafka/observations.ts";
import { NO_LEADER } from "../../protocol/constants.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { CheckName } from "../catalogue.ts";
import type { ClusterFacts } from "../invariants/facts.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow, StateWrite } from "../invariants/shadow/partition-shadow.ts";
import type { Disks } from "./disks.ts";
import type { Waiver, WaiverRegistry } from "./registry.ts";

type Fault = Extract<KafkaObservation, { kind: "ControllerFault" }>;

interface Former {
  readonly at: Micros;
  readonly waiver: Waiver;
}

export function watchFormerReplicas(
  observers: Observers,
  facts: ClusterFacts,
  { shadow, registry, disks }: { shadow: KafkaShadow; registry: WaiverRegistry; disks: Disks },
): void {
  watchNoEligibleReplica(shadow, registry);
  watchRemovedDisks(observers, { shadow, registry, disks });
  watchLockouts(observers, facts, { shadow, registry });
  const formers = new Map<PartitionShadow, Map<number, Former>>();
  shadow.onStateWritten((partition, { state, before, at, agreed }) => {
    const { isr, leader, eligible = [] } = state;
    const known = formers.get(partition) ?? new Map<number, Former>();
    const elected = known.get(leader);
    if (elected !== undefined && isr.length === 1 && !before?.isr.includes(leader)) {
      const because =
        `broker ${leader} was removed from ${partition.name} at ${time(elected.at)} but stayed eligible for leadership; ` +
        `it was added back and elected at ${time(at)}, before it had caught up`;
      const extent = { at, because, partition, from: agreed[leader] ?? 0 };
      const span = { epochs: state.leaderEpoch - 1, untilInSync: true };
      const wipe = wipeOfOnlyCopy(partition, before, disks);
      if (wipe === null) registry.open("former-replica-eligible", { ...extent, ...span });
      else registry.open("last-replica-lost-records", { ...extent, ...span, because: wipe });
    }
    for (const [id, { waiver }] of known) {
      if (eligible.includes(id)) continue;
      waiver.close(at);
      known.delete(id);
    }
    for (const id of eligible) {
      if (known.has(id) || partition.assigned?.includes(id) !== false) continue;
      const because = `broker ${id} was removed from ${partition.name} at ${time(at)} but is still eligible for leadership`;
      const checks: CheckName[] = ["EligibleReplicasComplete"];
      const extent = { at, because, partition, brokers: [id], checks };
      known.set(id, { at, waiver: registry.open("former-replica-eligible", extent) });
      formers.set(partition, known);
    }
  });
}

/**
 * Describes the wipe that destroyed the last leader's log, if no other replica was a candidate. The election
 * of an empty replica then has nothing left to lose.
 */
function wipeOfOnlyCopy(
  partition: PartitionShadow,
  before: StateWrite["before"],
  disks: Disks,
): string | null {
  const { newestLeader: last, name } = partition;
  if (last === null) return null;
  const wipe = disks.wipedSince(`b${last.broker}`, last.terms.at(-1)?.at ?? 0);
  const end = partition.committed.log.end;
  const hasCopy = (id: number): boolean =>
    id !== last.broker && partition.replica(id).log.end >= end;
  if (wipe === null || [...(before?.isr ?? []), ...(before?.eligible ?? [])].some(hasCopy))
    return null;
  return `the disk of broker ${last.broker} was wiped at ${time(wipe)}; it was the last leader of ${name}, and no other candidate had its records`;
}

/** The two exceptions that the controller is known to throw. */
const LOCKOUTS = {
  "eligible-in-deleted-topic": "broker-locked-out",
  "not-a-replica": "former-leader-not-a-replica",
} as const;

/** Each retry of the request deposes the active controller, so the whole cluster is affected. */
function watchLockouts(
  observers: Observers,
  { patience }: ClusterFacts,
  { shadow, registry }: { shadow: KafkaShadow; registry: WaiverRegistry },
): void {
  const lockedOut = new Map<number, Waiver>();
  const recovery = patience.election + patience.session;
  observers.on<Fault>("ControllerFault", ({ caller, problem, reason }, _node, at) => {
    const bug = LOCKOUTS[problem];
    if (bug === undefined || lockedOut.has(caller)) return;
    const request = caller < 0 ? "" : ` on a request from broker ${caller}`;
    const because = `the controller failed${request} at ${time(at)} and resigned: ${reason}`;
    const waiver = registry.open(bug, { at, because });
    if (caller < 0) waiver.close(at + recovery);
    else lockedOut.set(caller, waiver);
  });
  shadow.view.quorum.onCommitted(({ records }, at) => {
    if (lockedOut.size === 0) return;
    for (const record of records) {
      if (record.type !== "BrokerRegistrationChange" || record.fenced !== false) continue;
      lockedOut.get(record.brokerId)?.close(at + recovery);
      lockedOut.delete(record.brokerId);
    }
  });
}

/** The list of eligible replicas names brokers, not their log directories. */
function watchRemovedDisks(
  observers: Observers,
  { shadow, registry, disks }: { shadow: KafkaShadow; registry: WaiverRegistry; disks: Disks },
): void {
  observers.on<LogLoaded>("LogLoaded", ({ topic, partition: number, broker }, _node, at) => {
    const partition = shadow.partition(topic, number);
    const loss = partition.replica(broker).shortenings.findLast((one) => one.at === at);
    if (loss === undefined || !partition.state?.eligible?.includes(broker)) return;
    const removal = disks.removalOf(broker, loss.since);
    if (removal === null) return;
    const because = `${removal}, so its log of ${partition.name} is empty, but it is still eligible for leadership`;
    registry.open("removed-disk-eligible", {
      at,
      because,
      partition,
      from: loss.from,
      epochs: partition.state.leaderEpoch,
      untilInSync: true,
    });
  });
}

/** True if the batch that is being applied sets `min.insync.replicas` for the topic or for all brokers. */
function changesMinIsr({ view }: KafkaShadow, { topic }: PartitionShadow): boolean {
  return (view.quorum.committed.at(-1)?.records ?? []).some(
    (record) =>
      record.type === "Config" &&
      record.name === "min.insync.replicas" &&
      (record.resourceName === topic || record.resourceName === ""),
  );
}

/**
 * A partition with no leader, an empty ISR and no eligible replica needs an unclean election
 * [ELR-5, ELR-7].
 */
function watchNoEligibleReplica(shadow: KafkaShadow, registry: WaiverRegistry): void {
  const open = new Map<PartitionShadow, Waiver>();
  shadow.onStateWritten((partition, { state, before, at }) => {
    const { isr, leader, eligible } = state;
    const known = open.get(partition);
    const isForgotten =
      eligible === undefined &&
      (known !== undefined || (before?.eligible !== undefined && changesMinIsr(shadow, partition)));
    const areStrangers =
      eligible !== undefined &&
      eligible.length > 0 &&
      !eligible.some((id) => partition.assigned?.includes(id));
    if (leader !== NO_LEADER || isr.length > 0 || !(isForgotten || areStrangers)) {
      known?.close(at);
      open.delete(partition);
    } else if (known === undefined) {
      const who =
        eligible === undefined
          ? "a change of min.insync.replicas cleared its eligible leader replicas"
          : `the eligible brokers [${eligible.join(", ")}] are no longer replicas`;
      const because = `at ${time(at)} the ISR of ${partition.name} was empty and ${who}, so no leader can be elected`;
      const bug = areStrangers ? "only-former-replicas-eligible" : "eligible-replicas-cleared";
      open.set(partition, registry.open("nobody-eligible", { at, because, bug, partition }));
    }
  });
}
