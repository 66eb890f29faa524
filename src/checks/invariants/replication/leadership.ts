/**
 * Invariants for a partition's committed leader and ISR, and for the brokers that act on them [I-1,
 * I-2]. Checked at each committed state write and each BecameLeader.
 */
import type { IsrProposed } from "../../../model/kafka/observations.ts";
import { isElectable } from "../../../observe/state/partition-view.ts";
import type { Micros } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";
import { failure } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { ALWAYS } from "../premises.ts";
import { beginsTopic, type PartitionShadow } from "../shadow/partition-shadow.ts";

const NO_LEADER = -1;

export const LEADERSHIP = {
  guarantees: {
    SingleLeaderPerEpoch: {
      description: "A partition has at most one leader in a leader epoch.",
      source: "C-19, [CTL-40]",
      promisedWhen: ALWAYS,
      clauses: ["C-19"],
    },
    LeaderFromIsr: {
      description: "A leader is elected from the ISR.",
      source: "KAFKA-1028, [CTL-41]",
      promisedWhen: "unclean.leader.election.enable is false for the topic",
      clauses: ["C-8"],
    },
    IsrWithinReplicas: {
      description: "The committed ISR is not empty and holds assigned replicas only, each once.",
      source: "KAFKA-9672",
      promisedWhen: "no reassignment of the partition is being canceled",
      clauses: [],
    },
    LeaderInIsr: {
      description: "The committed leader of a partition is a member of its ISR.",
      source: "[REP-56], TLA+ LeaderInIsr",
      promisedWhen: ALWAYS,
      clauses: [],
    },
    PartitionStateMonotonic: {
      description: "The leader epoch and version of a partition's committed state never decrease.",
      source: "KAFKA-428",
      promisedWhen: ALWAYS,
      clauses: ["C-28"],
    },
  },
  watch: watchLeadership,
} satisfies Invariants;

function watchLeadership(context: CheckContext): void {
  watchEpochs(context);
  watchMembers(context);
  watchSuccession(context);
  watchElections(context);
}

/** One leader per epoch [I-2], [C-19]. */
function watchEpochs({ kafka, observers, check }: CheckContext): void {
  const single = check("SingleLeaderPerEpoch");
  /** Leader of each epoch, by partition. */
  const leaders = new Map<PartitionShadow, Map<number, number>>();
  const claim = (partition: PartitionShadow, epoch: number, broker: number, at: Micros) => {
    const known = getOrCreate(leaders, partition, () => new Map());
    single.evaluated++;
    const leader = known.get(epoch);
    if (leader === undefined) known.set(epoch, broker);
    else if (leader !== broker) {
      const observed = `brokers ${leader} and ${broker} both lead ${partition.name} in epoch ${epoch}`;
      single.fail(at, observed, { partition, brokers: [broker, leader] });
      known.set(epoch, broker);
    }
  };
  observers.on("BecameLeader", (o, _node, at) => {
    const partition = kafka.partition(o.topic, o.partition);
    if (!partition.isFormer(o.topicId)) claim(partition, o.leaderEpoch, o.broker, at);
  });
  kafka.onStateWritten((partition, write) => {
    const { state, at } = write;
    if (beginsTopic(write)) leaders.delete(partition);
    if (state.leader !== NO_LEADER) claim(partition, state.leaderEpoch, state.leader, at);
  });
}

/** The leader is in the ISR, and the ISR contains only assigned replicas [I-1]. */
function watchMembers({ kafka, check }: CheckContext): void {
  const within = check("IsrWithinReplicas");
  const inIsr = check("LeaderInIsr");
  kafka.onStateWritten((partition, { state, at }) => {
    const { leader, isr, eligible } = state;
    const { assigned } = partition;
    const list = `[${isr.join(", ")}]`;
    inIsr.evaluated++;
    if (leader !== NO_LEADER && !isr.includes(leader)) {
      const observed = `broker ${leader} was made leader of ${partition.name} with ISR ${list}`;
      inIsr.fail(at, observed, { partition, brokers: [leader] });
    }
    within.evaluated++;
    const isLost = isr.length === 0 && eligible === undefined;
    if (isLost || new Set(isr).size !== isr.length) {
      const observed = `the committed ISR of ${partition.name} is ${list}`;
      within.fail(at, observed, { partition, brokers: isr });
    }
    if (assigned === null) return;
    const strangers = isr.filter(
      (member) => !assigned.includes(member) && !partition.leaving.has(member),
    );
    if (strangers.length > 0) {
      const observed = `the committed ISR of ${partition.name} on [${assigned.join(", ")}] is ${list}`;
      within.fail(at, failure("not-replica", observed), { partition, brokers: strangers });
    }
  });
}

function watchSuccession({ kafka, check }: CheckContext): void {
  const monotonic = check("PartitionStateMonotonic");
  kafka.onStateWritten((partition, write) => {
    const { state, previous, at } = write;
    const before = write.before ?? write.undoes;
    if (before === null || beginsTopic(write)) return;
    monotonic.evaluated++;
    const jumped = previous === null;
    const fell = state.leaderEpoch < before.leaderEpoch || state.version <= before.version;
    if (!fell && !jumped) return;
    const observed =
      `the state of ${partition.name} went from leader epoch ${before.leaderEpoch}, version ` +
      `${before.version} to leader epoch ${state.leaderEpoch}, version ${state.version}`;
    monotonic.fail(at, observed, { partition, brokers: [state.leader] });
  });
}

function watchElections({ kafka, observers, facts, check }: CheckContext): void {
  const fromIsr = check("LeaderFromIsr");
  /**
   * When a KRaft reassignment completes, one record can add a replica to the ISR and make it leader
   * [QCT-32]. The controller may apply any proposal that was made on the current partition epoch.
   */
  const requested = new Map<PartitionShadow, IsrProposed[]>();
  observers.on("IsrProposed", (o) => {
    if (facts.features.kraft !== true) return;
    const partition = kafka.partition(o.topic, o.partition);
    const version = partition.writes.at(-1)?.state.version ?? 0;
    const proposals = [...(requested.get(partition) ?? []), o];
    requested.set(
      partition,
      proposals.filter(({ partitionEpoch }) => partitionEpoch === version),
    );
  });
  kafka.onStateWritten((partition, { state, previous, agreed, at }) => {
    const { leader } = state;
    if (previous === null || leader === NO_LEADER || leader === previous.leader) return;
    if (fromIsr.holds(isElectable(previous, leader))) return;
    const addsLeader = ({ broker, partitionEpoch, proposed }: IsrProposed): boolean =>
      broker === previous.leader &&
      partitionEpoch === previous.version &&
      proposed.includes(leader);
    if (requested.get(partition)?.some(addsLeader)) return;
    const observed =
      `broker ${leader} was elected leader of ${partition.name} in epoch ` +
      `${state.leaderEpoch}; the ISR was [${previous.isr.join(", ")}]`;
    fromIsr.fail(at, observed, { partition, brokers: [leader], offset: agreed[leader] ?? 0 });
  });
}
