/**
 * Partition changes in the active controller: broker state changes, AlterPartition and elections
 * [QCT-30..34].
 */

import type { RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import {
  NO_LEADER,
  PREFERRED_ELECTION,
  RECOVERED,
  RECOVERING,
  UNCLEAN_ELECTION,
} from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { MetadataRecord, PartitionChangeRecord } from "../../protocol/metadata-records.ts";
import { ALL_BROKERS, withChanged } from "../broker-settings.ts";
import { topicConfig } from "../config.ts";
import { isBeingReassigned } from "../controller/reassignment-lists.ts";
import { changed, type PartitionImage } from "../metadata/image.ts";
import type { KafkaObservation, PartitionLeaderElected } from "../observations.ts";
import type { IsrProposalAccepted } from "../quorum/steps.ts";
import { effectiveMinIsr } from "../replica/isr.ts";
import { assertChanged, assertProposalAccepted } from "./assertions.ts";
import { type Registration, rejectionOf } from "./isr-proposals.ts";
import { changePartition, type ProposedChange } from "./partition-change.ts";
import { ControllerFault, isActive, type QuorumControllerRuntime } from "./runtime.ts";

type Strategy = PartitionLeaderElected["strategy"];
type Answers = ResponseBody["AlterPartition"]["topics"][number]["partitions"][number];

/** The result of an AlterPartition: an error, or the new partition state. */
export interface Altered {
  readonly errorCode: number;
  readonly partition?: PartitionImage;
}

export class PartitionControl {
  readonly #runtime: QuorumControllerRuntime;
  /** Each broker's replicas in failed log directories, as `topic id/partition` [BRK-14]. */
  readonly offline = new Map<number, ReadonlySet<string>>();

  constructor(runtime: QuorumControllerRuntime) {
    this.#runtime = runtime;
  }

  /**
   * The default election settings for a partition, from the topic and controller configuration
   * [QCT-21, QCT-34].
   */
  #wish(partition: PartitionImage): ProposedChange {
    const { config, image } = this.#runtime;
    const broker = withChanged(config, image.brokerConfigs.get(ALL_BROKERS));
    const settings = topicConfig(broker, image.configs.get(partition.topic) ?? {});
    const replicas = image.partition(partition.topicId, 0)?.replicas.length ?? 1;
    return {
      partition,
      election: settings["unclean.leader.election.enable"] ? "unclean" : "online",
      mayLead: (id) => isActive(image.brokers.get(id)) && this.#isOnline(id, partition),
      minIsr: config["eligible.leader.replicas.enable"]
        ? effectiveMinIsr(settings["min.insync.replicas"], replicas)
        : null,
    };
  }

  allowsUnclean(partition: PartitionImage): boolean {
    return this.#wish(partition).election === "unclean";
  }

  /**
   * True if a replica's log directory is online. Kafka also asks this of a former leader (known
   * weakness) [ELR-10].
   */
  #isOnline(broker: number, { topicId, topic, partition, replicas }: PartitionImage): boolean {
    if (!replicas.includes(broker)) {
      throw new ControllerFault(
        "not-a-replica",
        `broker ${broker} has no replica of ${topic}-${partition}`,
      );
    }
    return this.offline.get(broker)?.has(`${topicId}/${partition}`) !== true;
  }

  /** Returns the record for a change, if any, and its observations. */
  change(
    partition: PartitionImage,
    wish: Partial<ProposedChange>,
    strategy: Strategy = "offline",
  ): { readonly records: readonly PartitionChangeRecord[]; readonly facts: KafkaObservation[] } {
    const { decisions } = this.#runtime;
    const proposed = { ...this.#wish(partition), ...wish };
    const record = changePartition(proposed, decisions);
    if (record === null) return { records: [], facts: [] };
    assertChanged(this.#runtime, proposed, changed(partition, record));
    return { records: [record], facts: this.#factsOf(partition, record, strategy) };
  }

  #factsOf(
    before: PartitionImage,
    record: PartitionChangeRecord,
    strategy: Strategy,
  ): KafkaObservation[] {
    const after = changed(before, record);
    const of = { broker: this.#runtime.id, topic: before.topic, partition: before.partition };
    const facts: KafkaObservation[] = [];
    const { leader, leaderEpoch, isr } = after;
    if (leader !== NO_LEADER && leader !== before.leader) {
      const isUnclean = after.leaderRecoveryState === RECOVERING && isr.length === 1;
      const how = isUnclean ? "unclean" : strategy;
      facts.push({
        kind: "PartitionLeaderElected",
        ...of,
        strategy: how,
        leader,
        leaderEpoch,
        isr,
      });
    }
    if (isBeingReassigned(before) && !isBeingReassigned(after)) {
      facts.push({ kind: "ReassignmentCompleted", ...of, replicas: after.replicas });
    }
    return facts;
  }

  // --- brokers ----------------------------------------------------------------------------------------

  /**
   * Removes a broker from every ISR except where it is the last member [BRK-9]. `lossy` means that
   * it has restarted and may have lost records.
   */
  withoutBroker(broker: number, why: Strategy, lossy = false): Changes {
    const changes = new Changes();
    const { image, decisions } = this.#runtime;
    if (!decisions.fencedLeavesIsr()) return changes;
    for (const partition of image.partitions()) {
      const { isr, eligibleLeaderReplicas } = partition;
      if (!isr.includes(broker) && !(lossy && eligibleLeaderReplicas.includes(broker))) continue;
      const { mayLead } = this.#wish(partition);
      const waits = partition.leader === broker && !decisions.replacesFencedLeader();
      const wish = {
        isr: isr.filter((id) => id !== broker),
        mayLead: (id: number) => id !== broker && !waits && mayLead(id),
        ...(lossy ? { lossy: broker } : {}),
      };
      changes.add(this.change(partition, wish, why));
    }
    return changes;
  }

  /** Re-runs elections for leaderless partitions when a broker is unfenced. */
  withBroker(broker: number): Changes {
    const changes = new Changes();
    for (const partition of this.#runtime.image.partitions()) {
      if (partition.leader !== NO_LEADER) continue;
      const { mayLead } = this.#wish(partition);
      const wish = {
        mayLead: (id: number) => (id === broker && this.#isOnline(id, partition)) || mayLead(id),
      };
      changes.add(this.change(partition, wish));
    }
    return changes;
  }

  /** Handles a broker's log directory failing or recovering [BRK-14]. */
  directoriesChanged(broker: number, offline: ReadonlySet<string>): Changes {
    const before = this.offline.get(broker);
    this.offline.set(broker, offline);
    const changes = new Changes();
    for (const partition of this.#runtime.image.partitions()) {
      const key = `${partition.topicId}/${partition.partition}`;
      if (!offline.has(key) || before?.has(key) || !partition.isr.includes(broker)) continue;
      const isr = partition.isr.filter((id) => id !== broker);
      changes.add(this.change(partition, { isr }));
    }
    return changes;
  }

  leads(broker: number): boolean {
    for (const { leader } of this.#runtime.image.partitions()) if (leader === broker) return true;
    return false;
  }

  // --- leaders ----------------------------------------------------------------------------------------

  /**
   * Returns null if the request has newer epochs than this controller knows, so the controller is
   * stale [QCT-38].
   */
  alterPartition(request: RequestBody["AlterPartition"]): ResponseBody["AlterPartition"] | null {
    const { image } = this.#runtime;
    if (image.brokers.get(request.brokerId)?.epoch !== request.brokerEpoch) {
      return { errorCode: ErrorCode.STALE_BROKER_EPOCH, topics: [] };
    }
    const changes = new Changes();
    const topics = request.topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map((requested): Answers => {
        const { partitionIndex } = requested;
        const { errorCode, partition } = this.#alter(request.brokerId, topicId, requested, changes);
        const { leader = -1, leaderEpoch = -1, partitionEpoch = -1, isr = [] } = partition ?? {};
        const leaderRecoveryState = partition?.leaderRecoveryState ?? RECOVERED;
        const known = { leaderId: leader, leaderEpoch, isr, leaderRecoveryState, partitionEpoch };
        return { partitionIndex, errorCode, ...known };
      }),
    }));
    this.#runtime.write(changes.records, changes.facts);
    const rejected = topics.some(({ partitions }) =>
      partitions.some(({ errorCode }) => errorCode === ErrorCode.NOT_CONTROLLER),
    );
    return rejected ? null : { errorCode: ErrorCode.NONE, topics };
  }

  #alter(
    broker: number,
    topicId: string,
    requested: RequestBody["AlterPartition"]["topics"][number]["partitions"][number],
    changes: Changes,
  ): Altered {
    const { image, decisions } = this.#runtime;
    const partition = image.partition(topicId, requested.partitionIndex);
    if (partition === undefined) return { errorCode: ErrorCode.UNKNOWN_TOPIC_ID };
    const registrationOf = (id: number): Registration | undefined => {
      const member = image.brokers.get(id);
      return member && { isActive: isActive(member), epoch: member.epoch };
    };
    const errorCode = rejectionOf(broker, partition, requested, registrationOf, decisions);
    if (errorCode !== ErrorCode.NONE) return { errorCode };
    assertProposalAccepted(this.#runtime, partition, broker, requested);
    const { newIsr: isr, leaderRecoveryState } = requested;
    this.#runtime.context.observeStep<IsrProposalAccepted>({
      kind: "IsrProposalAccepted",
      topic: partition.topic,
      partition: partition.partition,
      members: isr.map((id, i) => ({
        broker: id,
        proposedEpoch: requested.isrEpochs?.[i] ?? -1,
        registeredEpoch: image.brokers.get(id)?.epoch ?? -1,
      })),
    });
    const change = this.change(partition, { isr, leaderRecoveryState }, "reassigned");
    changes.add(change);
    const [record] = change.records;
    const after = record === undefined ? partition : changed(partition, record);
    // The change is applied even if the response is NEW_LEADER_ELECTED.
    const moved = after.leader !== broker;
    return { errorCode: moved ? ErrorCode.NEW_LEADER_ELECTED : ErrorCode.NONE, partition: after };
  }

  // --- elections --------------------------------------------------------------------------------------

  electLeaders(request: RequestBody["ElectLeaders"]): ResponseBody["ElectLeaders"] {
    const { image } = this.#runtime;
    const changes = new Changes();
    const all = [...image.topics.values()].map(({ name, partitions }) => ({
      topic: name,
      partitions: partitions.map(({ partition }) => partition),
    }));
    const replicaElectionResults = (request.topicPartitions ?? all).flatMap(
      ({ topic, partitions }) => {
        const partitionResult = partitions
          .map((partitionId) => ({
            partitionId,
            errorCode: this.#elect(topic, partitionId, request.electionType, changes),
          }))
          // A request for all partitions omits those that need no election.
          .filter(
            ({ errorCode }) =>
              request.topicPartitions !== null || errorCode !== ErrorCode.ELECTION_NOT_NEEDED,
          );
        return partitionResult.length === 0 ? [] : [{ topic, partitionResult }];
      },
    );
    this.#runtime.write(changes.records, changes.facts);
    return { errorCode: ErrorCode.NONE, replicaElectionResults };
  }

  #elect(topic: string, index: number, type: number, changes: Changes): number {
    const partition = this.#runtime.image.topicNamed(topic)?.partitions[index];
    if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const unclean = type === UNCLEAN_ELECTION;
    const isNeeded = unclean
      ? partition.leader === NO_LEADER
      : partition.leader !== partition.replicas[0];
    if (!isNeeded) return ErrorCode.ELECTION_NOT_NEEDED;
    const election = type === PREFERRED_ELECTION ? "preferred" : "unclean";
    const change = this.change(partition, { election }, unclean ? "unclean" : "preferred");
    changes.add(change);
    if (change.records.length > 0) return ErrorCode.NONE;
    return unclean
      ? ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE
      : ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE;
  }

  /** True if any partition is not led by its preferred replica [QCT-16]. */
  get isUnbalanced(): boolean {
    return this.#some(({ leader, replicas }) => leader !== replicas[0]);
  }

  /** True if some partition has no leader [QCT-17]. */
  get isLeaderless(): boolean {
    return this.#some(({ leader }) => leader === NO_LEADER);
  }

  #some(is: (partition: PartitionImage) => boolean): boolean {
    for (const partition of this.#runtime.image.partitions()) if (is(partition)) return true;
    return false;
  }

  /**
   * Moves leadership to the preferred replicas. This also completes any reassignment that is ready
   * [QCT-16].
   */
  balance(): Changes {
    const changes = new Changes();
    for (const partition of this.#runtime.image.partitions()) {
      if (partition.leader === partition.replicas[0]) continue;
      changes.add(this.change(partition, { election: "preferred" }, "preferred"));
    }
    return changes;
  }

  /** Elects leaders for leaderless partitions whose topics now allow unclean elections [QCT-17]. */
  electMissing(): Changes {
    const changes = new Changes();
    for (const partition of this.#runtime.image.partitions()) {
      if (partition.leader !== NO_LEADER || !this.allowsUnclean(partition)) continue;
      changes.add(this.change(partition, {}));
    }
    return changes;
  }
}

/** Collects the records and observations of one operation. */
export class Changes {
  readonly records: MetadataRecord[] = [];
  readonly facts: KafkaObservation[] = [];

  add(change: {
    readonly records: readonly MetadataRecord[];
    readonly facts: readonly KafkaObservation[];
  }): void {
    this.records.push(...change.records);
    this.facts.push(...change.facts);
  }
}
