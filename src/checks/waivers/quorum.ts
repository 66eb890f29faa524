/** Waivers for KRaft nodes that cannot start, forgotten ISR proposals and displaced registrations. */
import type {
  BecameLeader,
  IsrCommitted,
  IsrProposed,
  KafkaObservation,
} from "../../model/kafka/observations.ts";
import type { QuorumNodeHalted } from "../../model/kafka/quorum/observations.ts";
import {
  type Micros,
  type NodeObservation,
  type Observers,
  formatTime as time,
} from "../../sim/index.ts";
import type { ClusterFacts } from "../invariants/facts.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow } from "../invariants/shadow/partition-shadow.ts";
import type { Disks } from "./disks.ts";
import { watchFormerReplicas } from "./former-replicas.ts";
import type { Waiver, WaiverRegistry } from "./registry.ts";
import { watchVoters } from "./voters.ts";

type BrokerStarting = Extract<KafkaObservation, { kind: "BrokerStarting" }>;
type NodeStarted = Extract<NodeObservation, { kind: "NodeStarted" }>;

/** After this many failed starts, the cause cannot be the previous incarnation's session. */
const HOPELESS_STARTS = 6;

export function watchQuorum(
  observers: Observers,
  facts: ClusterFacts,
  { shadow, registry, disks }: { shadow: KafkaShadow; registry: WaiverRegistry; disks: Disks },
): void {
  const { quorum } = shadow.view;
  observers.on<QuorumNodeHalted>("QuorumNodeHalted", ({ name, reason, failedStarts }, node, at) => {
    const damage = failedStarts === HOPELESS_STARTS ? disks.damageOf(name, node) : null;
    if (damage === null) return;
    const because = `${damage}, and it cannot start: ${reason}`;
    const isReached = (): boolean => disks.wipedSince(name, at) === null;
    registry.open("files-unreadable", { at, because, isReached });
  });
  watchProposals(observers, { shadow, registry });
  watchTakeovers(observers, shadow, registry);
  watchVoters(observers, quorum, registry);
  watchFormerReplicas(observers, facts, { shadow, registry, disks });
}

/**
 * A leader that forgets its proposal does not wait for the new member, although the controller may
 * have added it to the ISR. That member may lack what is committed until the next metadata update
 * arrives [MET-6].
 */
function watchProposals(
  observers: Observers,
  { shadow, registry }: { readonly shadow: KafkaShadow; readonly registry: WaiverRegistry },
): void {
  const open = new Map<string, { readonly proposal: IsrProposed; readonly from: number }>();
  const keyOf = (o: IsrProposed | IsrCommitted) => `${o.broker} ${o.topic}-${o.partition}`;
  observers.on<IsrProposed>("IsrProposed", (proposal) => {
    if (shadow.view.quorum.voters.size === 0) return;
    const { highWatermark: from } = shadow
      .partition(proposal.topic, proposal.partition)
      .replica(proposal.broker);
    open.set(keyOf(proposal), { proposal, from });
  });
  /** Leaders that have forgotten a proposal and heard of nothing newer, by partition. */
  const forgetful = new Map<PartitionShadow, { readonly waiver: Waiver; readonly epoch: number }>();
  // Until it gets a newer state, the leader commits with the old ISR. Afterward, only those records
  // are at risk.
  const hears = (partition: PartitionShadow, at: Micros) => {
    const { waiver } = forgetful.get(partition) ?? {};
    if (waiver === undefined) return;
    forgetful.delete(partition);
    waiver.close(at);
    const { because, from = 0 } = waiver.extent;
    const to = partition.committed.end;
    if (from < to)
      registry.open("proposal-forgotten", { at, because, partition, from, to, untilInSync: true });
  };
  observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
    hears(shadow.partition(o.topic, o.partition), at);
  });
  observers.on<IsrCommitted>("IsrCommitted", (o, _node, at) => {
    const partition = shadow.partition(o.topic, o.partition);
    if (o.partitionEpoch > (forgetful.get(partition)?.epoch ?? Number.POSITIVE_INFINITY))
      hears(partition, at);
    const known = open.get(keyOf(o));
    open.delete(keyOf(o));
    if (known === undefined || o.partitionEpoch !== known.proposal.partitionEpoch) return;
    if (forgetful.has(partition)) return;
    const { isr, proposed } = known.proposal;
    // Forgetting a proposed shrink is harmless: the leader then waits for more replicas, not fewer.
    if (proposed.every((id) => isr.includes(id))) return;
    const because =
      `broker ${o.broker}, the leader of ${partition.name}, had proposed the ISR [${proposed.join(", ")}]; at ${time(at)} ` +
      "it replayed a state that it already knew and forgot the proposal";
    const waiver = registry.open("proposal-forgotten", {
      at,
      because,
      partition,
      from: known.from,
    });
    forgetful.set(partition, { waiver, epoch: o.partitionEpoch });
  });
}

/** The displaced broker keeps sending heartbeats that are rejected, until it is restarted [BRK-7]. */
function watchTakeovers(
  observers: Observers,
  { view }: KafkaShadow,
  registry: WaiverRegistry,
): void {
  /** By node: its current incarnation. */
  const starts = new Map<number, number>();
  /** By broker: the incarnation of its running process. */
  const present = new Map<number, number>();
  const open = new Map<number, Waiver>();
  const over = (broker: number, at: Micros) => {
    const waiver = open.get(broker);
    waiver?.close(at);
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
        `a delayed registration from a previous incarnation of broker ${brokerId} was committed at ${time(at)}, ` +
        "so the controller rejects the running one";
      open.set(brokerId, registry.open("registration-taken-over", { at, because }));
    }
  });
}
