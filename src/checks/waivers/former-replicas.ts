/**
 * Eligible leader replicas that are replicas no more [ELR-3]. Who is taken away while the ISR is too small
 * stays on the list of those that may lead, and deletes its log. Given back, it begins with nothing, and may
 * be elected.
 */

import type { KafkaObservation, LogLoaded } from "../../model/kafka/observations.ts";
import { NO_LEADER } from "../../protocol/constants.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaGhost } from "../invariants/kafka-ghost.ts";
import type { PartitionGhost } from "../invariants/partition-ghost.ts";
import type { Disks } from "./disks.ts";
import type { Ledger, Waiver } from "./ledger.ts";

type Fault = Extract<KafkaObservation, { kind: "ControllerFault" }>;

interface Former {
  readonly at: Micros;
  readonly waiver: Waiver;
}

export function watchFormerReplicas(
  observers: Observers,
  { ghost, ledger, disks }: { ghost: KafkaGhost; ledger: Ledger; disks: Disks },
): void {
  watchNobodyEligible(ghost, ledger);
  watchRemovedDisks(observers, { ghost, ledger, disks });
  const lockedOut = new Set<number>();
  observers.on<Fault>("ControllerFault", ({ caller, reason }, _node, at) => {
    if (lockedOut.has(caller)) return;
    lockedOut.add(caller);
    const who = caller < 0 ? "a client" : `broker ${caller}`;
    const because = `the controller gave up at ${time(at)} on a request of ${who}, as each of its successors does: ${reason}`;
    const bug = reason.includes("has no replica of") ? "former-leader-not-a-replica" : undefined;
    ledger.open("broker-locked-out", { at, because, bug });
  });
  const formers = new Map<PartitionGhost, Map<number, Former>>();
  ghost.onStateWritten((partition, { state, before, at, agreed }) => {
    const { isr, leader, eligible = [] } = state;
    const known = formers.get(partition) ?? new Map<number, Former>();
    const elected = known.get(leader);
    if (elected !== undefined && isr.length === 1 && !before?.isr.includes(leader)) {
      const because =
        `broker ${leader} was eligible as leader of ${partition.name} when it was taken away at ` +
        `${time(elected.at)}, and deleted its log; it stayed eligible, was given back, and elected at ${time(at)}`;
      const extent = { at, because, partition, from: agreed[leader] ?? 0 };
      const epochs = state.leaderEpoch;
      ledger.open("former-replica-eligible", { ...extent, epochs, untilWhole: true });
    }
    for (const [id, { waiver }] of known) {
      if (eligible.includes(id)) continue;
      waiver.until = Math.min(waiver.until, at);
      known.delete(id);
    }
    for (const id of eligible) {
      if (known.has(id) || partition.assigned?.includes(id) !== false) continue;
      const because = `broker ${id} is no replica of ${partition.name} since ${time(at)}, and eligible as its leader`;
      const checks = ["EligibleReplicasComplete"];
      const extent = { at, because, partition, brokers: [id], checks };
      known.set(id, { at, waiver: ledger.open("former-replica-eligible", extent) });
      formers.set(partition, known);
    }
  });
}

/** The list of eligible replicas names brokers, not their log directories. */
function watchRemovedDisks(
  observers: Observers,
  { ghost, ledger, disks }: { ghost: KafkaGhost; ledger: Ledger; disks: Disks },
): void {
  observers.on<LogLoaded>("LogLoaded", ({ topic, partition: number, broker }, _node, at) => {
    const partition = ghost.partition(topic, number);
    const loss = partition.replica(broker).shortenings.findLast((one) => one.at === at);
    if (loss === undefined || !partition.state?.eligible?.includes(broker)) return;
    const removal = disks.removalOf(broker, loss.since);
    if (removal === null) return;
    const because = `${removal}; it begins ${partition.name} anew, and is eligible as its leader still`;
    ledger.open("removed-disk-eligible", {
      at,
      because,
      partition,
      from: loss.from,
      untilWhole: true,
    });
  });
}

/** Nobody leads, the ISR is empty, no replica is eligible: an unclean election helps [ELR-5, ELR-7]. */
function watchNobodyEligible(ghost: KafkaGhost, ledger: Ledger): void {
  const open = new Map<PartitionGhost, Waiver>();
  ghost.onStateWritten((partition, { state, before, at }) => {
    const { isr, leader, eligible } = state;
    const known = open.get(partition);
    const isForgotten =
      eligible === undefined && (known !== undefined || before?.eligible !== undefined);
    const areStrangers =
      eligible !== undefined &&
      eligible.length > 0 &&
      !eligible.some((id) => partition.assigned?.includes(id));
    if (leader !== NO_LEADER || isr.length > 0 || !(isForgotten || areStrangers)) {
      if (known !== undefined) known.until = Math.min(known.until, at);
      open.delete(partition);
    } else if (known === undefined) {
      const who =
        eligible === undefined
          ? "nobody is eligible"
          : `[${eligible.join(", ")}] are eligible, and no replicas`;
      const because = `the ISR of ${partition.name} is empty since ${time(at)}, and ${who}: nobody may be elected`;
      const bug = areStrangers ? "only-former-replicas-eligible" : "eligible-replicas-cleared";
      open.set(partition, ledger.open("nobody-eligible", { at, because, bug, partition }));
    }
  });
}
