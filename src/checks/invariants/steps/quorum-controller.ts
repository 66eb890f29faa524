/** Step rules for the decisions of the KRaft controller, as the committed metadata records show them. */

import type { HeartbeatAccepted, HeartbeatSent } from "../../../model/kafka/quorum/steps.ts";
import type {
  MetadataRecord,
  PartitionChangeRecord,
} from "../../../model/protocol/metadata-records.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import { failure, type Problem } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { AFTER_METADATA_LOSS } from "../lost-metadata.ts";
import { METADATA_KEPT } from "./partition-states.ts";
import { evaluate, list, stepRule } from "./step-rule.ts";

export const QUORUM_CONTROLLER_STEPS = {
  guarantees: {
    OnlyActiveBrokersChosen: stepRule(
      "A broker is unfenced only after it has applied its own registration, and is elected or added to an ISR only while it is unfenced and not shutting down.",
      "[BRK-8], [BRK-9], [QCT-38], KIP-841",
      METADATA_KEPT,
    ),
    FencedLeadersReplaced: stepRule(
      "In committed KRaft metadata, no partition is without a leader while a member of its ISR is active.",
      "[BRK-9], [QCT-38]",
      METADATA_KEPT,
    ),
  },
  watch: watchDecisions,
} satisfies Invariants;

interface Registration {
  readonly brokerEpoch: number;
  /** Offset of the registration record. */
  readonly offset: number;
  fenced: boolean;
  inControlledShutdown: boolean;
}

interface Partition {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly leader: number;
}

class Metadata {
  readonly brokers = new Map<number, Registration>();
  readonly #partitions = new Map<string, Partition>();
  /** The keys of the partitions that have no leader. */
  readonly #leaderless = new Set<string>();
  /** Brokers with a failed log directory. The records do not say which replicas they can still lead. */
  readonly impaired = new Set<number>();
  /** Brokers with a disk that their registration does not list. */
  readonly replacedDisks = new Set<number>();
  /** The highest metadata offset in the heartbeats of each broker epoch. */
  readonly reported = new Map<number, number>();
  /** The broker that the current batch unfences, or -1. */
  unfenced = -1;

  /** Applies a record. Returns undefined if no rule covers it, and null if it obeys the rules. */
  apply(record: MetadataRecord, offset: number): Problem | null | undefined {
    if (record.type === "RegisterBroker") {
      this.brokers.set(record.brokerId, { ...record, offset });
      this.replacedDisks.delete(record.brokerId);
    } else if (record.type === "UnregisterBroker") this.brokers.delete(record.brokerId);
    else if (record.type === "Partition")
      this.#partitions.set(`${record.topicId} ${record.partitionId}`, record);
    else if (record.type === "RemoveTopic") {
      for (const key of this.#leaderless) {
        if (key.startsWith(`${record.topicId} `)) this.#leaderless.delete(key);
      }
    } else if (record.type === "PartitionChange") return this.#changePartition(record);
    else if (record.type === "BrokerRegistrationChange") {
      const { brokerId, brokerEpoch, fenced } = record;
      const broker = this.brokers.get(brokerId);
      if (broker?.brokerEpoch !== brokerEpoch) {
        const text = `the controller changed the registration of broker ${brokerId} in stale broker epoch ${brokerEpoch}`;
        return failure("stale-registration", text);
      }
      if (fenced === false) this.unfenced = brokerId;
      broker.fenced = fenced ?? broker.fenced;
      broker.inControlledShutdown = record.inControlledShutdown ?? broker.inControlledShutdown;
      const applied = this.reported.get(brokerEpoch) ?? -1;
      if (fenced !== false || applied >= brokerEpoch) return null;
      const text = `broker ${brokerId} was unfenced at metadata offset ${applied}, before its registration at ${brokerEpoch}`;
      return failure("unfenced-early", text);
    }
    return undefined;
  }

  /** Describes a partition that has no leader although it could have one, or returns null. */
  missedElection(): string | null {
    for (const key of this.#leaderless) {
      const able = this.#partitions
        .get(key)
        ?.isr.find(
          (id) => this.#isActive(id) && !this.impaired.has(id) && !this.replacedDisks.has(id),
        );
      if (able === undefined) continue;
      this.#leaderless.delete(key);
      const [topicId, index] = key.split(" ");
      return `partition ${index} of topic ${topicId} has no leader, although broker ${able} is active and in its ISR`;
    }
    return null;
  }

  #isActive(id: number): boolean {
    const broker = this.brokers.get(id);
    return broker !== undefined && !broker.fenced && !broker.inControlledShutdown;
  }

  #changePartition(record: PartitionChangeRecord): Problem | null | undefined {
    const key = `${record.topicId} ${record.partitionId}`;
    const before = this.#partitions.get(key);
    if (before === undefined) return undefined;
    const { replicas = before.replicas, isr = before.isr, leader = before.leader } = record;
    this.#partitions.set(key, { replicas, isr, leader });
    if (leader < 0) this.#leaderless.add(key);
    else this.#leaderless.delete(key);
    const name = `partition ${record.partitionId} of topic ${record.topicId}`;
    // Canceling a reassignment can remove the whole ISR. The first replica then replaces it, even if
    // fenced [ELR-10].
    const isReset = !before.isr.some((id) => replicas.includes(id));
    const chosen = isReset ? [] : isr.filter((id) => !before.isr.includes(id));
    if (leader >= 0 && leader !== before.leader) chosen.push(leader);
    for (const id of chosen) {
      if (this.#isActive(id)) continue;
      const broker = this.brokers.get(id);
      // A delayed heartbeat can unfence a broker after its shutdown, and unfencing elects it [BRK-8].
      if (id === this.unfenced) continue;
      const state =
        broker === undefined ? "unregistered" : broker.fenced ? "fenced" : "shutting down";
      const text = `broker ${id} ${id === leader ? "was elected leader" : "joined the ISR"} of ${name} while ${state}`;
      return failure(`${id === leader ? "leader" : "isr"}:${state}`, text);
    }
    // Only a new leader epoch fences the fetches of a removed replica [QCT-31].
    const removed = before.replicas.filter((id) => !replicas.includes(id));
    if (removed.length === 0 || record.leader !== undefined) return null;
    const text = `replicas ${list(removed)} were removed from ${name} without a new leader epoch`;
    return failure("same-epoch", text);
  }
}

function watchDecisions({ observers, effectsOf, kafka, check }: CheckContext): void {
  const rule = check("OnlyActiveBrokersChosen");
  const elections = check("FencedLeadersReplaced");
  const metadata = new Metadata();
  observers.on("LogDirectoryFailed", ({ broker }) => {
    metadata.impaired.add(broker);
  });
  // Until it has registered again, such a broker assigns its replicas to a directory that the controller
  // takes for offline.
  observers.on("FaultStarted", ({ fault, targets }) => {
    if (effectsOf(fault).disk?.loses !== "everything") return;
    for (const id of metadata.brokers.keys()) {
      if (targets.includes(brokerName(id))) metadata.replacedDisks.add(id);
    }
  });
  let isModel = false;
  let isReal = false;
  let isIntact = true;
  kafka.view.quorum.onForgotten(() => {
    isIntact = false;
    rule.suspend(AFTER_METADATA_LOSS);
    elections.suspend(AFTER_METADATA_LOSS);
  });
  const noteOffset = ({ brokerEpoch, metadataOffset }: HeartbeatAccepted | HeartbeatSent) => {
    const highest = Math.max(metadataOffset, metadata.reported.get(brokerEpoch) ?? -1);
    metadata.reported.set(brokerEpoch, highest);
  };
  observers.onStep("HeartbeatSent", (step) => {
    isReal = true;
    noteOffset(step);
  });
  // A real log does not show where each decision ends, but a commit never splits one.
  observers.on("MetadataCommitted", (_o, _node, at) => {
    if (isReal && isIntact) evaluate(elections, at, metadata.missedElection());
  });
  observers.onStep("HeartbeatAccepted", (step, _node, at) => {
    isModel = true;
    if (!isIntact) return;
    const { broker, brokerEpoch } = step;
    noteOffset(step);
    const known = metadata.brokers.get(broker);
    const problem =
      known !== undefined && known.offset < step.committedOffset && brokerEpoch < known.brokerEpoch
        ? `the controller accepted a heartbeat of broker ${broker} with epoch ${brokerEpoch} after its registration with epoch ${known.brokerEpoch}`
        : null;
    evaluate(rule, at, failure("stale-heartbeat", problem));
  });
  kafka.view.quorum.onCommitted(({ baseOffset, records }, at) => {
    metadata.unfenced = -1;
    for (const [i, record] of records.entries()) {
      const problem = metadata.apply(record, baseOffset + i);
      if (problem !== undefined && (isModel || isReal) && isIntact) evaluate(rule, at, problem);
    }
    if (isModel && isIntact) evaluate(elections, at, metadata.missedElection());
  });
}
