/**
 * The active controller for one quorum epoch [QCT-1..3, QCT-11..18].
 *
 * It decides on its latest state, applies each record immediately, and responds once the record is
 * committed. When it resigns it discards that state, but records in flight may still commit
 * [QCT-12].
 */

import type { RequestBody } from "../../../protocol/apis.ts";
import { BROKER_RESOURCE } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { QuorumReplica } from "../../../protocol/messages/quorum.ts";
import type { Micros } from "../../../sim/index.ts";
import { MILLISECOND, SECOND, type Timer } from "../../../sim/index.ts";
import type {
  ControllerApi,
  ControllerRequest,
  ControllerResponseBody,
  DecidedApi,
} from "../../protocol/controller-service.ts";
import type { MetadataRecord } from "../../protocol/metadata-records.ts";
import { ALL_BROKERS } from "../broker-settings.ts";
import type { ControllerActivated, ControllerTaskFailed, MetadataDecided } from "../duty-steps.ts";
import type { MetadataImage } from "../metadata/image.ts";
import type { KafkaObservation } from "../observations.ts";
import type { RaftNode } from "../quorum/raft-node.ts";
import { BrokerControl } from "./broker-control.ts";
import { type Changes, PartitionControl } from "./partition-control.ts";
import { ReassignmentControl } from "./reassignment-control.ts";
import { ControllerFault, NotLeading, type QuorumControllerRuntime } from "./runtime.ts";
import { TopicControl } from "./topic-control.ts";

const PRODUCER_ID_BLOCK = 1000;
/** `metadata.version` of 3.9 [QCT-19]. */
const METADATA_VERSION = 21;

/** A null body means NOT_CONTROLLER. */
export type Respond = (body: ControllerResponseBody[ControllerApi] | null) => void;

interface Waiting {
  /** The operation completes when the log is committed up to this offset. */
  readonly offset: number;
  readonly done: () => void;
  readonly failed: () => void;
}

export interface ControllerTerm extends Omit<QuorumControllerRuntime, "write" | "image"> {
  readonly epoch: number;
  readonly raft: RaftNode;
  /** Makes the controller resign. */
  readonly giveUp: () => void;
}

/** The response to a request that hit a controller fault. */
function faultResponse(api: ControllerApi): ControllerResponseBody[ControllerApi] | null {
  const errorCode = ErrorCode.UNKNOWN_SERVER_ERROR;
  return api === "BrokerRegistration" ? { errorCode, brokerEpoch: -1 } : null;
}

export class ActiveController {
  readonly #term: ControllerTerm;
  readonly #image: MetadataImage;
  readonly #brokers: BrokerControl;
  readonly #partitions: PartitionControl;
  readonly #topics: TopicControl;
  readonly #reassignments: ReassignmentControl;
  readonly #noOp: Timer;
  readonly #balance: Timer;
  readonly #unclean: Timer;
  #waiting: Waiting[] = [];
  #over = false;
  /** True while the cluster's first controller becomes active. */
  #isFirst = false;
  /** The controller resigned because of its own fault. */
  #isFaulty = false;

  constructor(term: ControllerTerm) {
    this.#term = term;
    const { committed, context } = term;
    this.#image = committed.copy();
    const image = this.#image;
    const runtime: QuorumControllerRuntime = {
      ...term,
      image,
      write: (records, facts) => this.#write(records, facts),
    };
    this.#partitions = new PartitionControl(runtime);
    this.#brokers = new BrokerControl(runtime, this.#partitions, (fence) => this.#event(fence));
    this.#topics = new TopicControl(runtime);
    this.#reassignments = new ReassignmentControl(runtime, this.#partitions);
    this.#noOp = context.timer(() => this.#event(() => this.#writeNoOp()));
    this.#balance = context.timer(() => this.#event(() => this.#elect(this.#partitions.balance())));
    this.#unclean = context.timer(() =>
      this.#event(() => this.#elect(this.#partitions.electMissing())),
    );
  }

  /** Writes the metadata version first, unless a previous controller committed it [QCT-11]. */
  start(): void {
    const brokers = [...this.#image.brokers.values()];
    const unfenced = brokers.filter(({ fenced }) => !fenced).map(({ id }) => id);
    this.#term.context.observeStep<ControllerActivated>({ kind: "ControllerActivated", unfenced });
    this.#isFirst = !this.#image.features.has("metadata.version");
    this.#event(() => {
      if (this.#isFirst) this.#write(this.#firstRecords());
    });
    this.#isFirst = false;
    this.#armNoOp();
  }

  /**
   * With ELR, the controller's own `min.insync.replicas` becomes the cluster default from the
   * start, overriding the brokers' static configuration (known weakness) [ELR-9].
   */
  #firstRecords(): MetadataRecord[] {
    const { config } = this.#term;
    const name = "min.insync.replicas";
    const ofCluster = { resourceType: BROKER_RESOURCE, resourceName: ALL_BROKERS, name };
    return [
      { type: "FeatureLevel", name: "metadata.version", featureLevel: METADATA_VERSION },
      ...(config["eligible.leader.replicas.enable"]
        ? [{ type: "Config" as const, ...ofCluster, value: `${config[name]}` }]
        : []),
    ];
  }

  /** Fails all waiting operations with NOT_CONTROLLER. Their outcome is unknown [QCT-12]. */
  stop(): void {
    this.#over = true;
    this.#brokers.stop();
    for (const timer of [this.#noOp, this.#balance, this.#unclean]) timer.cancel();
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { failed } of waiting) failed();
  }

  /** Each broker's metadata offset, for DescribeQuorum. */
  get brokersBehind(): readonly QuorumReplica[] {
    return this.#brokers.replicas;
  }

  /** Completes the operations that are now committed. */
  committedTo(offset: number): void {
    const done = this.#waiting.filter((one) => one.offset <= offset);
    if (done.length === 0) return;
    this.#waiting = this.#waiting.filter((one) => one.offset > offset);
    for (const one of done) one.done();
  }

  handle(request: ControllerRequest<DecidedApi>, respond: Respond): void {
    this.#term.context.assert(
      this.#over || this.#noOp.armed || this.#term.config["metadata.max.idle.interval.ms"] <= 0,
      "an active controller has its next no-op record scheduled",
    );
    const caller = "brokerId" in request.body ? request.body.brokerId : -1;
    this.#event(() => {
      const response = this.#respond(request);
      this.#whenCommitted(
        () => respond(response),
        () => respond(null),
      );
    }, caller);
    if (this.#over) respond(this.#isFaulty ? faultResponse(request.api) : null);
  }

  #respond(request: ControllerRequest<DecidedApi>): ControllerResponseBody[ControllerApi] | null {
    switch (request.api) {
      case "BrokerRegistration":
        return this.#brokers.register(request.body);
      case "BrokerHeartbeat":
        return this.#brokers.heartbeat(request.body);
      case "UnregisterBroker":
        return this.#brokers.unregister(request.body);
      case "AlterPartition":
        return this.#partitions.alterPartition(request.body);
      case "AllocateProducerIds":
        return this.#producerIds(request.body);
      case "CreateTopics":
        return this.#topics.create(request.body);
      case "CreatePartitions":
        return this.#topics.grow(request.body);
      case "DeleteTopics":
        return this.#topics.remove(request.body);
      case "IncrementalAlterConfigs":
        return this.#topics.configure(request.body);
      case "ElectLeaders":
        return this.#partitions.electLeaders(request.body);
      case "AlterPartitionReassignments":
        return this.#reassignments.alter(request.body);
      case "ListPartitionReassignments":
        return this.#reassignments.list(request.body, this.#term.committed.topics.values());
    }
  }

  /** Allocates an unused block. If the response is lost, the block is skipped [QCT-18]. */
  #producerIds({ brokerId, brokerEpoch }: RequestBody["AllocateProducerIds"]) {
    if (this.#image.brokers.get(brokerId)?.epoch !== brokerEpoch) {
      const errorCode = ErrorCode.STALE_BROKER_EPOCH;
      return { errorCode, producerIdStart: -1, producerIdLen: 0 };
    }
    const start = this.#image.nextProducerId;
    const nextProducerId = this.#term.decisions.nextProducerIdBlock(start, PRODUCER_ID_BLOCK);
    this.#write([{ type: "ProducerIds", brokerId, brokerEpoch, nextProducerId }]);
    const producerIdLen = PRODUCER_ID_BLOCK;
    return { errorCode: ErrorCode.NONE, producerIdStart: start, producerIdLen };
  }

  // --- events and writes ------------------------------------------------------------------------------

  /** `caller` is the requesting broker, -1 for a client, or undefined for internal work. */
  #event(decide: () => void, caller?: number): void {
    if (this.#over) return;
    // The Raft layer may have written control records.
    this.#image.offset = Math.max(this.#image.offset, this.#term.raft.nextOffset);
    try {
      decide();
      this.#armElections();
    } catch (error) {
      if (error instanceof ControllerFault) {
        if (caller === undefined && !this.#term.decisions.isDeposedByOwnFaults()) {
          this.#term.context.observeStep<ControllerTaskFailed>({ kind: "ControllerTaskFailed" });
          return;
        }
        this.#isFaulty = true;
        const { id: broker, context } = this.#term;
        const reason = error.message;
        const fault: KafkaObservation = {
          kind: "ControllerFault",
          broker,
          caller: caller ?? -1,
          problem: error.problem,
          reason,
        };
        context.observe(fault);
      } else if (!(error instanceof NotLeading)) throw error;
      this.#term.giveUp();
    }
  }

  #write(records: readonly MetadataRecord[], facts: readonly KafkaObservation[] = []): void {
    if (records.length === 0) return;
    const { raft, epoch, context } = this.#term;
    context.assert(!this.#over, "a controller writes nothing after it has resigned");
    if (!raft.append(epoch, records)) throw new NotLeading();
    for (const record of records) this.#image.apply(record);
    context.observeStep<MetadataDecided>({ kind: "MetadataDecided", records });
    if (facts.length === 0) return;
    const notify = () => {
      for (const fact of facts) context.observe(fact);
    };
    this.#waiting.push({ offset: this.#image.offset, done: notify, failed: () => {} });
  }

  /**
   * An operation without records waits only for records in flight, so it may not wait at all (known
   * weakness) [QCT-3].
   */
  #whenCommitted(done: () => void, failed: () => void): void {
    const { offset } = this.#image;
    const { committed, decisions } = this.#term;
    if (committed.offset >= offset || !decisions.awaitsCommit()) done();
    else this.#waiting.push({ offset, done, failed });
  }

  // --- periodic work ----------------------------------------------------------------------------------

  /**
   * A no-op record advances the followers' high watermark and tests that this node still leads
   * [QCT-15].
   */
  #writeNoOp(): void {
    this.#write([{ type: "NoOp" }]);
    this.#armNoOp();
  }

  #armNoOp(): void {
    const interval = this.#term.config["metadata.max.idle.interval.ms"];
    if (interval > 0) this.#noOp.set(interval * MILLISECOND);
  }

  #elect({ records, facts }: Changes): void {
    this.#write(records, facts);
  }

  #armElections(): void {
    const { config, context, decisions } = this.#term;
    const always = decisions.electsPeriodically();
    // A later controller starts its tasks when it is elected.
    const delay = (period: Micros): Micros =>
      always && this.#isFirst ? context.firstDelay(period) : period;
    if (config["auto.leader.rebalance.enable"] && !this.#balance.armed) {
      const interval = config["leader.imbalance.check.interval.seconds"];
      if (always || this.#partitions.isUnbalanced) this.#balance.set(delay(interval * SECOND));
    }
    if (this.#unclean.armed || !(always || this.#partitions.isLeaderless)) return;
    const interval = config["unclean.leader.election.interval.ms"];
    this.#unclean.set(delay(interval * MILLISECOND));
  }
}
