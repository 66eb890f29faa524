/**
 * A broker's data plane: the partitions that it hosts, their roles, and the requests on them.
 *
 * This file handles the controller's requests and periodic tasks. Produce, fetch and offset
 * requests have their own handlers.
 */

import { EPOCH_DURING_DELETE, NO_EPOCH } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type {
  LeaderAndIsrPartitionState,
  LeaderAndIsrRequest,
  LeaderAndIsrResponse,
  StopReplicaRequest,
  StopReplicaResponse,
} from "../../../protocol/messages/control.ts";
import type {
  AlterReplicaLogDirsRequest,
  AlterReplicaLogDirsResponse,
  DeleteRecordsRequest,
  DeleteRecordsResponse,
  DescribeLogDirsRequest,
  DescribeLogDirsResponse,
  FetchRequest,
  FetchResponse,
  ListOffsetsRequest,
  ListOffsetsResponse,
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
  ProduceRequest,
  ProduceResponse,
} from "../../../protocol/messages/data.ts";
import { afterSyncs, DiskError, type Micros, type Timer } from "../../../sim/index.ts";
import { SYNCS_PER_CHECKPOINT } from "../checkpoint-syncs.ts";
import type { DataPlane } from "../contracts.ts";
import type { Appender } from "../log/appender.ts";
import type { LogHome } from "../log/log-identity.ts";
import type { ReplicaStopped, StrayReplica } from "../observations.ts";
import { DeleteRecordsHandler } from "./delete-records.ts";
import type { ReplicaManagerOptions } from "./environment.ts";
import { EpochSyncs } from "./epoch-syncs.ts";
import { FetchHandler } from "./fetch-handler.ts";
import { FetcherManager } from "./fetcher-manager.ts";
import { alterReplicaLogDirs, describeLogDirs } from "./log-dirs.ts";
import { OffsetQueries } from "./offset-queries.ts";
import { Partition } from "./partition.ts";
import { PartitionTable } from "./partition-table.ts";
import { ProduceHandler } from "./produce-handler.ts";
import { reportStep } from "./replica-steps.ts";
import { TransactionVerifier } from "./transaction-verifier.ts";
import { TransactionalProduce } from "./transactional-produce.ts";
import { WaiterQueue } from "./waiters.ts";

/** The metadata log's state for a partition that this broker hosts [MET-5]. */
export interface MetadataRole {
  /** True for a leadership that the broker takes before it has registered. */
  readonly isUnregistered?: boolean;
  readonly topic: string;
  readonly topicId: string;
  /** `leader` is -1 if there is none. */
  readonly state: LeaderAndIsrPartitionState;
}

interface RoleChange {
  readonly partition: Partition;
  readonly state: LeaderAndIsrPartitionState;
}

/** Coordinators run on the leaders of their partitions [REP-22, REP-26]. */
export interface RoleListener {
  /** The replica became leader. In KRaft this is also called for each later epoch [MET-8]. */
  elected(topic: string, partition: number, leaderEpoch: number): void;
  /** The replica became a follower in a new epoch or was deleted. -1 means any epoch. */
  resigned(topic: string, partition: number, leaderEpoch: number): void;
}

export class ReplicaManager implements DataPlane {
  readonly #options: ReplicaManagerOptions;
  readonly #table: PartitionTable;
  readonly #queue = new WaiterQueue();
  readonly #fetchers: FetcherManager;
  readonly #epochSyncs: EpochSyncs;
  readonly #verifier: TransactionVerifier;
  readonly transactions: TransactionalProduce;
  readonly #produce: ProduceHandler;
  readonly #fetch: FetchHandler;
  readonly #offsets: OffsetQueries;
  readonly #deletions: DeleteRecordsHandler;
  readonly #isrTimer: Timer;
  readonly #checkpointTimer: Timer;
  #hasCheckpoints = false;
  #shuttingDown = false;
  #isClosed = false;
  roles: RoleListener = { elected() {}, resigned() {} };

  constructor(options: ReplicaManagerOptions) {
    this.#options = options;
    this.#table = new PartitionTable(options.metadata);
    this.#fetchers = new FetcherManager(options);
    this.#epochSyncs = new EpochSyncs(options);
    this.#verifier = new TransactionVerifier(options);
    this.transactions = new TransactionalProduce(options, this.#table, this.#verifier);
    this.#produce = new ProduceHandler(options, this.#table, this.#queue, this.transactions);
    this.#fetch = new FetchHandler(options, this.#table, this.#queue);
    this.#offsets = new OffsetQueries(this.#table, options.decisions);
    this.#deletions = new DeleteRecordsHandler(options, this.#table, this.#queue);
    this.#isrTimer = options.context.timer(() => this.#checkIsrs());
    this.#checkpointTimer = options.context.timer(() => this.#checkpoint());
    options.logs.onDirectoryFailed = (home) => this.#directoryFailed(home);
    this.#isrTimer.set(options.context.firstDelay(this.#isrPeriod));
  }

  get logDirOffline(): boolean {
    return this.#options.logs.offline;
  }

  /** The hosted partitions in order of creation, for the shell and tests. */
  get partitions(): readonly Partition[] {
    return this.#table.all;
  }

  partition(topic: string, index: number): Partition | undefined {
    return this.#table.get(topic, index);
  }

  // --- controller requests -----------------------------------------------------------------------

  becomeLeaderOrFollower(request: LeaderAndIsrRequest): LeaderAndIsrResponse {
    this.#startCheckpoints();
    const leaders: RoleChange[] = [];
    const followers: RoleChange[] = [];
    const admitted = request.topicStates.map(({ topicName, topicId, partitionStates }) =>
      partitionStates.map((state) => this.#admit(topicName, topicId, state, leaders, followers)),
    );
    this.#takeRoles(leaders, followers);
    // The disk may have failed while the new roles were applied.
    const topics = request.topicStates.map(({ topicName, topicId, partitionStates }, t) => ({
      topicId,
      partitionErrors: partitionStates.map(({ partitionIndex }, p) => ({
        partitionIndex,
        errorCode: this.#table.get(topicName, partitionIndex)?.offline
          ? ErrorCode.KAFKA_STORAGE_ERROR
          : (admitted[t]?.[p] as number),
      })),
    }));
    return { errorCode: ErrorCode.NONE, topics };
  }

  /** Applies every change to a partition, including those within the current leader epoch [MET-5]. */
  applyMetadata(roles: readonly MetadataRole[]): void {
    this.#startCheckpoints();
    const leaders: RoleChange[] = [];
    const followers: RoleChange[] = [];
    for (const { topic, topicId, state, isUnregistered = false } of roles) {
      const known = this.#table.get(topic, state.partitionIndex);
      if (!isUnregistered && state.leader === this.#options.brokerId) known?.registered();
      // During a controlled shutdown, a replica outside the ISR stops fetching [BRK-13].
      if (this.#shuttingDown && known && !state.isr.includes(this.#options.brokerId))
        this.#fetchers.remove(known);
      if (this.logDirOffline || known?.offline || known?.refresh(state)) continue;
      const partition = known ?? this.#host(topic, topicId, state);
      if (partition === null) continue;
      const isLeader = state.leader === this.#options.brokerId;
      if (isUnregistered) partition.isUnregistered = true;
      (isLeader ? leaders : followers).push({ partition, state });
    }
    this.#takeRoles(leaders, followers, true);
  }

  /** Applies leaders first, then followers. A partition without a leader is not fetched [MET-7]. */
  #takeRoles(
    leaders: readonly RoleChange[],
    followers: readonly RoleChange[],
    eachEpochElects = false,
  ): void {
    for (const { partition } of leaders) this.#fetchers.remove(partition);
    for (const { partition, state } of leaders) {
      const { isLeader: wasLeader, leaderEpoch: before } = partition;
      if (!partition.offline) this.#guard(() => partition.makeLeader(state));
      if (partition.isLeader && partition.leaderEpoch > before) {
        this.#epochSyncs.add(partition, wasLeader);
      }
      const stays = wasLeader && !(eachEpochElects && partition.leaderEpoch > before);
      if (stays || !partition.isLeader) continue;
      this.roles.elected(partition.topic, partition.index, partition.leaderEpoch);
    }
    const following: Partition[] = [];
    for (const { partition, state } of followers) {
      if (partition.isLeader && !this.#options.decisions.stepsDown()) continue;
      const raised = state.leaderEpoch !== partition.leaderEpoch;
      if (partition.offline || !partition.makeFollower(state) || !raised) continue;
      this.#fetchers.remove(partition);
      partition.waiters.leadershipChanged();
      if (this.#options.metadata.isKnown(state.leader)) following.push(partition);
      this.roles.resigned(partition.topic, partition.index, partition.leaderEpoch);
    }
    if (!this.#shuttingDown && !this.logDirOffline) {
      const { remaining, thread } = this.#epochSyncs;
      for (const partition of following) {
        if (!partition.offline) this.#guard(() => this.#fetchers.add(partition, remaining, thread));
      }
    }
    this.#fetchers.closeIdle();
    this.#queue.run();
  }

  /**
   * Fences one partition of a request, and adds it to `leaders` or `followers` if accepted
   * [CTL-36.3].
   */
  #admit(
    topic: string,
    topicId: string,
    state: LeaderAndIsrPartitionState,
    leaders: RoleChange[],
    followers: RoleChange[],
  ): number {
    const { brokerId, decisions, metadata, logs } = this.#options;
    const index = state.partitionIndex;
    const known = this.#table.get(topic, index);
    if (known?.offline || this.logDirOffline) return ErrorCode.KAFKA_STORAGE_ERROR;
    const log = known?.log ?? logs.get(topic, index);
    if (log !== undefined && log.identity.topicId !== "" && log.identity.topicId !== topicId) {
      const stray: StrayReplica = {
        kind: "StrayReplica",
        broker: brokerId,
        topic,
        partition: index,
      };
      this.#options.context.observe(stray);
      return ErrorCode.INCONSISTENT_TOPIC_ID;
    }
    if (!state.replicas.includes(brokerId)) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const current = known?.leaderEpoch ?? -1;
    if (!decisions.isNewerLeaderEpoch(state.leaderEpoch, current)) {
      return ErrorCode.STALE_CONTROLLER_EPOCH;
    }
    const partition = known ?? this.#host(topic, topicId, state);
    if (partition === null) return ErrorCode.KAFKA_STORAGE_ERROR;
    if (state.leader === brokerId) leaders.push({ partition, state });
    // A leader that is not known to be alive is not followed until a later request [CTL-37].
    else if (metadata.isAlive(state.leader)) followers.push({ partition, state });
    return ErrorCode.NONE;
  }

  /** Creates the partition and its log. Returns null if the disk failed or the log may be offline. */
  #host(topic: string, topicId: string, state: LeaderAndIsrPartitionState): Partition | null {
    const { partitionIndex, isNew } = state;
    let partition: Partition | null = null;
    this.#guard(() => {
      const log = this.#options.logs.getOrCreate(topic, partitionIndex, topicId, isNew);
      if (log === null) return;
      partition = new Partition(this.#options, this.#queue, log);
      this.#table.add(partition);
    });
    return partition;
  }

  stopReplicas(request: StopReplicaRequest): StopReplicaResponse {
    const partitionErrors = request.topicStates.flatMap(({ topicName, partitionStates }) =>
      partitionStates.map(({ partitionIndex, leaderEpoch, deletePartition }) => ({
        topicName,
        partitionIndex,
        errorCode: this.#stop(topicName, partitionIndex, leaderEpoch, deletePartition),
      })),
    );
    this.#fetchers.closeIdle();
    this.#queue.run();
    return { errorCode: ErrorCode.NONE, partitionErrors };
  }

  /** Deletes the local replica, if any, because its topic was deleted or it was reassigned. */
  deleteReplica(topic: string, index: number, topicId: string): void {
    const log = this.#table.get(topic, index)?.log ?? this.#options.logs.get(topic, index);
    if (log?.identity.topicId !== topicId) return;
    this.#stop(topic, index, EPOCH_DURING_DELETE, true);
    this.#fetchers.closeIdle();
    this.#queue.run();
  }

  /** Rejected if the replica already has a newer leader epoch [CTL-36.4]. */
  #stop(topic: string, index: number, leaderEpoch: number, deletePartition: boolean): number {
    const partition = this.#table.get(topic, index);
    if (partition?.offline || this.logDirOffline) return ErrorCode.KAFKA_STORAGE_ERROR;
    if (partition !== undefined) {
      const always = leaderEpoch === EPOCH_DURING_DELETE || leaderEpoch === NO_EPOCH;
      const { decisions } = this.#options;
      const isAccepted = always || !decisions.isOutdatedStop(leaderEpoch, partition.leaderEpoch);
      reportStep(partition.log, { kind: "StopReplicaFenced", leaderEpoch, isAccepted });
      if (!isAccepted) return ErrorCode.FENCED_LEADER_EPOCH;
      this.#fetchers.remove(partition);
      if (deletePartition) {
        partition.deleted = true;
        this.#table.remove(partition);
      }
      partition.waiters.leadershipChanged();
    }
    if (deletePartition) {
      this.#options.logs.delete(topic, index);
      this.roles.resigned(topic, index, leaderEpoch);
    }
    const fact: ReplicaStopped = {
      kind: "ReplicaStopped",
      broker: this.#options.brokerId,
      topic,
      partition: index,
      deleted: deletePartition,
    };
    this.#options.context.observe(fact);
    return ErrorCode.NONE;
  }

  // --- requests -----------------------------------------------------------------------------------

  produce(
    request: ProduceRequest,
    respond: (response: ProduceResponse | null) => void,
    disconnect: () => void,
  ): void {
    this.#produce.produce(request, respond, disconnect);
  }

  /** Appends for a coordinator, which has different validation and no connection [PID-6]. */
  produceAs(
    appender: Appender,
    request: ProduceRequest,
    respond: (response: ProduceResponse) => void,
  ): void {
    const onResponse = (response: ProduceResponse | null) => {
      if (response !== null) respond(response);
    };
    this.#produce.produce(
      request,
      onResponse,
      () => {},
      () => appender,
    );
  }

  /** Calls `done` when the partition's current records are replicated, or with an error. */
  whenReplicated(
    topic: string,
    index: number,
    timeoutMs: number,
    done: (errorCode: number) => void,
  ): void {
    this.#produce.whenReplicated(topic, index, timeoutMs, done);
  }

  fetch(request: FetchRequest, respond: (response: FetchResponse) => void): void {
    this.#fetch.fetch(request, respond);
  }

  alterReplicaLogDirs(request: AlterReplicaLogDirsRequest): AlterReplicaLogDirsResponse {
    return alterReplicaLogDirs(this.#options.logs, this.#options.metadata, request);
  }

  describeLogDirs(request: DescribeLogDirsRequest): DescribeLogDirsResponse {
    return describeLogDirs(this.#options.logs, request);
  }

  listOffsets(request: ListOffsetsRequest): ListOffsetsResponse {
    return this.#offsets.listOffsets(request);
  }

  deleteRecords(
    request: DeleteRecordsRequest,
    respond: (response: DeleteRecordsResponse) => void,
  ): void {
    this.#deletions.deleteRecords(request, respond);
  }

  offsetForLeaderEpoch(request: OffsetForLeaderEpochRequest): OffsetForLeaderEpochResponse {
    return this.#offsets.offsetForLeaderEpoch(request);
  }

  // --- periodic tasks, shutdown and failure ------------------------------------------------------

  get #isrPeriod(): Micros {
    const { config, decisions } = this.#options;
    return decisions.lagCheckPeriodMs(config["replica.lag.time.max.ms"]) * 1000;
  }

  /** Shrinks the ISRs of the partitions that this broker leads [REP-52]. */
  #checkIsrs(): void {
    const now = this.#options.context.now();
    for (const partition of this.#table.all) partition.maybeShrink(now);
    this.#queue.run();
    this.#isrTimer.set(this.#isrPeriod);
  }

  get #checkpointPeriod(): Micros {
    return this.#options.config["replica.high.watermark.checkpoint.interval.ms"] * 1000;
  }

  #startCheckpoints(): void {
    if (this.#hasCheckpoints || this.#shuttingDown) return;
    this.#hasCheckpoints = true;
    const { context } = this.#options;
    this.#checkpointTimer.set(context.firstDelay(this.#checkpointPeriod));
  }

  #checkpoint(): void {
    const { context, logs, decisions } = this.#options;
    afterSyncs(context, SYNCS_PER_CHECKPOINT, () => {
      if (this.#isClosed) return;
      if (decisions.checkpointsHighWatermarks()) logs.checkpointHighWatermarks();
      if (!this.logDirOffline) this.#checkpointTimer.set(this.#checkpointPeriod);
    });
  }

  prepareShutdown(): void {
    this.#shuttingDown = true;
  }

  shutdown(done: () => void): void {
    this.#shuttingDown = true;
    this.#isClosed = true;
    this.#isrTimer.cancel();
    this.#checkpointTimer.cancel();
    this.#fetchers.closeAll();
    this.#verifier.close();
    this.#options.logs.shutdown(this.#options.brokerEpoch(), done);
  }

  /** Takes the partitions of a failed log directory offline. */
  #directoryFailed(home: LogHome): void {
    for (const partition of this.#table.all) {
      if (partition.log.identity.home !== home) continue;
      this.#fetchers.remove(partition);
      partition.goOffline();
    }
    // The request that hit the error may be half done, so wake the others in a separate event.
    this.#options.context.after(0, () => this.#queue.run());
  }

  #guard(action: () => void): void {
    try {
      action();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#options.logs.storageFailed(error);
    }
  }
}
