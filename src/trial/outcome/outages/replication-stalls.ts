/** Records when a leader's high watermark was stuck below its log end, and which followers were behind. */
import type { LogAppended } from "../../../model/kafka/observations.ts";
import type { ClusterView, PartitionView } from "../../../observe/state/cluster-view.ts";
import type { Micros, Observers } from "../../../sim/index.ts";
import { getOrCreate, listOf } from "../../../util/maps.ts";
import { HeldFetches } from "./held-fetches.ts";

export interface ReplicationStall {
  readonly from: Micros;
  to: Micros;
  readonly leader: number;
  /** When the high watermark got stuck, which may be in an earlier part of the stall. */
  readonly since: Micros;
  /** The followers whose logs end at or below the high watermark. */
  readonly behind: readonly number[];
  /** The leader was holding their fetches until it had `replica.fetch.min.bytes`. */
  readonly awaitsMinBytes: boolean;
  /** The leader had not committed anything since its election. */
  readonly isFirstOfTerm: boolean;
}

/** A batch that a leader appended while it was stuck or deposed. */
export interface StuckAppend {
  readonly at: Micros;
  readonly broker: number;
  readonly offset: number;
}

/** A record that waits for less than this is just being replicated. */
const STUCK_FROM: Micros = 100_000;

/** A leader with uncommitted records. */
interface Pending {
  leader: number;
  highWatermark: number;
  /** When the high watermark last moved or the first uncommitted record arrived, or -1 if there is none. */
  since: Micros;
  /** The end of the last recorded part of this stall. */
  recordedTo: Micros;
  /** The leader that last raised the high watermark, or -1 if another one has been elected since. */
  committer: number;
}

/** A former leader may go on appending, but no follower owes it a fetch. */
function isDeposed({ state }: PartitionView, broker: number): boolean {
  return state !== null && state.leader !== broker;
}

export class ReplicationStalls {
  readonly #pending = new Map<PartitionView, Pending>();
  readonly #stalls = new Map<string, ReplicationStall[]>();
  readonly #appends = new Map<string, StuckAppend[]>();
  readonly #heldFetches: HeldFetches;

  constructor(observers: Observers, view: ClusterView) {
    this.#heldFetches = new HeldFetches(observers, view);
    observers.on("LogAppended", (o, _node, at) => {
      const partition = view.partition(o.topic, o.partition);
      const pending = this.#of(partition);
      const isStuck = pending.since >= 0 && at - pending.since >= STUCK_FROM;
      if (o.asLeader && (isStuck || isDeposed(partition, o.broker)))
        listOf(this.#appends, partition.name).push({
          at,
          broker: o.broker,
          offset: o.batch.baseOffset,
        });
      if (o.asLeader && isDeposed(partition, o.broker)) return;
      if (!o.asLeader) this.#record(partition, pending, at, o);
      else if (pending.since < 0 || pending.leader !== o.broker) {
        this.#record(partition, pending, at);
        pending.leader = o.broker;
        pending.highWatermark = partition.replica(o.broker).highWatermark;
        pending.since = at;
      }
    });
    observers.on("HighWatermarkMoved", (o, _node, at) => {
      if (!o.isLeader) return;
      const partition = view.partition(o.topic, o.partition);
      if (isDeposed(partition, o.broker)) return;
      const pending = this.#of(partition);
      this.#record(partition, pending, at);
      pending.leader = o.broker;
      pending.committer = o.broker;
      pending.highWatermark = o.to;
      pending.since = o.to < o.logEndOffset ? at : -1;
    });
    // A leader that has lost its uncommitted records waits for no follower, even if it leads again.
    observers.on("LogLoaded", (o, _node, at) => {
      const partition = view.partition(o.topic, o.partition);
      const pending = this.#pending.get(partition);
      if (pending?.leader !== o.broker || o.logEndOffset > pending.highWatermark) return;
      this.#record(partition, pending, at);
      pending.since = -1;
    });
    view.onState((partition, _before, { at }) => {
      const pending = this.#of(partition);
      this.#record(partition, pending, at);
      if (partition.state?.leader !== pending.leader) pending.since = -1;
      if (partition.state?.leader !== pending.committer) pending.committer = -1;
    });
  }

  #of(partition: PartitionView): Pending {
    return getOrCreate(this.#pending, partition, () => ({
      leader: -1,
      highWatermark: 0,
      since: -1,
      recordedTo: 0,
      committer: -1,
    }));
  }

  /** Records the stall up to `at`. The view already includes `appended`, so its effect is undone here. */
  #record(partition: PartitionView, pending: Pending, at: Micros, appended?: LogAppended): void {
    const { since, leader, highWatermark } = pending;
    if (since < 0 || at - since < STUCK_FROM) return;
    const endOf = (id: number) =>
      id === appended?.broker ? appended.batch.baseOffset : partition.replicas[id]?.logEndOffset;
    const replicas = partition.assignment?.replicas ?? [];
    const behind = replicas.filter((id) => id !== leader && (endOf(id) ?? 0) <= highWatermark);
    const from = Math.max(since, pending.recordedTo);
    pending.recordedTo = at;
    const stalls = listOf(this.#stalls, partition.name);
    const last = stalls.at(-1);
    const awaitsMinBytes =
      behind.length > 0 &&
      behind.every((id) => this.#heldFetches.explains(id, leader, { from: since, to: at }));
    const isFirstOfTerm = pending.committer !== leader;
    const isAlike =
      last?.behind.join() === behind.join() &&
      last.leader === leader &&
      last.since === since &&
      last.awaitsMinBytes === awaitsMinBytes &&
      last.isFirstOfTerm === isFirstOfTerm;
    if (isAlike && last.to === from) last.to = at;
    else if (at > from)
      stalls.push({ from, to: at, leader, since, behind, awaitsMinBytes, isFirstOfTerm });
  }

  /** Records the stalls that are still in progress. Call it before `of`. */
  flush(now: Micros): void {
    for (const [partition, pending] of this.#pending) this.#record(partition, pending, now);
  }

  appendsTo(partition: string): readonly StuckAppend[] {
    return this.#appends.get(partition) ?? [];
  }

  of(partition: string): readonly ReplicationStall[] {
    return this.#stalls.get(partition) ?? [];
  }
}
