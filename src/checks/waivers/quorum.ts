/**
 * Committed metadata that the controllers of KRaft lost [K-1]: a disk lied or was wiped, or the only
 * controller lost power. Brokers that know better end themselves, and come back to what is left. And clocks
 * that are set back [K-10].
 */

import type {
  BecameLeader,
  IsrCommitted,
  IsrProposed,
  KafkaObservation,
} from "../../model/kafka/observations.ts";
import type {
  MetadataLoaded,
  QuorumClockSetBack,
  QuorumNodeHalted,
} from "../../model/kafka/quorum/observations.ts";
import {
  MILLISECOND,
  type Micros,
  type NodeObservation,
  type Observers,
  formatTime as time,
} from "../../sim/index.ts";
import type { ClusterFacts } from "../invariants/facts.ts";
import type { KafkaGhost } from "../invariants/kafka-ghost.ts";
import { machineOf } from "../invariants/machines.ts";
import type { PartitionGhost } from "../invariants/partition-ghost.ts";
import type { Disks } from "./disks.ts";
import { watchFormerReplicas } from "./former-replicas.ts";
import type { Ledger, Waiver } from "./ledger.ts";
import { watchVoters } from "./voters.ts";

type BrokerStarting = Extract<KafkaObservation, { kind: "BrokerStarting" }>;
type NodeStarted = Extract<NodeObservation, { kind: "NodeStarted" }>;

/** By then no former session is in the way, not even ZooKeeper's. */
const HOPELESS_STARTS = 6;

export function watchQuorum(
  observers: Observers,
  { patience }: ClusterFacts,
  { ghost, ledger, disks }: { ghost: KafkaGhost; ledger: Ledger; disks: Disks },
): void {
  const { quorum } = ghost.view;
  /** When each controller had its log before its last start. */
  const since = new Map<number, number>();
  let forgottenAt = -1;
  quorum.onForgotten(({ at }) => {
    if (forgottenAt < 0) forgottenAt = at;
  });
  observers.on<QuorumClockSetBack>("QuorumClockSetBack", ({ name, by }, _node, at) => {
    // Then a timer goes on where it stood: this is the longest.
    const until = at + by * MILLISECOND + patience.contact;
    const because =
      `the clock of ${name} was set back by ${time(by * MILLISECOND)} at ${time(at)}; what it waits for before ` +
      "it asks a controller again waits for as long";
    ledger.open("quorum-clock-set-back", { at, because, until });
  });
  observers.on<QuorumNodeHalted>("QuorumNodeHalted", ({ name, reason, failedStarts }, node, at) => {
    const damage = failedStarts === HOPELESS_STARTS ? disks.damageOf(name, node) : null;
    if (damage === null) return;
    ledger.open("files-unreadable", { at, because: `${damage}, and it cannot start: ${reason}` });
  });
  watchProposals(observers, { ghost, ledger });
  watchTakeovers(observers, ghost, ledger);
  watchVoters(observers, quorum, ledger);
  watchFormerReplicas(observers, { ghost, ledger, disks });
  observers.on<MetadataLoaded>("MetadataLoaded", ({ controller }, node, at) => {
    const before = since.get(controller) ?? 0;
    since.set(controller, at);
    const { lost } = quorum.voter(controller);
    const last = lost.findLast((batch) => quorum.committed.includes(batch));
    if (last === undefined) return;
    const isSingle = (quorum.voterIds.length || quorum.voters.size) === 1;
    const name = machineOf(ghost, controller);
    const because = disks.ofController(name, node, before, isSingle);
    if (because === null) return;
    // What a majority still has, the others bring back. Whom the only voter had removed by what it lost does
    // not stand for election, and refuses its vote to the shorter log: then nobody is elected.
    const isReached = () =>
      forgottenAt >= at || (quorum.leader === null ? isSingle : !quorum.leader.has(last));
    const reported = () => {
      const when = forgottenAt < 0 ? at : forgottenAt;
      return `${because}; from ${time(when)} on the quorum had never committed it`;
    };
    ledger.open("quorum-lost-metadata", { at, because: reported, isReached });
  });
}

/**
 * [MET-6] Until the next metadata come the controller has a member in the ISR for whom the leader does
 * not wait; the one that had joined with the records up to the high watermark of then may lack what is
 * committed since.
 */
function watchProposals(
  observers: Observers,
  { ghost, ledger }: { readonly ghost: KafkaGhost; readonly ledger: Ledger },
): void {
  const open = new Map<string, { readonly proposal: IsrProposed; readonly from: number }>();
  const keyOf = (o: IsrProposed | IsrCommitted) => `${o.broker} ${o.topic}-${o.partition}`;
  observers.on<IsrProposed>("IsrProposed", (proposal) => {
    if (ghost.view.quorum.voters.size === 0) return;
    const { highWatermark: from } = ghost
      .partition(proposal.topic, proposal.partition)
      .replica(proposal.broker);
    open.set(keyOf(proposal), { proposal, from });
  });
  /** Leaders that have forgotten a proposal and heard of nothing newer, by partition. */
  const forgetful = new Map<PartitionGhost, { readonly waiver: Waiver; readonly epoch: number }>();
  // Until then the leader goes by the old ISR, whole or not; afterwards others may lack what it committed.
  const hears = (partition: PartitionGhost, at: Micros) => {
    const { waiver } = forgetful.get(partition) ?? {};
    if (waiver === undefined) return;
    forgetful.delete(partition);
    waiver.until = at;
    ledger.open("proposal-forgotten", { ...waiver.extent, at, untilWhole: true });
  };
  observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
    hears(ghost.partition(o.topic, o.partition), at);
  });
  observers.on<IsrCommitted>("IsrCommitted", (o, _node, at) => {
    const partition = ghost.partition(o.topic, o.partition);
    if (o.partitionEpoch > (forgetful.get(partition)?.epoch ?? Number.POSITIVE_INFINITY))
      hears(partition, at);
    const known = open.get(keyOf(o));
    open.delete(keyOf(o));
    if (known === undefined || o.partitionEpoch !== known.proposal.partitionEpoch) return;
    if (forgetful.has(partition)) return;
    const { proposed } = known.proposal;
    const because =
      `broker ${o.broker}, leader of ${partition.name}, had proposed the ISR [${proposed.join(", ")}]; at ${time(at)} ` +
      "it read metadata that it knew already, and forgot that";
    const waiver = ledger.open("proposal-forgotten", { at, because, partition, from: known.from });
    forgetful.set(partition, { waiver, epoch: o.partitionEpoch });
  });
}

/** [BRK-7] The broker goes on with heartbeats that are refused, until its process is started again. */
function watchTakeovers(observers: Observers, { view }: KafkaGhost, ledger: Ledger): void {
  /** By node: how often it has been started. */
  const starts = new Map<number, number>();
  /** By broker: which start its present process comes from. */
  const present = new Map<number, number>();
  const open = new Map<number, Waiver>();
  const over = (broker: number, at: Micros) => {
    const waiver = open.get(broker);
    if (waiver !== undefined) waiver.until = at;
    open.delete(broker);
  };
  observers.on<NodeStarted>("NodeStarted", ({ incarnation }, node) => {
    starts.set(node, incarnation);
  });
  observers.on<BrokerStarting>("BrokerStarting", ({ broker }, node, at) => {
    present.set(broker, starts.get(node) ?? 0);
    over(broker, at);
  });
  view.quorum.onCommitted(({ records }, at) => {
    for (const record of records) {
      if (record.type !== "RegisterBroker") continue;
      const { brokerId, incarnationId } = record;
      over(brokerId, at);
      if (incarnationId.endsWith(`-${present.get(brokerId)}`)) continue;
      const because =
        `a registration that a former process of broker ${brokerId} had sent was committed at ${time(at)}, ` +
        "and its present process is refused since";
      open.set(brokerId, ledger.open("registration-taken-over", { at, because }));
    }
  });
}
