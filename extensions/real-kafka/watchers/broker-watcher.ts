/**
 * Emits the model's observations for real brokers. Roles and high watermarks come from the
 * probe, and log contents come from their files.
 */

import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { haveSameMembers } from "../../../src/checks/invariants/steps/step-rule.ts";
import { effectsOf } from "../../../src/faults/plan.ts";
import type { BrokerConfig } from "../../../src/model/kafka/config.ts";
import type { ProducerIdsReceived } from "../../../src/model/kafka/controller/steps.ts";
import type { KafkaObservation, LogStartMoved } from "../../../src/model/kafka/observations.ts";
import type { HeartbeatSent, MetadataReplayed } from "../../../src/model/kafka/quorum/steps.ts";
import { READ_COMMITTED } from "../../../src/model/kafka/replica/decisions.ts";
import type {
  BatchRejected,
  HeldWriteAcknowledged,
  IsrReplaced,
  LogMoved,
  SequenceRejected,
} from "../../../src/model/kafka/steps.ts";
import type { RequestFrame } from "../../../src/model/protocol/frame.ts";
import { TRANSACTIONS_TOPIC } from "../../../src/model/protocol/internal-topics.ts";
import type { ClusterView } from "../../../src/observe/state/cluster-view.ts";
import type { Registration } from "../../../src/observe/state/registrations.ts";
import { brokerName } from "../../../src/observe/state/roles.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import type { FetchResponse, ProduceResponse } from "../../../src/protocol/messages/data.ts";
import { producerExpirationMs } from "../../../src/scenario/unapplied/releases.ts";
import { MILLISECOND, type Micros, type SimNode, type World } from "../../../src/sim/index.ts";
import type { BrokerParts } from "../checks/broker-rules.ts";
import { type Proposal, proposedIsrs } from "../decode/alter-partition.ts";
import { heartbeatIn, incarnationIn, producerIdsIn } from "../decode/controller-requests.ts";
import { LogFile, segmentsIn } from "../decode/log-file.ts";
import type { ReplicaState, Report } from "../decode/probe-reports.ts";
import type { Message } from "../network/broker-traffic.ts";
import type { Watcher } from "../nodes/real-machine.ts";
import { isHeldUp } from "./held-up.ts";
import { LogInspector } from "./log-inspector.ts";
import { OBSERVABLE_MIN_ISR, TransactionWatcher } from "./transaction-watcher.ts";
import { WatchedReplica } from "./watched-replica.ts";

/** How often a broker's logs are read even though the probe has reported no change. */
const READ_EVERY = 100 * MILLISECOND;

/** The hash of metadata that is not in the committed log. */
const NOT_COMMITTED = 0;

interface BrokerSources {
  /** Returns the log directories of a starting process. */
  findFolders(): readonly string[];
  /** The highest log start offset that the process has fetched for a replica, if that is known. */
  leaderStartOf?(name: string): number | undefined;
}

interface Broker extends BrokerSources {
  readonly id: number;
  folders: readonly string[];
  onlineFolders: readonly string[];
  node: number;
  /** The broker epoch of its last registration. */
  epoch: number;
  /** Null if its transaction coordinator cannot be observed. */
  transactions: TransactionWatcher | null;
  /**
   * The roles taken before registration, or null once the broker is registered. A new process
   * assumes the roles of its previous incarnation from the metadata, but serves no client until it
   * registers, so it does not count as a leader yet.
   */
  early: Map<string, ReplicaState> | null;
  readonly replicas: Map<string, WatchedReplica>;
  readonly inspector: LogInspector;
  /** The highest value that its wall clock has had, in milliseconds. */
  latestWall: number;
  lookedAt: Micros;
  /** True if it has received a Fetch response since its last turn. */
  hasFetched: boolean;
}

export class BrokerWatcher {
  readonly seesTransactions: boolean;
  readonly #producerExpirationMs: number;
  readonly #world: World;
  readonly #view: ClusterView;
  readonly #brokers: Broker[] = [];
  readonly #incarnations = new Map<string, string>();

  constructor(world: World, view: ClusterView, config: BrokerConfig, version: string) {
    this.seesTransactions = config["transaction.state.log.min.isr"] >= OBSERVABLE_MIN_ISR;
    this.#producerExpirationMs = producerExpirationMs(version, config);
    this.#world = world;
    this.#view = view;
    view.onState(({ name, state }) => {
      if (state === null) return;
      const leader = this.#brokers.find(({ id }) => id === state.leader);
      leader?.inspector.elected(name, state.leaderEpoch);
      leader?.replicas.get(name)?.committed(state);
    });
    world.observers.on("NodePoweredOff", ({ losses }, node) => {
      const replicas = this.#brokers.find((broker) => broker.node === node)?.replicas;
      for (const replica of replicas?.values() ?? []) replica.poweredOff(losses);
    });
    world.observers.on("FaultStarted", ({ fault, targets }) => {
      if (!effectsOf(fault).disk?.corrupts) return;
      for (const { replicas } of this.#brokers.filter(({ id }) => targets.includes(brokerName(id))))
        for (const { file } of replicas.values()) file.mayBeCorrupt = true;
    });
  }

  watcher(id: number, sources: BrokerSources): Watcher {
    const broker: Broker = {
      ...sources,
      id,
      folders: [],
      onlineFolders: [],
      node: -1,
      epoch: -1,
      transactions: null,
      early: new Map(),
      replicas: new Map(),
      inspector: new LogInspector(),
      latestWall: 0,
      lookedAt: 0,
      hasFetched: false,
    };
    this.#brokers.push(broker);
    return {
      started: (context) => {
        broker.folders = broker.findFolders();
        this.#started(broker, context.node);
      },
      reported: (report) => this.#reported(broker, report),
      turnEnded: () => this.#look(broker),
      filesChanged: () => {
        for (const { file } of broker.replicas.values()) file.markStale();
      },
      responded: (request, response) => this.#responded(broker, request, response),
      heard: (message) => this.#received(broker, message),
    };
  }

  /** Maps an incarnation id to the model's name for it. `b1-2` is the second incarnation of b1. */
  incarnationName(incarnationId: string): string {
    return this.#incarnations.get(incarnationId) ?? incarnationId;
  }

  /**
   * Reads all logs. This precedes each controller commit, which the checks compare with what the
   * brokers have.
   */
  readAllLogs(): void {
    for (const broker of this.#brokers) {
      for (const replica of broker.replicas.values()) this.#read(broker, replica);
    }
  }

  /** The replicas of a partition such as `orders-0` whose brokers have recovered them. */
  loadedReplicas(name: string): { broker: number; node: SimNode; folder: string }[] {
    return this.#brokers
      .filter(({ replicas }) => replicas.get(name)?.loaded === true)
      .map((one) => ({
        broker: one.id,
        node: this.#world.node(one.node),
        folder: folderOf(one, name),
      }));
  }

  /** What the step rules need to know about a broker. */
  sourcesOf(id: number): Pick<BrokerParts, "folderOf" | "isObserved"> {
    const broker = this.#brokers.find((one) => one.id === id) as Broker;
    return {
      folderOf: (name) => folderOf(broker, name),
      isObserved: (transactionalId) => broker.transactions?.isCurrent(transactionalId) ?? false,
    };
  }

  /** Called after a controller commit, once all observers have seen it. */
  committed(registrations: readonly Registration[]): void {
    for (const registration of registrations) {
      const broker = this.#brokers.find(({ id }) => id === registration.broker);
      if (broker === undefined) continue;
      this.#state(broker, { kind: "BrokerRegistered", ...registration });
      broker.epoch = registration.brokerEpoch;
      this.#registered(broker);
    }
  }

  /** The roles that the broker took before registering take effect now. */
  #registered(broker: Broker): void {
    const early = broker.early ?? new Map<string, ReplicaState>();
    broker.early = null;
    for (const role of early.values()) {
      const replica = this.#replica(broker, role.topic, role.partition);
      const { state } = replica.view;
      if (state?.leader === broker.id && state.leaderEpoch === role.leaderEpoch)
        this.#leads(broker, replica, role, role.highWatermark);
    }
  }

  #state({ node, inspector }: Broker, observation: KafkaObservation): void {
    inspector.observed(observation);
    this.#world.observe(observation, node);
  }

  #started(broker: Broker, node: number): void {
    broker.node = node;
    broker.onlineFolders = broker.folders;
    if (this.seesTransactions) {
      broker.transactions = new TransactionWatcher(broker.id, (fact) => this.#state(broker, fact));
    }
    for (const replica of broker.replicas.values()) replica.unload();
    broker.early = new Map();
    const clean = broker.folders.every((folder) =>
      existsSync(join(folder, ".kafka_cleanshutdown")),
    );
    const directories = broker.folders.map((folder) => basename(folder));
    this.#state(broker, { kind: "BrokerStarting", broker: broker.id, clean, directories });
  }

  #received(broker: Broker, { type, bytes }: Message): void {
    const { id, node } = broker;
    if (type === "Fetch.response") broker.hasFetched = true;
    else if (type === "AlterPartition.request") this.#proposes(broker, proposedIsrs(bytes));
    else if (type === "BrokerRegistration.request") {
      const { name, incarnation } = this.#world.node(node);
      this.#incarnations.set(incarnationIn(bytes), `${name}-${incarnation}`);
    } else if (type === "BrokerHeartbeat.request") {
      const step: HeartbeatSent = { kind: "HeartbeatSent", ...heartbeatIn(bytes) };
      this.#world.observeStep(step, node);
    } else if (type === "AllocateProducerIds.response") {
      const block = producerIdsIn(bytes);
      if (block === null) return;
      const step: ProducerIdsReceived = { kind: "ProducerIdsReceived", broker: id, ...block };
      this.#world.observeStep(step, node);
    }
  }

  #reported(broker: Broker, report: Report): void {
    if (report.kind === "replica") this.#changed(broker, report);
    else if (report.kind === "derived") broker.inspector.reported(report);
    else if (report.kind === "cleaned") broker.replicas.get(report.name)?.cleaned();
    else if (report.kind === "moved") this.#locate(broker, broker.replicas.get(report.name));
    else if (report.kind === "stopped") this.#stopped(broker, report.name);
    else if (report.kind === "failed") this.#failed(broker, report.name);
    else if (report.kind === "applied") this.#applied(broker, report.offset + 1, report.epoch);
    else if (report.kind === "transactions") broker.transactions?.reported(report);
    else if (report.kind === "offline") {
      // The probe no longer reports the directory's replicas, which may have changed just before it failed.
      for (const replica of broker.replicas.values()) {
        replica.file.markStale();
        replica.read();
      }
      const directory = basename(report.path);
      broker.onlineFolders = broker.onlineFolders.filter((one) => basename(one) !== directory);
      const failed = { directory, remaining: broker.onlineFolders.length };
      this.#state(broker, { kind: "LogDirectoryFailed", broker: broker.id, ...failed });
    } else if (report.kind === "controller") {
      this.#controls(broker, report.broker === broker.id && report.epoch > 0 ? report.epoch : null);
    }
  }

  /** An offset and an epoch identify a metadata record together with all that precede it. */
  #applied(broker: Broker, offset: number, epoch: number): void {
    const { quorum } = this.#view;
    const batch = quorum.endingAt(offset);
    // Its roles count only from its registration on, and a metadata transaction can end within a batch.
    const isEarly = broker.early !== null || offset <= broker.epoch;
    if (isEarly || (batch === null && offset < quorum.endOffset)) {
      const step: MetadataReplayed = { kind: "MetadataReplayed", broker: broker.id, offset, epoch };
      this.#world.observeStep(step, broker.node);
      return;
    }
    const prefixHash = batch?.epoch === epoch ? batch.prefixHash : NOT_COMMITTED;
    this.#state(broker, { kind: "MetadataApplied", broker: broker.id, offset, prefixHash });
  }

  /** Kafka does not keep the reason, so this reports only the one that the logs show. */
  #failed(broker: Broker, name: string): void {
    const replica = broker.replicas.get(name);
    const leader = this.#brokers.find(({ id }) => id === replica?.reported?.leader);
    if (!replica || !leader?.replicas.get(name)?.file.spans(replica.file.endOffset)) return;
    const { place, leaderEpoch } = replica;
    this.#state(broker, { kind: "FollowerFailed", ...place, leaderEpoch, reason: "append" });
  }

  /** A process can also die during a move, which the next one then completes. */
  #locate(broker: Broker, replica: WatchedReplica | undefined): void {
    if (replica?.locate(folderOf(broker, replica.view.name)) !== true) return;
    const step: LogMoved = { kind: "LogMoved", ...replica.place };
    this.#world.observeStep(step, broker.node);
  }

  #stopped(broker: Broker, name: string): void {
    const replica = broker.replicas.get(name);
    if (replica !== undefined) replica.reported = null;
    broker.early?.delete(name);
  }

  /** `epoch` is null unless the broker is the controller. */
  #controls(broker: Broker, epoch: number | null): void {
    const { id } = broker;
    const before = this.#view.brokers[id]?.controllerEpoch ?? null;
    if (epoch === before) return;
    if (before !== null) {
      this.#state(broker, { kind: "ControllerResigned", broker: id, controllerEpoch: before });
    }
    if (epoch !== null) {
      this.#state(broker, { kind: "ControllerElected", broker: id, controllerEpoch: epoch });
    }
  }

  /** Several changes may fall in one turn. This reports them in the order in which Kafka makes them. */
  #changed(broker: Broker, state: ReplicaState): void {
    const replica = this.#replica(broker, state.topic, state.partition);
    const { reported: before, file } = replica;
    if (state.leader === null) {
      replica.reported = state;
      return;
    }
    if (!replica.loaded) this.#locate(broker, replica);
    if (state.activeSegment !== before?.activeSegment) file.rolled();
    if (state.logEndOffset < file.endOffset) {
      file.truncatedTo(state.logEndOffset);
      replica.isChanged = true;
    }
    if (state.leader !== before?.leader || state.leaderEpoch !== before.leaderEpoch) {
      if (state.leader !== broker.id) this.#follows(broker, replica, state);
      else this.#leads(broker, replica, state, highWatermarkAtElection(broker, replica, state));
    } else if (state.logEndOffset !== file.endOffset) replica.read();
    if (!replica.loaded) return;
    replica.reported = state;
    if (replica.leads && broker.early !== null) {
      broker.early.set(replica.view.name, state);
      // It serves nobody yet, so its high watermark commits nothing.
      if (state.logStartOffset > replica.highWatermark) return;
    } else {
      if (replica.leads) this.#receivesIsr(broker, replica, state, before);
      // A truncation lowers the high watermark only after a sync, so an unchanged one may be out of date.
      if (state.highWatermark !== before?.highWatermark)
        replica.moveHighWatermark(state.highWatermark);
    }
    const start = state.logStartOffset;
    if (start === before?.logStartOffset || start === replica.logStartOffset) return;
    replica.read();
    replica.startAt(start, reasonOfLogStart(broker, replica, start));
  }

  #follows(broker: Broker, replica: WatchedReplica, role: ReplicaState): void {
    const { leader, leaderEpoch, partitionEpoch, highWatermark } = role;
    const wasServing = replica.leads && broker.early === null;
    broker.early?.delete(replica.view.name);
    // It cannot have fetched from the new leader yet, so it raised its high watermark as the leader.
    if (wasServing && replica.reported !== null && highWatermark > replica.highWatermark) {
      replica.read();
      replica.moveHighWatermark(highWatermark);
    }
    replica.takeRole(role, false, folderOf(broker, replica.view.name));
    this.#state(broker, {
      kind: "BecameFollower",
      ...replica.place,
      ...{ leader: leader ?? -1, leaderEpoch, partitionEpoch },
      logEndOffset: replica.file.endOffset,
    });
  }

  #leads(broker: Broker, replica: WatchedReplica, role: ReplicaState, highWatermark: number): void {
    const { topicId, leaderEpoch, partitionEpoch, isr } = role;
    const written = replica.takeRole(role, true, folderOf(broker, replica.view.name));
    const logEndOffset = written[0]?.batch.baseOffset ?? replica.file.endOffset;
    const { earlyTerm } = replica;
    replica.earlyTerm = broker.early === null ? null : { leaderEpoch, startOffset: logEndOffset };
    if (broker.early === null) {
      const hasWritten =
        earlyTerm?.leaderEpoch === leaderEpoch && earlyTerm.startOffset < logEndOffset;
      this.#state(broker, {
        kind: "BecameLeader",
        ...replica.place,
        ...{ topicId, leaderEpoch, partitionEpoch, isr, highWatermark, logEndOffset },
        ...(written.length > 0 && { highWatermark: Math.min(highWatermark, logEndOffset) }),
        ...(hasWritten && { epochStartOffset: earlyTerm.startOffset }),
        prefixHash: written[0]?.before ?? replica.file.prefixHash,
      });
      if (role.topic === TRANSACTIONS_TOPIC)
        broker.transactions?.leads(role.partition, leaderEpoch);
    }
    replica.appended(written);
  }

  #proposes(broker: Broker, proposals: readonly Proposal[]): void {
    for (const { isr: proposed, withoutEpoch, leaderEpoch, partitionEpoch, ...of } of proposals) {
      const replica = this.#named(broker, of);
      // A request can wait behind another until the state that it was based on has been replaced.
      if (replica === undefined || partitionEpoch < replica.partitionEpoch) continue;
      const { isr } = replica;
      const epochs = { leaderEpoch, partitionEpoch };
      this.#state(broker, {
        kind: "IsrProposed",
        ...replica.place,
        isr,
        proposed,
        ...(withoutEpoch.length === 0 ? {} : { withoutEpoch }),
        ...epochs,
      });
    }
  }

  #receivesIsr(
    broker: Broker,
    replica: WatchedReplica,
    state: ReplicaState,
    before: ReplicaState | null,
  ): void {
    const { isr, leaderEpoch, partitionEpoch } = state;
    // The ISR changes just before the epochs do, so a different one counts only with a new epoch.
    const isReplayed =
      leaderEpoch === before?.leaderEpoch &&
      state.isrUpdates > before.isrUpdates &&
      haveSameMembers(isr, replica.isr);
    if (partitionEpoch === replica.partitionEpoch && !isReplayed) {
      const step: IsrReplaced = { kind: "IsrReplaced", ...replica.place, isr, partitionEpoch };
      if (!haveSameMembers(isr, replica.isr)) this.#world.observeStep(step, broker.node);
      return;
    }
    replica.partitionEpoch = partitionEpoch;
    replica.isr = isr;
    const epochs = { leaderEpoch, partitionEpoch };
    this.#state(broker, { kind: "IsrCommitted", ...replica.place, isr, ...epochs });
  }

  /** Finds a replica by its topic's name or id. */
  #named(
    { replicas }: Broker,
    { topic, topicId, partition }: Pick<Proposal, "topic" | "topicId" | "partition">,
  ) {
    if (topic !== undefined) return replicas.get(`${topic}-${partition}`);
    return [...replicas.values()].find(
      (one) => one.topicId === topicId && one.place.partition === partition,
    );
  }

  #responded(broker: Broker, request: RequestFrame, response: ResponseBody[ApiName]): void {
    if (request.api === "Produce")
      this.#produced(broker, request.body, response as ProduceResponse);
    else if (request.api === "Fetch") this.#served(broker, request.body, response as FetchResponse);
  }

  #served(broker: Broker, request: RequestBody["Fetch"], { responses }: FetchResponse): void {
    for (const { topic, partitions } of responses) {
      const requested = request.topics.find((one) => one.topic === topic)?.partitions ?? [];
      for (const { partitionIndex, records } of partitions) {
        const [first, last] = [records[0], records.at(-1)];
        if (first === undefined || last === undefined) continue;
        const replica = this.#replica(broker, topic, partitionIndex);
        const own = requested.find(({ partition }) => partition === partitionIndex);
        this.#state(broker, {
          kind: "FetchServed",
          ...replica.place,
          // A request in a fetch session leaves out an offset that has not changed.
          fetchOffset: own?.fetchOffset ?? first.baseOffset,
          lastOffset: last.baseOffset + last.lastOffsetDelta,
          highWatermark: replica.highWatermark,
          isLeader: replica.leads,
          leaderEpoch: replica.leaderEpoch,
          readCommitted: request.isolationLevel === READ_COMMITTED,
        });
      }
    }
  }

  #produced(broker: Broker, request: RequestBody["Produce"], response: ProduceResponse): void {
    const { acks, topicData } = request;
    for (const { name: topic, partitionResponses } of response.responses) {
      const sent = topicData.find(({ name }) => name === topic)?.partitionData ?? [];
      for (const { index: partition, errorCode, baseOffset } of partitionResponses) {
        const replica = this.#replica(broker, topic, partition);
        this.#read(broker, replica);
        const batch = sent.find(({ index }) => index === partition)?.records;
        if (batch && errorCode !== ErrorCode.NONE) {
          const step: BatchRejected = { kind: "BatchRejected", ...replica.place, batch };
          this.#world.observeStep(step, broker.node);
        }
        // With other batches, the response may come long after the decision.
        const isAlone = topicData.length === 1 && sent.length === 1;
        if (batch && isAlone && errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) {
          const step: SequenceRejected = { kind: "SequenceRejected", ...replica.place, batch };
          this.#world.observeStep(step, broker.node);
        }
        if (batch && !isAlone && acks === -1 && errorCode === ErrorCode.NONE) {
          const kind = "HeldWriteAcknowledged";
          const step: HeldWriteAcknowledged = { kind, ...replica.place, batch, baseOffset };
          this.#world.observeStep(step, broker.node);
        }
        this.#state(broker, {
          kind: "ProduceAnswered",
          ...replica.place,
          acks,
          errorCode,
          baseOffset,
          lastOffset: baseOffset + (batch?.lastOffsetDelta ?? 0),
          leaderEpoch: replica.leaderEpoch,
          highWatermark: replica.highWatermark,
        });
      }
    }
  }

  #replica(broker: Broker, topic: string, partition: number): WatchedReplica {
    const view = this.#view.partition(topic, partition);
    let replica = broker.replicas.get(view.name);
    if (replica === undefined) {
      const file = new LogFile(folderOf(broker, view.name), () => {
        const all = this.#brokers.flatMap(({ replicas }) => replicas.get(view.name) ?? []);
        return all.sort((a, b) => Number(b.leads) - Number(a.leads)).map((one) => one.file);
      });
      replica = new WatchedReplica(broker.id, view, file, (fact) => this.#state(broker, fact));
      file.relocate = () => (replica?.reported ? folderOf(broker, view.name) : null);
      broker.replicas.set(view.name, replica);
    }
    return replica;
  }

  #look(broker: Broker): void {
    const { now } = this.#world;
    const all = now - broker.lookedAt >= READ_EVERY;
    if (all) broker.lookedAt = now;
    broker.hasFetched = false;
    for (const replica of broker.replicas.values()) {
      // The folder of a replica that has stopped may be deleted at any moment.
      if (all || replica.reported === null) this.#read(broker, replica);
    }
    this.#inspect(broker);
  }

  #inspect(broker: Broker): void {
    const node = this.#world.node(broker.node);
    broker.latestWall = Math.max(broker.latestWall, node.context?.wallMillis() ?? 0);
    if (!broker.inspector.isDue || isHeldUp(node)) return;
    const expiredAt = broker.latestWall - this.#producerExpirationMs;
    const folder = (name: string): string => folderOf(broker, name);
    for (const step of broker.inspector.inspect(broker.replicas, folder, expiredAt)) {
      this.#world.observeStep(step, broker.node);
    }
  }

  #read(broker: Broker, replica: WatchedReplica): void {
    // Changes to the files of a broker that is down are reported when it restarts.
    if (this.#world.nodes[broker.node]?.running === true) replica.read();
  }
}

/**
 * A new leader may advance its high watermark in the turn of its election. Just before that, it may
 * have learned a higher one from its predecessor.
 */
function highWatermarkAtElection(
  { hasFetched }: Broker,
  replica: WatchedReplica,
  { highWatermark }: ReplicaState,
): number {
  const { reported, view, leads } = replica;
  if (reported === null) return highWatermark;
  const learned = hasFetched && !leads ? (view.newestLeader?.highWatermark ?? 0) : 0;
  return Math.min(highWatermark, Math.max(reported.highWatermark, learned));
}

/** Retention deletes whole segments. DeleteRecords up to the start of a segment has the same effect. */
function reasonOfLogStart(
  broker: Broker,
  { view, leads }: WatchedReplica,
  offset: number,
): LogStartMoved["reason"] {
  const isFetched = offset <= (broker.leaderStartOf?.(view.name) ?? offset);
  if (!leads && isFetched && offset === view.newestLeader?.logStartOffset) return "leader";
  if (segmentsIn(folderOf(broker, view.name)).includes(offset)) return "retention";
  return leads ? "deleteRecords" : "leader";
}

/** An offline directory may still have an older copy of the log. */
function folderOf({ folders, onlineFolders }: Broker, name: string): string {
  const places = [...onlineFolders, ...folders].map((folder) => join(folder, name));
  return places.find(existsSync) ?? (places[0] as string);
}
