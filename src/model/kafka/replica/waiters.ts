/**
 * The requests parked on a partition, and when they are rechecked [REP-110].
 *
 * Each partition has short purgatory lists. An operation stays in the lists of its partitions until
 * it completes, and a fetch session as long as it exists. A change only marks the partition. The
 * lists are processed after the request that caused the change has been responded to, because a
 * response may admit the connection's next request [REP-32].
 */
/** A parked request. It completes at most once each time it is parked, and then leaves all lists. */
export interface DelayedOperation {
  /** Completes the operation if possible, and returns whether it did. */
  tryComplete(): boolean;
}

/** A partition of a fetch session, whose fetches may be parked. */
export interface SessionFetch {
  readonly session: { readonly parked: DelayedOperation | null; readonly parkedTurn: number };
  /** The next fetch must read this partition. */
  changed(): void;
}

/** Flags for what changed since the lists were last processed. */
const APPENDED = 1;
const HIGH_WATERMARK_MOVED = 2;
const EVERYTHING = 4;
const LOG_START_MOVED = 8;
const FOLLOWER_ADVANCED = 16;

/** The partitions of a broker whose waiters are due. */
export class WaiterQueue {
  /** A queue that starts at `#head`. The array is reused because every request fills it. */
  readonly #due: PartitionWaiters[] = [];
  #head = 0;
  #tail = 0;
  /** Set while a request is half done, to defer processing until it ends. */
  held = false;

  push(waiters: PartitionWaiters): void {
    this.#due[this.#tail++] = waiters;
  }

  /** Processes all due partitions, including those that become due in the process. */
  run(): void {
    if (this.held) return;
    // A check may respond to requests and reenter this method. The inner call then does the rest.
    while (this.#head < this.#tail) (this.#due[this.#head++] as PartitionWaiters).check();
    this.#head = 0;
    this.#tail = 0;
  }
}

export class PartitionWaiters {
  /** Produce requests that wait for the high watermark. */
  readonly produces: DelayedOperation[] = [];
  /** Parked consumer fetches wait for the high watermark. */
  readonly #consumerFetches: SessionFetch[] = [];
  /** Parked follower fetches wait for records. */
  readonly #followerFetches: SessionFetch[] = [];
  /** DeleteRecords requests that wait for the log starts of the followers. */
  readonly deletions: DelayedOperation[] = [];
  /** This replica's own fetch state while it is a follower. */
  ownFetch: { changed(): void } | null = null;
  readonly #queue: WaiterQueue;
  /** Flags for what changed; nonzero exactly while in the queue. */
  #happened = 0;

  constructor(queue: WaiterQueue) {
    this.#queue = queue;
  }

  recordsAppended(): void {
    this.#note(APPENDED);
  }

  highWatermarkMoved(): void {
    this.#note(HIGH_WATERMARK_MOVED);
  }

  /** Only wakes the writes, because no fetch has anything new to return. */
  followerAdvanced(): void {
    if (this.#happened === 0) this.#queue.push(this);
    this.#happened |= FOLLOWER_ADVANCED;
  }

  /** A follower moved its log start. */
  logStartMoved(): void {
    this.#note(LOG_START_MOVED);
  }

  /** The role changed or the partition is gone, so all waiters must be rechecked. */
  leadershipChanged(): void {
    this.#note(EVERYTHING);
  }

  /** The local log start moved. Fetches to and from this replica report it. */
  startMoved(): void {
    this.touch();
    this.ownFetch?.changed();
  }

  /** Makes fetch sessions reread the partition, without waking any request. */
  touch(): void {
    const followers = this.#followerFetches;
    for (let i = 0; i < followers.length; i++) (followers[i] as SessionFetch).changed();
    const consumers = this.#consumerFetches;
    for (let i = 0; i < consumers.length; i++) (consumers[i] as SessionFetch).changed();
  }

  /** The high watermark of a follower moved: consumers may wait here, too [REP-63]. */
  followerMoved(): void {
    if (this.#consumerFetches.length === 0) return;
    this.highWatermarkMoved();
    this.run();
  }

  addFetch(fetch: SessionFetch, isFollower: boolean): void {
    (isFollower ? this.#followerFetches : this.#consumerFetches).push(fetch);
  }

  removeFetch(fetch: SessionFetch, isFollower: boolean): void {
    unlist(isFollower ? this.#followerFetches : this.#consumerFetches, fetch);
  }

  #note(bit: number): void {
    this.touch();
    if (this.#happened === 0) this.#queue.push(this);
    this.#happened |= bit;
  }

  run(): void {
    this.#queue.run();
  }

  /** Rechecks the operations that the changes affect. */
  check(): void {
    const happened = this.#happened;
    this.#happened = 0;
    if ((happened & (HIGH_WATERMARK_MOVED | EVERYTHING)) !== 0) {
      tryAll(this.produces);
      tryParked(this.#consumerFetches);
    } else if ((happened & FOLLOWER_ADVANCED) !== 0) tryAll(this.produces);
    if ((happened & (APPENDED | EVERYTHING)) !== 0) tryParked(this.#followerFetches);
    // Not rechecked when the leader is deposed, so such a request times out [REP-111].
    if ((happened & (LOG_START_MOVED | HIGH_WATERMARK_MOVED)) !== 0) {
      if (this.deletions.length > 0) tryAll(this.deletions);
    }
  }
}

/** A response may park or complete other operations, so the list is reread at each step. */
function tryAll(operations: DelayedOperation[]): void {
  for (let i = 0; i < operations.length; ) {
    if (!(operations[i] as DelayedOperation).tryComplete()) i++;
  }
}

/** A response may admit a request that changes the list, so restart from the beginning after each. */
function tryParked(fetches: SessionFetch[]): void {
  sortByParking(fetches);
  for (let i = 0; i < fetches.length; ) {
    const { parked } = (fetches[i] as SessionFetch).session;
    if (parked?.tryComplete()) i = 0;
    else i++;
  }
}

/** A session stays in the list between its fetches, whereas Kafka appends each fetch when it is parked. */
function sortByParking(fetches: SessionFetch[]): void {
  for (let i = 1; i < fetches.length; i++) {
    const fetch = fetches[i] as SessionFetch;
    const { parkedTurn } = fetch.session;
    let to = i;
    for (; to > 0 && (fetches[to - 1] as SessionFetch).session.parkedTurn > parkedTurn; to--)
      fetches[to] = fetches[to - 1] as SessionFetch;
    fetches[to] = fetch;
  }
}

/** Removes an operation from a list, if present. */
export function unlist<T>(operations: T[], operation: T): void {
  const last = operations.length - 1;
  let at = 0;
  while (at <= last && operations[at] !== operation) at++;
  if (at > last) return;
  for (; at < last; at++) operations[at] = operations[at + 1] as T;
  operations.pop();
}
