/** Invariants for KRaft's elections, the metadata that brokers apply, and broker registrations. */
import type { MetadataRecord } from "../../../model/protocol/metadata-records.ts";
import type { QuorumView } from "../../../observe/state/quorum-view.ts";
import { controllerName } from "../../../observe/state/roles.ts";
import type { Micros } from "../../../sim/index.ts";
import { failure, type Problem } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { AFTER_METADATA_LOSS } from "../lost-metadata.ts";
import { CONTROLLERS_SYNCED } from "../premises.ts";

export const QUORUM = {
  guarantees: {
    QuorumLeaderPerEpoch: {
      description: "At most one controller leads the quorum in each of its epochs.",
      source: "Vanlightly pull-raft ElectionSafety, [KRA-12]",
      promisedWhen: CONTROLLERS_SYNCED,
      clauses: ["K-1"],
    },
    QuorumVotesOnce: {
      description: "A controller votes for at most one candidate per epoch.",
      source: "[KRA-12]",
      promisedWhen: CONTROLLERS_SYNCED,
      clauses: ["K-1"],
    },
    QuorumKeepsCommitted: {
      description: "The quorum leader has all committed metadata.",
      source: "Vanlightly kip_996 LeaderCompleteness, [KRA-19]",
      promisedWhen: CONTROLLERS_SYNCED,
      clauses: ["K-1"],
    },
    BrokersApplyCommitted: {
      description:
        "A broker applies only committed metadata and never goes back to an older offset.",
      source: "[MET-1], [QCT-14]",
      promisedWhen: CONTROLLERS_SYNCED,
      clauses: ["K-1"],
    },
    BrokerEpochsRise: {
      description:
        "Each new incarnation of a broker gets a higher broker epoch than all earlier registrations.",
      source: "[BRK-4], KAFKA-16952",
      promisedWhen: CONTROLLERS_SYNCED,
      clauses: ["K-1"],
    },
    FencedBrokersLeadNothing: {
      description: "A fenced broker leads no partition and shares no ISR with other brokers.",
      source: "[BRK-9], KAFKA-13916",
      promisedWhen:
        "the broker was fenced, and did not just restart unnoticed during a controller failover",
      clauses: ["C-1d"],
    },
  },
  watch: watchQuorum,
} satisfies Invariants;

function watchQuorum(context: CheckContext): void {
  const { quorum } = context.kafka.view;
  watchElections(context, quorum);
  watchAppliedMetadata(context, quorum);
  watchRegistrations(context, quorum);
}

function watchElections({ observers, check }: CheckContext, quorum: QuorumView): void {
  const single = check("QuorumLeaderPerEpoch");
  const once = check("QuorumVotesOnce");
  const complete = check("QuorumKeepsCommitted");
  const leaders = new Map<number, number>();
  const votes = new Map<string, number>();
  /**
   * The epoch of the latest commit. A leader that is elected late in an older epoch has no
   * followers.
   */
  let committedIn = 0;
  observers.on("MetadataCommitted", ({ epoch }) => {
    committedIn = Math.max(committedIn, epoch);
  });

  observers.on("QuorumVoteGranted", (o, _node, at) => {
    once.evaluated++;
    const key = `${o.controller} ${o.epoch}`;
    const other = votes.get(key);
    votes.set(key, o.candidate);
    if (other === undefined || other === o.candidate) return;
    const [voter, one, two] = [o.controller, other, o.candidate].map(controllerName);
    once.fail(at, `${voter} voted for both ${one} and ${two} in epoch ${o.epoch}`);
  });

  observers.on("QuorumRoleChanged", (o, _node, at) => {
    if (o.role !== "leader") return;
    single.evaluated++;
    const other = leaders.get(o.epoch) ?? o.controller;
    leaders.set(o.epoch, o.controller);
    if (other !== o.controller) {
      const both = `${controllerName(other)} and ${controllerName(o.controller)}`;
      single.fail(at, `${both} both lead the quorum in epoch ${o.epoch}`);
    }
    if (o.epoch < committedIn) return;
    complete.evaluated++;
    const last = quorum.committed[quorum.committed.length - 1];
    if (last === undefined || quorum.voter(o.controller).has(last)) return;
    const observed =
      `${controllerName(o.controller)} leads epoch ${o.epoch} with a log up to ${o.logEndOffset}; ` +
      `it lacks some of the metadata committed up to ${quorum.endOffset}`;
    complete.fail(at, observed);
  });
}

function watchAppliedMetadata({ observers, kafka, check }: CheckContext, quorum: QuorumView): void {
  const applied = check("BrokersApplyCommitted");
  /** By broker, for the current incarnation. */
  const offsets = new Map<number, number>();
  observers.on("BrokerStarting", ({ broker }) => void offsets.delete(broker));
  observers.on("MetadataApplied", ({ broker, offset, prefixHash }, _node, at) => {
    evaluate(broker, offset, quorum.endingAt(offset)?.prefixHash === prefixHash, at);
  });
  observers.onStep("MetadataReplayed", ({ broker, offset, epoch }, _node, at) => {
    // A restarted broker's own snapshot may have what the quorum has lost.
    if (!kafka.view.nodeMetadata.isComparable) {
      applied.suspend(`before a broker's registration, ${AFTER_METADATA_LOSS}`);
      return;
    }
    const batch = quorum.committed.findLast(({ baseOffset }) => baseOffset < offset);
    evaluate(
      broker,
      offset,
      offset === 0 || (offset <= quorum.endOffset && batch?.epoch === epoch),
      at,
    );
  });

  function evaluate(broker: number, offset: number, isCommitted: boolean, at: Micros): void {
    applied.evaluated++;
    const before = offsets.get(broker) ?? 0;
    offsets.set(broker, offset);
    const fail = (problem: Problem | string) => applied.fail(at, problem, { brokers: [broker] });
    if (offset < before)
      fail(
        failure(
          "went-back",
          `broker ${broker} went back from metadata offset ${before} to ${offset}`,
        ),
      );
    if (isCommitted) return;
    fail(`broker ${broker} applied metadata up to ${offset} that was never committed`);
  }
}

function checkElected(
  { kafka, check }: CheckContext,
  record: MetadataRecord,
  fenced: ReadonlySet<number>,
  at: Micros,
): void {
  if (record.type !== "PartitionChange" || !fenced.has(record.leader ?? -1)) return;
  const { leader = -1, topicId, partitionId } = record;
  const partition = kafka.partitions.find(
    ({ view, partition: index }) => view.topicId === topicId && index === partitionId,
  );
  if (partition === undefined) return;
  const observed = `broker ${leader} was elected leader of ${partition.name} while fenced`;
  const subject = { partition, brokers: [leader] };
  check("FencedBrokersLeadNothing").fail(at, failure("elected", observed), subject);
}

function watchRegistrations(context: CheckContext, quorum: QuorumView): void {
  const { kafka, check } = context;
  const rises = check("BrokerEpochsRise");
  const idle = check("FencedBrokersLeadNothing");
  const incarnations = new Map<number, { readonly epoch: number; readonly incarnation: string }>();
  const fenced = new Set<number>();
  /** Like `fenced`, but includes brokers that are fenced only because they just registered. */
  const outside = new Set<number>();
  let highest = -1;

  quorum.onForgotten(() => {
    incarnations.clear();
    fenced.clear();
    outside.clear();
    highest = -1;
  });
  quorum.onCommitted(({ records }, at) => {
    let changed = false;
    for (const record of records) {
      if (record.type === "RegisterBroker") {
        const { brokerId, brokerEpoch: epoch, incarnationId: incarnation } = record;
        const before = incarnations.get(brokerId);
        rises.evaluated++;
        const isNew = before?.incarnation !== incarnation;
        if (isNew ? epoch <= highest : epoch !== before?.epoch) {
          const observed = `broker ${brokerId} was registered with epoch ${epoch} after ${highest}`;
          rises.fail(at, observed, { brokers: [brokerId] });
        }
        highest = Math.max(highest, epoch);
        incarnations.set(brokerId, { epoch, incarnation });
        // If its crash went unnoticed, it is still in its old ISRs [BRK-11].
        if (isNew) fenced.delete(brokerId);
        if (record.fenced) outside.add(brokerId);
      } else if (record.type === "UnregisterBroker") {
        // The controller forgets the incarnation, so a late copy of its request gets a new epoch.
        incarnations.delete(record.brokerId);
      } else if (record.type === "BrokerRegistrationChange" && record.fenced !== undefined) {
        for (const set of [fenced, outside]) {
          if (record.fenced) set.add(record.brokerId);
          else set.delete(record.brokerId);
        }
        changed = true;
      } else if (record.type === "PartitionChange" || record.type === "Partition") changed = true;
    }
    if (outside.size > 0) for (const record of records) checkElected(context, record, outside, at);
    if (changed && fenced.size > 0) checkFenced(at);
  });

  function checkFenced(at: Micros): void {
    idle.evaluated++;
    for (const partition of kafka.partitions) {
      const { state } = partition;
      if (state === null || partition.assigned === null) continue;
      const leads = fenced.has(state.leader);
      const member = state.isr.length > 1 ? state.isr.find((id) => fenced.has(id)) : undefined;
      if (!leads && member === undefined) continue;
      const id = leads ? state.leader : (member as number);
      const role = leads ? "leads" : `in the ISR [${state.isr.join(", ")}] of`;
      const observed = `broker ${id} is fenced and ${role} ${partition.name}`;
      idle.fail(at, failure(leads ? "leads" : "in-isr", observed), { partition, brokers: [id] });
    }
  }
}
