/** Derives the steps of one real broker process from its reports and the requests that it serves. */

import type { KafkaShadow } from "../../../src/checks/invariants/shadow/kafka-shadow.ts";
import type { ReplicaLog } from "../../../src/checks/invariants/shadow/replica-log.ts";
import type { RequestFrame } from "../../../src/model/protocol/frame.ts";
import { TRANSACTIONS_TOPIC } from "../../../src/model/protocol/internal-topics.ts";
import type { ApiName, ResponseBody } from "../../../src/protocol/apis.ts";
import type { FetchResponse } from "../../../src/protocol/messages/data.ts";
import { partitionOf } from "../../../src/scenario/validation/admin-operations.ts";
import {
  MILLISECOND,
  type Micros,
  type Observation,
  type SimNode,
  type World,
} from "../../../src/sim/index.ts";
import { segmentPath } from "../decode/log-file.ts";
import type { ReplicaLimits, ReplicaState, Report } from "../decode/probe-reports.ts";
import type { Message } from "../network/broker-traffic.ts";
import type { RealDisk } from "../nodes/real-disk.ts";
import { isHeldUp } from "../watchers/held-up.ts";
import { WorkingTime } from "../watchers/working-time.ts";
import { FetchSteps } from "./fetch-steps.ts";
import { type FollowerSources, FollowerSteps } from "./follower-steps.ts";
import { type IsrChangeSources, IsrChangeSteps } from "./isr-change-steps.ts";
import { type LeaderSources, LeaderSteps } from "./leader-steps.ts";
import { listedOffsets } from "./listed-offsets.ts";
import { type LogChange, recoveryPointStep, retentionStep, settingsStep } from "./log-steps.ts";
import { StopReplicaSteps } from "./stop-replica-steps.ts";
import { TransactionRules, type TransactionSources } from "./transaction-rules.ts";

/** How often the steps of periodic tasks are derived. */
const REVIEW_EVERY = 50 * MILLISECOND;

export interface BrokerParts
  extends Pick<TransactionSources, "checkIntervalMs" | "isObserved">,
    Pick<FollowerSources, "forgetsLastEpoch">,
    Pick<IsrChangeSources, "commitsBelowMinIsr"> {
  readonly id: number;
  readonly node: SimNode;
  readonly world: World;
  readonly shadow: KafkaShadow;
  /** False if the release applies a Fetch response of an older leader epoch, as in KAFKA-18991. */
  readonly fencesResponses: boolean;
  /** False if the followers truncate in a way that the steps are not derived for. */
  readonly seesFollowers: boolean;
  /** True before inter-broker protocol 2.7, when a leader writes its ISR to ZooKeeper and waits for that. */
  readonly writesIsrItself: boolean;
  /** False for Kafka 2.8, whose flush leaves out the log's directory. */
  readonly syncsDirectories: boolean;
  folderOf(name: string): string;
  /** True if the batches of a topic may have been removed or rewritten. */
  mayBeCompacted(topic: string): boolean;
}

export class BrokerRules {
  readonly time = new WorkingTime();
  /** Null unless `seesFollowers`. */
  readonly followers: FollowerSteps | null;
  readonly #parts: BrokerParts;
  readonly #replicas = new Map<string, ReplicaState>();
  readonly #limits = new Map<string, ReplicaLimits>();
  readonly #leaders = new Map<string, LeaderSteps>();
  /** When each segment was rolled, by path. */
  readonly #rolledAt = new Map<string, Micros>();
  /** The replicas as they were when each ListOffsets request arrived. */
  readonly #listings = new WeakMap<RequestFrame, ReadonlyMap<string, ReplicaState>>();
  /** The folder of each reported log. During a move, another log directory has one of the same name. */
  readonly #folders = new Map<string, string>();
  readonly #fetches: FetchSteps;
  readonly #isrChanges: IsrChangeSteps;
  readonly #stops: StopReplicaSteps;
  readonly #transactions: TransactionRules;
  readonly #leaderSources: LeaderSources;
  /** DeleteRecords moves a log start offset just as retention does. */
  #hasDeletedRecords = false;
  #isHandlingLeaderAndIsr = false;
  #reviewedAt: Micros = 0;
  /** The highest value that its wall clock has had, in milliseconds. */
  #latestWall = 0;

  constructor(parts: BrokerParts) {
    const { id, checkIntervalMs, isObserved, fencesResponses, shadow } = parts;
    this.#parts = parts;
    this.followers = parts.seesFollowers
      ? new FollowerSteps({
          ...{ broker: id, replicas: this.#replicas, fencesResponses },
          forgetsLastEpoch: parts.forgetsLastEpoch,
          brokerAt: (node) => [...shadow.nodes].find(([, one]) => one === node)?.[0] ?? -1,
          logOf: (state) => this.#logOf(state),
          observe: (step) => this.#observe(step),
        })
      : null;
    this.#isrChanges = new IsrChangeSteps({
      broker: id,
      replicas: this.#replicas,
      time: this.time,
      commitsBelowMinIsr: parts.commitsBelowMinIsr,
      observe: (step) => this.#observe(step),
    });
    this.#fetches = new FetchSteps(
      id,
      this.#replicas,
      (step) => this.#observe(step),
      (follower, topics) => this.#isrChanges.fetching(follower, topics),
    );
    this.#stops = new StopReplicaSteps(id, this.#replicas);
    this.#transactions = new TransactionRules(id, {
      ...{ checkIntervalMs, isObserved },
      idleEndOf: (home, epoch) => this.#idleEndOf(`${TRANSACTIONS_TOPIC}-${home}`, epoch),
      observe: (step) => this.#observe(step),
    });
    this.#leaderSources = {
      fetchedBy: (follower, state) => this.#fetches.fetchedBy(follower, state),
      batchAt: (offset, state) => this.#logOf(state).batchAt(offset),
      isCompactedFrom: (offset, state) => this.#isCompactedFrom(offset, state),
      observe: (step) => this.#observe(step),
    };
  }

  /** Called before the report has become observations. */
  reporting(report: Report): void {
    if (report.kind === "transactions") this.#transactions.reported(report);
    else if (report.kind === "replica") this.followers?.changing(report);
    else if (report.kind === "derived") this.followers?.derived(report);
    else if (report.kind === "moved") this.followers?.moved(report.name);
  }

  /** Called after that. */
  reported(report: Report): void {
    if (report.kind === "replica") this.#changed(report);
    else if (report.kind === "moved")
      this.#folders.set(report.name, this.#parts.folderOf(report.name));
    else if (report.kind === "limits") {
      this.#limits.set(report.name, report);
      this.#observe(settingsStep(this.#parts.id, partitionOf(report.name).topic, report));
      this.#leaders.delete(report.name);
    } else if (report.kind === "stopped") {
      this.#replicas.delete(report.name);
      this.#isrChanges.stopped(report.name);
      this.#leaders.delete(report.name);
    }
  }

  served(message: Message, request?: Message): void {
    if (message.type === "DeleteRecords.request") this.#hasDeletedRecords = true;
    if (message.type.startsWith("LeaderAndIsr."))
      this.#isHandlingLeaderAndIsr = message.type.endsWith(".request");
    this.#fetches.served(message, request);
    for (const step of this.#stops.served(message, request)) this.#observe(step);
  }

  requested(request: RequestFrame): void {
    if (request.api === "DeleteRecords") this.#hasDeletedRecords = true;
    else if (request.api === "ListOffsets") this.#listings.set(request, new Map(this.#replicas));
    else if (request.api === "Fetch") this.#fetches.requested(request, request.body.topics);
    else this.#transactions.requested(request);
  }

  responded(request: RequestFrame, response: ResponseBody[ApiName]): void {
    if (request.api === "Fetch") this.#fetches.responded(request, response as FetchResponse);
    else if (request.api === "ListOffsets")
      this.#listed(request, response as ResponseBody["ListOffsets"]);
    else this.#transactions.responded(request, response);
  }

  turnEnded(): void {
    const { id, world, node, shadow } = this.#parts;
    const wall = this.#readWall();
    const isBlocked = isHeldUp(node);
    // It reads a new log's settings from ZooKeeper under the partition's lock, which periodic tasks need.
    const awaitsSession = this.#isHandlingLeaderAndIsr && !shadow.view.liveBrokers.has(id);
    this.time.turnEnded(world.now, isBlocked || awaitsSession);
    this.followers?.turnEnded(isBlocked);
    this.#isrChanges.turnEnded();
    if (world.now - this.#reviewedAt < REVIEW_EVERY) return;
    this.#reviewedAt = world.now;
    if (!this.#awaitsIsrWrite()) {
      for (const leader of this.#leaders.values()) leader.review(this.time.elapsed);
    }
    this.#transactions.review(this.time.elapsed, wall);
  }

  /** One thread looks for the lagging followers of all partitions, so a write for one holds up the others. */
  #awaitsIsrWrite(): boolean {
    if (!this.#parts.writesIsrItself) return false;
    return [...this.#leaders.keys()].some((name) => this.#limits.get(name)?.isIsrPending);
  }

  #listed(
    request: RequestFrame & { api: "ListOffsets" },
    response: ResponseBody["ListOffsets"],
  ): void {
    const before = this.#listings.get(request);
    if (isHeldUp(this.#parts.node)) return;
    const steadyState = (name: string): ReplicaState | undefined =>
      before?.get(name) === this.#replicas.get(name) ? before?.get(name) : undefined;
    for (const step of listedOffsets(this.#parts.id, request.body, response, steadyState))
      this.#observe(step);
  }

  #readWall(): number {
    const wall = this.#parts.node.context?.wallMillis() ?? 0;
    this.#latestWall = Math.max(this.#latestWall, wall);
    return wall;
  }

  #changed(state: ReplicaState): void {
    if (state.leader === null) return;
    const broker = this.#parts.id;
    const name = `${state.topic}-${state.partition}`;
    const [before, limits] = [this.#replicas.get(name), this.#limits.get(name)];
    this.#replicas.set(name, state);
    if (limits !== undefined) this.#isrChanges.changed(state, limits);
    if (before === undefined) this.#folders.set(name, this.#parts.folderOf(name));
    else this.#followFlushes(name, { broker, before, state });
    if (state.leader !== broker || limits === undefined) {
      if (before !== undefined && limits !== undefined && this.#startsAboveOthers(before, state))
        this.#expired({ broker, before, state }, limits);
      this.#leaders.delete(name);
    } else if (this.#leaders.get(name)?.advance({ ...state, limits }) !== true) {
      this.#leaders.set(name, new LeaderSteps({ ...state, limits }, this.#leaderSources));
    } else if (before !== undefined && state.logStartOffset > before.logStartOffset) {
      this.#expired({ broker, before, state }, limits);
    }
  }

  /** A new segment can vanish in a power loss until its directory has been synced too. */
  #followFlushes(name: string, change: LogChange): void {
    const { before, state } = change;
    const { world, node, syncsDirectories } = this.#parts;
    const [disk, folder] = [node.disk as RealDisk, this.#folders.get(name) as string];
    const hasRolled = state.activeSegment > before.activeSegment;
    if (syncsDirectories && hasRolled && state.activeSegment >= state.recoveryPoint)
      this.#rolledAt.set(segmentPath(folder, state.activeSegment), world.now);
    if (state.recoveryPoint <= before.recoveryPoint) return;
    const isUnsynced = (path: string): boolean =>
      disk.isUnsynced(path) || disk.syncedAt(folder) < (this.#rolledAt.get(path) ?? -1);
    this.#observe(recoveryPointStep(change, folder, isUnsynced));
  }

  /** True if a follower has raised its log start offset beyond any that it could have fetched. */
  #startsAboveOthers(
    before: ReplicaState,
    { topic, partition, logStartOffset }: ReplicaState,
  ): boolean {
    if (logStartOffset <= before.logStartOffset || logStartOffset > before.logEndOffset)
      return false;
    const { replicas, deletedBelow } = this.#parts.shadow.partition(topic, partition);
    const others = replicas.flatMap((one) =>
      one && one.broker !== this.#parts.id ? one.logStartOffset : [],
    );
    return logStartOffset > Math.max(deletedBelow, ...others);
  }

  /** The share coordinator deletes records without a request. */
  #expired(change: LogChange, limits: ReplicaLimits): void {
    const { topic } = change.state;
    if (this.#hasDeletedRecords || topic.startsWith("__")) return;
    if (limits.deletes && this.#parts.mayBeCompacted(topic)) return;
    this.#readWall();
    this.#observe(
      retentionStep(change, limits, this.#logOf(change.state).batches, this.#latestWall),
    );
  }

  #idleEndOf(name: string, epoch: number): number | null {
    const [state, limits] = [this.#replicas.get(name), this.#limits.get(name)];
    if (state?.leader !== this.#parts.id || state.leaderEpoch !== epoch) return null;
    const isWritable = limits !== undefined && state.isr.length >= limits.minInsyncReplicas;
    return isWritable && state.highWatermark === state.logEndOffset ? state.logEndOffset : null;
  }

  #isCompactedFrom(offset: number, { topic, partition, highWatermark }: ReplicaState): boolean {
    if (!this.#parts.mayBeCompacted(topic)) return false;
    const { log, emptied } = this.#parts.shadow.partition(topic, partition).replica(this.#parts.id);
    for (let next = offset; next < highWatermark; next++) {
      const batch = log.batchAt(next);
      if (batch === null || !emptied.has(batch)) return false;
    }
    return true;
  }

  #logOf({ topic, partition }: ReplicaState): ReplicaLog {
    return this.#parts.shadow.partition(topic, partition).replica(this.#parts.id).log;
  }

  #observe(step: Observation | null): void {
    if (step !== null) this.#parts.world.observeStep(step, this.#parts.node.id);
  }
}
