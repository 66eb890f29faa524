/**
 * Derives the steps of a real broker's followers from the responses that its fetchers receive.
 *
 * The probe cannot see whether a fetcher applies a response, so there are two cases. A response to a request
 * with the replica's leader, epoch and log end must be applied, and is reported when it arrives. Any other
 * must be discarded, and is reported only if the log then changes to match the response.
 */
import type { ReplicaLog } from "../../../src/checks/invariants/shadow/replica-log.ts";
import type { EpochEntry } from "../../../src/model/kafka/log/leader-epoch-cache.ts";
import type {
  EpochEndReceived,
  FetchResponseApplied,
  LeaderRangeReceived,
} from "../../../src/model/kafka/steps.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import type { DerivedState, ReplicaState } from "../decode/probe-reports.ts";
import type { Message, Peer } from "../network/broker-traffic.ts";
import { FetchExchanges, type Fetched, type Listed } from "../network/fetch-exchanges.ts";
import { findReplica } from "./fetch-steps.ts";

export interface FollowerSources {
  readonly broker: number;
  /** The last report of each replica, by a name such as `orders-0`. */
  readonly replicas: ReadonlyMap<string, ReplicaState>;
  readonly fencesResponses: boolean;
  /** True for Kafka 3.5 and 3.6, where an empty first response clears the last fetched epoch. */
  readonly forgetsLastEpoch: boolean;
  /** The id of the broker on a node. */
  brokerAt(node: number): number;
  logOf(state: ReplicaState): ReplicaLog;
  observe(step: FetchResponseApplied | EpochEndReceived | LeaderRangeReceived): void;
}

interface Response extends Fetched {
  readonly leader: number;
}

interface Follower {
  derived: DerivedState | null;
  /** The last response, if it must be discarded. */
  stale: Response | null;
  /** The last response, if it is valid and has a diverging epoch, until the log has changed. */
  diverging: Response | null;
  /** True from the arrival of a valid response with records until the log has grown. */
  awaitsAppend: boolean;
  /** The last leader epoch in which the leader found no divergence in its log, or -1. */
  reconciledIn: number;
  /** The highest log start offset that a leader has sent. */
  leaderStart: number;
}

export class FollowerSteps {
  readonly #sources: FollowerSources;
  readonly #connections = new WeakMap<Peer, FetchExchanges>();
  readonly #followers = new Map<string, Follower>();
  /** The replicas that have changed their log directory since their last response. */
  readonly #moved = new Set<string>();
  /**
   * Kafka gives its partitions their new roles, and then stops their old fetchers. If it waits for a sync in
   * between, an old fetcher can still apply a response.
   */
  #isChangingRoles = false;

  constructor(sources: FollowerSources) {
    this.#sources = sources;
  }

  leaderStartOf(name: string): number {
    return this.#followerOf(name).leaderStart;
  }

  /** Called with each message on a connection that this broker has opened. */
  heard(message: Message, peer: Peer): void {
    const exchanges = this.#connections.get(peer) ?? new FetchExchanges();
    this.#connections.set(peer, exchanges);
    for (const result of exchanges.read(message)) {
      const state = findReplica(this.#sources.replicas, result);
      if (state === undefined) continue;
      const leader = this.#sources.brokerAt(peer.node);
      if ("requested" in result) this.#fetched(state, { ...result, leader });
      else this.#listed(state, result);
    }
  }

  moved(name: string): void {
    this.#moved.add(name);
  }

  derived(state: DerivedState): void {
    this.#followerOf(state.name).derived = state;
  }

  /** Called before the report has become observations, and before `replicas` has it. */
  changing(state: ReplicaState): void {
    const name = nameOf(state);
    const before = this.#sources.replicas.get(name);
    if (before === undefined) return;
    const hasNewRole = state.leader !== before.leader || state.leaderEpoch !== before.leaderEpoch;
    const growth = state.logEndOffset - before.logEndOffset;
    const follower = this.#followerOf(name);
    // A fetcher that waits for a sync completes its truncation in the next leader epoch.
    if (hasNewRole && growth === 0) follower.stale ??= follower.diverging;
    const { stale, awaitsAppend } = follower;
    if (hasNewRole) this.#isChangingRoles = true;
    if (growth === 0) return;
    follower.stale = null;
    follower.diverging = null;
    follower.awaitsAppend = false;
    if (stale === null || state.leader === this.#sources.broker) return;
    const isApplied =
      growth > 0 ? stale.hasRecords && !awaitsAppend : stale.divergingEpoch !== null;
    if (isApplied) this.#applies(before, stale, this.#isChangingRoles);
  }

  turnEnded(isBlocked: boolean): void {
    this.#isChangingRoles &&= isBlocked;
  }

  #fetched(state: ReplicaState, response: Response): void {
    const { currentLeaderEpoch, fetchOffset } = response.requested;
    const follower = this.#followerOf(nameOf(state));
    // A new leader starts its epoch in the log and syncs that, before the probe reports its role.
    const newest = follower.derived?.epochs.at(-1);
    const isTakingOver =
      newest?.startOffset === state.logEndOffset && newest.epoch > state.leaderEpoch;
    const isCurrent =
      !isTakingOver &&
      response.leader === state.leader &&
      currentLeaderEpoch === state.leaderEpoch &&
      fetchOffset === state.logEndOffset;
    follower.leaderStart = Math.max(follower.leaderStart, response.logStartOffset);
    follower.stale = isCurrent ? null : response;
    follower.diverging = isCurrent && response.divergingEpoch !== null ? response : null;
    if (!isCurrent) return;
    follower.awaitsAppend = response.hasRecords;
    this.#applies(state, response, false);
    const isConfirmed =
      response.requested.lastFetchedEpoch >= 0 && response.divergingEpoch === null;
    if (isConfirmed && this.#sources.forgetsLastEpoch) follower.reconciledIn = currentLeaderEpoch;
  }

  /** If `isExcused`, the response only explains a truncation, and is not itself checked. */
  #applies(state: ReplicaState, response: Response, isExcused: boolean): void {
    const { broker, fencesResponses, observe } = this.#sources;
    const { leader, highWatermark, logStartOffset, divergingEpoch } = response;
    const { currentLeaderEpoch, fetchOffset: requested, lastFetchedEpoch } = response.requested;
    // A follower rolls at the next batch, which may lie beyond compacted offsets. After a crash, its log
    // ends at that empty segment, whereas the shadow log skips those offsets only with the batch.
    const isEmpty = requested === state.activeSegment && requested === state.logEndOffset;
    const fetchOffset = isEmpty ? Math.min(requested, this.#sources.logOf(state).end) : requested;
    const place = { broker, topic: state.topic, partition: state.partition };
    const epochs = this.#epochsOf(state);
    if (!isExcused) {
      observe({
        kind: "FetchResponseApplied",
        ...place,
        ...{ leader, currentLeaderEpoch, fetchOffset, lastFetchedEpoch },
        ...{ highWatermark, logStartOffset, epochs, fencesResponses },
        ...(this.#followerOf(nameOf(state)).reconciledIn === state.leaderEpoch && {
          wasReconciled: true,
        }),
        isDiverging: divergingEpoch !== null,
        ...(this.#moved.delete(nameOf(state)) && { hasLogMoved: true }),
      });
    }
    if (divergingEpoch !== null)
      observe({ kind: "EpochEndReceived", ...place, source: "Fetch", ...divergingEpoch, epochs });
  }

  #listed({ topic, partition }: ReplicaState, { end, offset }: Listed): void {
    const { broker, observe } = this.#sources;
    observe({ kind: "LeaderRangeReceived", broker, topic, partition, end, offset });
  }

  /** The probe stops reporting the epoch cache after a few appends, and the batches show the rest. */
  #epochsOf(state: ReplicaState): readonly EpochEntry[] {
    const { derived } = this.#followerOf(nameOf(state));
    const reported = derived?.epochs ?? [];
    const from = derived?.logEndOffset ?? 0;
    const { batches } = this.#sources.logOf(state);
    const last = batches.at(-1);
    if (last === undefined || last.baseOffset < from) return reported;
    if (last.partitionLeaderEpoch === reported.at(-1)?.epoch) return reported;
    const epochs = reported.filter(({ startOffset }) => startOffset < from);
    for (const { baseOffset: startOffset, partitionLeaderEpoch: epoch } of batches) {
      if (startOffset >= from && epoch !== epochs.at(-1)?.epoch)
        epochs.push({ epoch, startOffset });
    }
    return epochs;
  }

  #followerOf(name: string): Follower {
    return getOrCreate(this.#followers, name, () => ({
      derived: null,
      stale: null,
      diverging: null,
      awaitsAppend: false,
      reconciledIn: -1,
      leaderStart: -1,
    }));
  }
}

function nameOf({ topic, partition }: ReplicaState): string {
  return `${topic}-${partition}`;
}
