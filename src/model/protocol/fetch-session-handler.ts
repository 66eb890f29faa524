/**
 * The client side of a fetch session with one broker (KIP-227) [REP-67].
 *
 * Followers and consumers set the partitions that they want. A full request lists them all, and an
 * incremental request lists only what changed.
 *
 * Both list them in the fetcher's order. A broker fills a response in the order in which it learned of the
 * partitions, so a fetcher moves one to the end when it has had records, lest it starve the others (KIP-74).
 */
import { ErrorCode } from "../../protocol/errors.ts";
import type { FetchResponse, FetchTopic, ForgottenTopic } from "../../protocol/messages/data.ts";
import type { FetchPartition } from "./fetch-partition.ts";
import { sortByTurn } from "./turns.ts";
import { withItem } from "./with-item.ts";

/** The session id of a request or response without a session. */
export const NO_SESSION = 0;
/** Epoch of the full request that asks for a session. */
export const INITIAL_EPOCH = 0;
/** The epoch of a full request that opens no session. */
export const FINAL_EPOCH = -1;

/** The epoch after `epoch`; wraps from the largest int32 to 1. */
export function nextEpoch(epoch: number): number {
  return epoch === 0x7fffffff ? 1 : epoch + 1;
}

const NOTHING: readonly never[] = [];

/** The part of a fetch request that depends on the session. */
export interface FetchSessionRequest {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  readonly topics: readonly FetchTopic[];
  readonly forgottenTopicsData: readonly ForgottenTopic[];
}

/** One partition's state at the broker (`sent`) and its desired state (`wanted`). */
class SessionPartition {
  readonly topic: string;
  readonly index: number;
  /** The entry last sent, or null if the partition is not in the session. */
  sent: FetchPartition | null = null;
  /** The entry to send, or null to remove the partition. */
  wanted: FetchPartition | null = null;
  /** The topic ids of `sent` and `wanted`, which differ if the topic was recreated. */
  sentTopicId = "";
  wantedTopicId = "";
  /** True if it is in `#touched`. */
  touched = false;
  /** Its place in the fetcher's order. */
  turn = 0;

  constructor(topic: string, index: number) {
    this.topic = topic;
    this.index = index;
  }

  /** The broker knows it under the id of a topic that was deleted since. */
  get isRecreated(): boolean {
    return this.sent !== null && this.wanted !== null && this.sentTopicId !== this.wantedTopicId;
  }

  /** The next request can omit this partition. */
  get isKnown(): boolean {
    return sameEntry(this.sent, this.wanted) && !this.isRecreated;
  }

  /** Marks the wanted entry as sent. */
  markSent(): void {
    this.sent = this.wanted;
    this.sentTopicId = this.wantedTopicId;
  }
}

export class FetchSessionHandler {
  #sessionId = NO_SESSION;
  #epoch: number;
  /** Epoch of a full request: INITIAL, or FINAL when sessions are off. */
  readonly #fullEpoch: number;
  /** By topic, then by partition. */
  readonly #topics = new Map<string, (SessionPartition | undefined)[]>();
  /** The first `#touchedCount` entries may differ from what was sent. */
  readonly #touched: SessionPartition[] = [];
  #touchedCount = 0;
  #size = 0;
  /** The topics of the last full request, reused while nothing changes. */
  #fullTopics: readonly FetchTopic[] | null = null;

  /** If `enabled` is false, every request is full and opens no session, as before 1.1. */
  constructor(enabled: boolean) {
    this.#fullEpoch = enabled ? INITIAL_EPOCH : FINAL_EPOCH;
    this.#epoch = this.#fullEpoch;
  }

  /** The number of partitions to fetch. */
  get size(): number {
    return this.#size;
  }

  /** Adds or updates a partition for the next request. A lower `turn` comes first. */
  set(topic: string, topicId: string, requested: FetchPartition, turn: number): void {
    let partitions = this.#topics.get(topic);
    if (partitions === undefined) {
      partitions = [];
      this.#topics.set(topic, partitions);
    }
    let entry = partitions[requested.partition];
    if (entry === undefined) {
      entry = new SessionPartition(topic, requested.partition);
      partitions[requested.partition] = entry;
    }
    if (entry.wanted === null) this.#size++;
    if (entry.turn !== turn) this.#fullTopics = null;
    entry.turn = turn;
    entry.wanted = requested;
    entry.wantedTopicId = topicId;
    this.#touch(entry);
  }

  /** The next request does not ask for the partition. */
  remove(topic: string, partition: number): void {
    const entry = this.#topics.get(topic)?.[partition];
    if (entry === undefined || entry.wanted === null) return;
    entry.wanted = null;
    this.#size--;
    this.#touch(entry);
  }

  #touch(entry: SessionPartition): void {
    if (entry.touched) return;
    entry.touched = true;
    this.#touched[this.#touchedCount++] = entry;
  }

  /** The entry that the broker used for its last response, or null. */
  sent(topic: string, partition: number): FetchPartition | null {
    return this.#topics.get(topic)?.[partition]?.sent ?? null;
  }

  /** Builds the next request. Returns null if there is nothing to fetch or forget. */
  build(): FetchSessionRequest | null {
    const full = this.#epoch === INITIAL_EPOCH || this.#epoch === FINAL_EPOCH;
    const request = full ? this.#full() : this.#incremental();
    const nothing = this.#size === 0 && request.forgottenTopicsData.length === 0;
    return nothing ? null : request;
  }

  #full(): FetchSessionRequest {
    let same = this.#fullTopics !== null;
    for (let i = 0; i < this.#touchedCount; i++) {
      const entry = this.#touched[i] as SessionPartition;
      entry.touched = false;
      if (!entry.isKnown) same = false;
    }
    this.#touchedCount = 0;
    if (!same) this.#fullTopics = this.#all();
    return {
      sessionId: this.#sessionId,
      sessionEpoch: this.#epoch,
      topics: this.#fullTopics ?? NOTHING,
      forgottenTopicsData: NOTHING,
    };
  }

  /** Lists all wanted partitions in turn, and marks them as sent. A topic may have several groups. */
  #all(): FetchTopic[] {
    const all = [...this.#topics.values()].flat().filter((entry) => entry !== undefined);
    const topics: Group<FetchPartition>[] = [];
    sortByTurn(all, all.length);
    for (const entry of all) {
      entry.markSent();
      if (entry.wanted !== null) addTo(topics, entry.topic, entry.wantedTopicId, entry.wanted);
    }
    return topics;
  }

  /**
   * A partition of a recreated topic is forgotten under the old id and added under the new one
   * (KIP-516).
   */
  #incremental(): FetchSessionRequest {
    let topics: Group<FetchPartition>[] | null = null;
    let forgotten: Group<number>[] | null = null;
    sortByTurn(this.#touched, this.#touchedCount);
    for (let i = 0; i < this.#touchedCount; i++) {
      const entry = this.#touched[i] as SessionPartition;
      const { topic, index, wanted } = entry;
      entry.touched = false;
      if (wanted === null) this.#drop(entry);
      if (entry.isKnown) continue;
      if (wanted === null || entry.isRecreated) {
        forgotten = addTo(forgotten, topic, entry.sentTopicId, index);
      }
      if (wanted !== null) topics = addTo(topics, topic, entry.wantedTopicId, wanted);
      entry.markSent();
    }
    this.#touchedCount = 0;
    return {
      sessionId: this.#sessionId,
      sessionEpoch: this.#epoch,
      topics: topics ?? NOTHING,
      forgottenTopicsData: forgotten ?? NOTHING,
    };
  }

  #drop({ topic, index }: SessionPartition): void {
    const partitions = this.#topics.get(topic);
    if (partitions !== undefined) partitions[index] = undefined;
  }

  /** Handles a response. Returns false on a session error, after which the next request is full. */
  onResponse({ errorCode, sessionId }: FetchResponse): boolean {
    if (errorCode !== ErrorCode.NONE) {
      if (errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND) this.#sessionId = NO_SESSION;
      this.#restart();
      return false;
    }
    this.#sessionId = sessionId;
    if (sessionId === NO_SESSION) this.#restart();
    else {
      this.#epoch = nextEpoch(this.#epoch);
      this.#fullTopics = null;
    }
    return true;
  }

  /** After a lost response, the next request closes the session and opens a new one. */
  failed(): void {
    this.#restart();
  }

  #restart(): void {
    this.#epoch = this.#fullEpoch;
  }
}

interface Group<T> {
  readonly topic: string;
  readonly topicId: string;
  readonly partitions: T[];
}

/** Appends `item`. Only neighbors share a group, so that the order is kept. Null stands for no groups. */
function addTo<T>(groups: Group<T>[] | null, topic: string, topicId: string, item: T): Group<T>[] {
  const last = groups?.at(-1);
  if (last?.topic === topic && last.topicId === topicId) {
    last.partitions.push(item);
    return groups as Group<T>[];
  }
  return withItem(groups, { topic, topicId, partitions: [item] });
}

function sameEntry(a: FetchPartition | null, b: FetchPartition | null): boolean {
  if (a === b) return true;
  if (a === null || b === null) return false;
  return (
    a.fetchOffset === b.fetchOffset &&
    a.currentLeaderEpoch === b.currentLeaderEpoch &&
    a.lastFetchedEpoch === b.lastFetchedEpoch &&
    a.logStartOffset === b.logStartOffset &&
    a.partitionMaxBytes === b.partitionMaxBytes
  );
}
