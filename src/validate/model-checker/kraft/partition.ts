/**
 * An untimed model of one partition under the KRaft controller. Brokers are fenced, unfenced and
 * restarted, possibly losing records. Leaders propose ISR changes, and the controller may respond
 * late.
 *
 * All decisions come from the model's own PartitionControl. Records are reduced to whether each
 * replica has everything committed. Epoch values are excluded from state identity, because no
 * decision depends on their magnitude, so these states cover every history of a partition.
 */
import { type BrokerConfig, brokerConfig } from "../../../model/kafka/config.ts";
import {
  type BrokerImage,
  MetadataImage,
  type PartitionImage,
} from "../../../model/kafka/metadata/image.ts";
import {
  type Changes,
  PartitionControl,
} from "../../../model/kafka/quorum-controller/partition-control.ts";
import { ReassignmentControl } from "../../../model/kafka/quorum-controller/reassignment-control.ts";
import type { QuorumControllerRuntime } from "../../../model/kafka/quorum-controller/runtime.ts";
import { kafkaDecisions } from "../../../model/kafka/releases.ts";
import { replacedBy, type VariantId } from "../../../model/variants/registry.ts";
import { RECOVERED } from "../../../protocol/constants.ts";
import { AssertionFailed, type ProcessContext } from "../../../sim/index.ts";
import type { Machine } from "../machine.ts";

export interface PartitionSizes {
  readonly replicas: number;
  readonly minIsr: number;
  /** The number of broker restarts, each of which may lose records. */
  readonly restarts: number;
  /**
   * How many times an operator moves a replica to a spare broker or cancels the move. Defaults to
   * 0.
   */
  readonly moves?: number;
}

export interface PartitionOptions extends PartitionSizes {
  /** Enables eligible leader replicas (KIP-966). */
  readonly eligible: boolean;
  readonly variant?: VariantId;
}

interface Proposal {
  readonly leader: number;
  readonly isr: readonly number[];
  /** Each member's broker epoch, as known to the leader. */
  readonly epochs: readonly number[];
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
}

export interface PartitionState {
  readonly partition: PartitionImage;
  readonly brokers: readonly BrokerImage[];
  /** For each broker, true if its process is running. */
  readonly runs: readonly boolean[];
  /** For each broker, true if it has every record ever committed. */
  readonly complete: readonly boolean[];
  readonly restarts: number;
  readonly moves: number;
  /** The ISR proposal in flight to the controller. */
  readonly proposal: Proposal | null;
  /** Whether epochs have increased correctly so far [J-7]. */
  readonly inOrder: boolean;
  /** Whether every reassignment ended with all its replicas in the ISR [QCT-40]. */
  readonly endedInSync: boolean;
}

type Take = (description: string, next: PartitionState) => void;

const TOPIC = "t";

/** Returns a copy of a list with one element replaced. */
function put<T>(list: readonly T[], index: number, value: T): readonly T[] {
  return list.map((one, i) => (i === index ? value : one));
}

export function partitionMachine(options: PartitionOptions): Machine<PartitionState> {
  const config = brokerConfig({
    "min.insync.replicas": options.minIsr,
    "eligible.leader.replicas.enable": options.eligible,
  });
  return {
    initial: initialState(options.replicas, options.moves === undefined ? 0 : 1),
    keyOf,
    steps: stepsOf(options, config),
  };
}

function initialState(count: number, spare: number): PartitionState {
  const ids = Array.from({ length: count }, (_, i) => i);
  const all = Array.from({ length: count + spare }, (_, i) => i);
  return {
    partition: {
      topic: TOPIC,
      topicId: TOPIC,
      partition: 0,
      replicas: ids,
      addingReplicas: [],
      removingReplicas: [],
      isr: ids,
      leader: 0,
      leaderEpoch: 0,
      partitionEpoch: 0,
      leaderRecoveryState: RECOVERED,
      eligibleLeaderReplicas: [],
      lastKnownElr: [],
    },
    brokers: all.map((id) => ({
      id,
      epoch: id,
      incarnationId: "",
      rack: null,
      fenced: false,
      inControlledShutdown: false,
      registeredAt: 0,
    })),
    runs: all.map(() => true),
    complete: all.map((id) => id < count),
    restarts: 0,
    moves: 0,
    proposal: null,
    inOrder: true,
    endedInSync: true,
  };
}

function keyOf(state: PartitionState): string {
  const { partition, brokers, runs, complete, restarts, proposal, inOrder } = state;
  const { leader, isr, eligibleLeaderReplicas, lastKnownElr, leaderRecoveryState } = partition;
  const sets = [isr, eligibleLeaderReplicas, lastKnownElr].map((list) => [...list].sort().join(""));
  const each = brokers.map(({ fenced }, i) => `${+fenced}${+!!runs[i]}${+!!complete[i]}`).join("");
  const { replicas, addingReplicas, removingReplicas } = partition;
  const lists = `${replicas.join("")}/${addingReplicas.join("")}/${removingReplicas.join("")}`;
  const rest = `${leaderRecoveryState}/${each}/${restarts}/${state.moves}/${lists}/${+inOrder}${+state.endedInSync}`;
  return `${leader}/${sets.join("/")}/${rest}/${proposalKey(state, proposal)}`;
}

/** Reduces a proposal to the parts that the controller could reject. */
function proposalKey({ partition, brokers }: PartitionState, proposal: Proposal | null): string {
  if (proposal === null) return "";
  const isLate = proposal.partitionEpoch !== partition.partitionEpoch;
  if (isLate) return "late";
  const members = proposal.isr.map(
    (id, i) => `${id}${+(brokers[id]?.epoch !== proposal.epochs[i])}`,
  );
  return `${proposal.leader}:${members.sort().join("")}`;
}

function stepsOf(
  options: PartitionOptions,
  config: BrokerConfig,
): Machine<PartitionState>["steps"] {
  const variant = replacedBy(options.variant ?? null);
  const { quorumController: decisions } = kafkaDecisions(config, variant);
  // These decisions use neither time nor randomness, and no check watches their steps.
  const context: Pick<ProcessContext, "observeStep" | "assert"> = {
    observeStep() {},
    assert(holds, sentence) {
      // As in a trial, a planted bug is left to the checks.
      if (!holds && options.variant == null) throw new AssertionFailed(sentence);
    },
  };
  /** Runs a controller decision and applies the resulting records immediately. */
  function decide(
    state: PartitionState,
    decision: (control: PartitionControl, runtime: QuorumControllerRuntime) => Changes | null,
  ): PartitionState {
    const image = new MetadataImage();
    image.topics.set(TOPIC, { name: TOPIC, topicId: TOPIC, partitions: [state.partition] });
    image.topicIds.set(TOPIC, TOPIC);
    for (const broker of state.brokers) image.brokers.set(broker.id, broker);
    const runtime: QuorumControllerRuntime = {
      context: context as ProcessContext,
      id: -1,
      config,
      decisions,
      image,
      committed: image,
      write: (records) => {
        for (const record of records) image.apply(record);
      },
    };
    const changes = decision(new PartitionControl(runtime), runtime);
    for (const record of changes?.records ?? []) image.apply(record);
    const partition = image.partition(TOPIC, 0) as PartitionImage;
    const inOrder = state.inOrder && areInOrder(state.partition, partition);
    // A broker that is no longer a replica deletes its data.
    const complete = state.complete.map((has, id) => has && partition.replicas.includes(id));
    const endedInSync = state.endedInSync && endsInSync(state.partition, partition);
    return { ...state, partition, inOrder, endedInSync, complete };
  }

  /** Moves one replica to a spare broker, or cancels the reassignment in progress. */
  function move(state: PartitionState, take: Take): void {
    const { partition, brokers, moves } = state;
    const { replicas, addingReplicas, removingReplicas } = partition;
    const request = (description: string, target: readonly number[] | null) => {
      const requested = { partitionIndex: 0, replicas: target };
      const next = decide(state, (control, runtime) => {
        const topics = [{ name: TOPIC, partitions: [requested] }];
        new ReassignmentControl(runtime, control).alter({ timeoutMs: 0, topics });
        return null;
      });
      take(description, { ...next, moves: moves + 1 });
    };
    if (addingReplicas.length + removingReplicas.length > 0) {
      request("the operator cancels the reassignment", null);
      return;
    }
    const spare = brokers.findIndex(({ id }) => !replicas.includes(id));
    for (const id of replicas) {
      const target = replicas.map((replica) => (replica === id ? spare : replica));
      request(`the operator moves the replica on b${id + 1} to b${spare + 1}`, target);
    }
  }

  return (state, take) => {
    const { partition, brokers, runs, complete, restarts, proposal } = state;
    const { leader, isr } = partition;
    for (const { id, fenced, epoch } of brokers) {
      const name = `b${id + 1}`;
      if (!fenced) {
        const without = decide(state, (control) => control.withoutBroker(id, "offline"));
        const known = put(brokers, id, { ...(brokers[id] as BrokerImage), fenced: true });
        take(`${name} is fenced`, { ...without, brokers: known });
      } else if (runs[id]) {
        const known = put(brokers, id, { ...(brokers[id] as BrokerImage), fenced: false });
        const back = decide(state, (control) => control.withBroker(id));
        take(`${name} is unfenced`, { ...back, brokers: known });
      }
      if (runs[id] && restarts < options.restarts) {
        const down = { ...state, runs: put(runs, id, false), restarts: restarts + 1 };
        take(`${name} dies`, down);
        if (complete[id]) {
          take(`${name} loses power and records`, { ...down, complete: put(complete, id, false) });
        }
      }
      // A broker that has not been fenced yet cannot re-register [BRK-3].
      if (!runs[id] && fenced) {
        const lossy = options.eligible;
        const left = lossy
          ? decide(state, (control) => control.withoutBroker(id, "offline", true))
          : state;
        const incarnation = { ...(brokers[id] as BrokerImage), epoch: epoch + brokers.length };
        const again = {
          ...left,
          brokers: put(brokers, id, incarnation),
          runs: put(runs, id, true),
        };
        take(`${name} registers again`, again);
      }
      const copies = leader >= 0 && leader !== id && partition.replicas.includes(id);
      if (copies && runs[id] && runs[leader] && complete[id] !== complete[leader]) {
        const like = put(complete, id, complete[leader] as boolean);
        take(`${name} matches the log of its leader, b${leader + 1}`, { ...state, complete: like });
      }
    }
    if (proposal !== null) {
      const answered = decide(state, (control) => {
        respond(control, proposal, brokers);
        return null;
      });
      take("the controller responds to the leader", { ...answered, proposal: null });
    }
    if (state.moves < (options.moves ?? 0)) move(state, take);
    if (leader < 0 || !runs[leader]) return;
    propose(state, take);
    const waitsFor = new Set([...isr, ...(proposal?.isr ?? [])]);
    const all = [...waitsFor].every((id) => runs[id] && complete[id]);
    if (all && isr.length >= options.minIsr) {
      const have = complete.map((_, id) => waitsFor.has(id));
      take(`b${leader + 1} commits a record`, { ...state, complete: have });
    }
  };
}

/** Allows one proposal at a time, which adds or removes one member. */
function propose(state: PartitionState, take: Take): void {
  const { partition, brokers, runs, complete, proposal } = state;
  const { leader, isr, leaderEpoch, partitionEpoch } = partition;
  if (proposal !== null) return;
  for (const { id, fenced } of brokers) {
    if (id === leader || !partition.replicas.includes(id)) continue;
    const isMember = isr.includes(id);
    if (!isMember && (fenced || !runs[id] || !complete[id])) continue;
    const proposed = isMember ? isr.filter((other) => other !== id) : [...isr, id];
    const epochs = proposed.map((member) => brokers[member]?.epoch ?? -1);
    const next = { leader, isr: proposed, epochs, leaderEpoch, partitionEpoch };
    const description = isMember ? "out of" : "into";
    take(`b${leader + 1} proposes moving b${id + 1} ${description} the ISR`, {
      ...state,
      proposal: next,
    });
  }
}

function respond(
  control: PartitionControl,
  { leader, isr, epochs, leaderEpoch, partitionEpoch }: Proposal,
  brokers: readonly BrokerImage[],
): void {
  const requested = {
    partitionIndex: 0,
    leaderEpoch,
    newIsr: isr,
    isrEpochs: epochs,
    leaderRecoveryState: RECOVERED,
    partitionEpoch,
  };
  const brokerEpoch = brokers[leader]?.epoch ?? -1;
  const topics = [{ topicId: TOPIC, partitions: [requested] }];
  control.alterPartition({ brokerId: leader, brokerEpoch, topics });
}

/** Every change increments the partition epoch, and each leader epoch has one leader [J-7]. */
export function areInOrder(before: PartitionImage, after: PartitionImage): boolean {
  if (after.partitionEpoch === before.partitionEpoch) return after === before;
  const sameEpoch = after.leaderEpoch === before.leaderEpoch;
  return (
    after.partitionEpoch === before.partitionEpoch + 1 &&
    after.leaderEpoch >= before.leaderEpoch &&
    (!sameEpoch || after.leader === before.leader)
  );
}

/** A canceled reassignment does not wait for any replica. */
function endsInSync(
  before: PartitionImage,
  { addingReplicas, replicas, isr }: PartitionImage,
): boolean {
  const { addingReplicas: added } = before;
  const ends = added.length > 0 && addingReplicas.length === 0;
  if (!ends || added.some((id) => !replicas.includes(id))) return true;
  return replicas.every((id) => isr.includes(id));
}

// --- properties ---------------------------------------------------------------------------------------

export type PartitionProperty = (state: PartitionState, options: PartitionOptions) => boolean;

const epochsInOrder: PartitionProperty = ({ inOrder }) => inOrder;

const leaderInIsr: PartitionProperty = ({ partition: { leader, isr } }) =>
  leader < 0 || isr.includes(leader);

const fencedLeadNothing: PartitionProperty = ({ partition: { leader, isr }, brokers }) =>
  brokers.every(
    ({ id, fenced }) => !fenced || (leader !== id && (isr.length < 2 || !isr.includes(id))),
  );

const eligibleApart: PartitionProperty = ({ partition }, { eligible, minIsr }) => {
  const { isr, eligibleLeaderReplicas: others } = partition;
  if (!eligible) return isr.length > 0 && others.length === 0;
  return others.every((id) => !isr.includes(id)) && (isr.length < minIsr || others.length === 0);
};

const movesEndInSync: PartitionProperty = ({ endedInSync }) => endedInSync;

const committedKept: PartitionProperty = ({ partition: { leader }, runs, complete }) =>
  leader < 0 || !runs[leader] || complete[leader] === true;

export const PARTITION_PROPERTIES = {
  epochsInOrder: {
    description:
      "the partition epoch increases by one; a leader epoch never decreases and has one leader",
    holds: epochsInOrder,
  },
  leaderInIsr: { description: "the leader is in the ISR", holds: leaderInIsr },
  fencedLeadNothing: {
    description: "a fenced broker is never a leader and never shares an ISR",
    holds: fencedLeadNothing,
  },
  eligibleApart: {
    description: "the ELR is disjoint from the ISR, and empty when the ISR is large enough",
    holds: eligibleApart,
  },
  movesEndInSync: {
    description: "a reassignment completes only when all target replicas are in sync",
    holds: movesEndInSync,
  },
  committedKept: { description: "the leader has every committed record", holds: committedKept },
} as const satisfies {
  readonly [name: string]: { readonly description: string; readonly holds: PartitionProperty };
};
