/**
 * A broker's cache of fetch sessions, with eviction when it is full (KIP-227) [REP-67]. A restart
 * loses all sessions.
 *
 * Cache shards are not modeled, since they only reduce lock contention.
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import type { FetchRequest } from "../../../protocol/messages/data.ts";
import type { RandomStream } from "../../../sim/index.ts";
import {
  FINAL_EPOCH,
  INITIAL_EPOCH,
  NO_SESSION,
  nextEpoch,
} from "../../protocol/fetch-session-handler.ts";
import { FetchSession } from "./fetch-session.ts";

/**
 * A session may be evicted after being unused this long, or at this age in favor of a more valuable
 * one.
 */
const EVICTION_AGE = 120_000_000;

export class FetchSessionCache {
  readonly #random: RandomStream;
  readonly #slots: number;
  /** In order of creation. */
  readonly #sessions = new Map<number, FetchSession>();

  /** With 0 slots there are no sessions. */
  constructor(random: RandomStream, slots: number) {
    this.#random = random;
    this.#slots = slots;
  }

  get size(): number {
    return this.#sessions.size;
  }

  /**
   * Returns the request's updated session, a new uncached session for a full request, or an error
   * code.
   */
  open(request: FetchRequest, now: number): FetchSession | number {
    const { sessionId, sessionEpoch, topics } = request;
    if (sessionEpoch === INITIAL_EPOCH || sessionEpoch === FINAL_EPOCH) {
      this.#remove(sessionId);
      return this.#begin(request, sessionEpoch === INITIAL_EPOCH && this.#slots > 0, now);
    }
    const session = this.#sessions.get(sessionId);
    if (session === undefined) return ErrorCode.FETCH_SESSION_ID_NOT_FOUND;
    // A fetcher never sends another fetch while one is parked.
    if (session.epoch !== sessionEpoch || session.parked !== null) {
      return ErrorCode.INVALID_FETCH_SESSION_EPOCH;
    }
    session.update(topics, request.forgottenTopicsData);
    if (session.size === 0) {
      this.#remove(sessionId);
      return this.#begin(request, false, now);
    }
    session.epoch = nextEpoch(sessionEpoch);
    session.lastUsedAt = now;
    return session;
  }

  #begin(request: FetchRequest, wanted: boolean, now: number): FetchSession {
    const session = new FetchSession(request.replicaState.replicaId >= 0, wanted, now);
    session.update(request.topics, []);
    return session;
  }

  /** Called for the first response. Returns true if the session is cached. */
  admit(session: FetchSession, now: number): boolean {
    if (!session.wanted || session.size === 0) return false;
    if (this.#sessions.size >= this.#slots && !this.#evictFor(session, now)) return false;
    do session.id = this.#random.bits() & 0x7fffffff;
    while (session.id === NO_SESSION || this.#sessions.has(session.id));
    session.epoch = nextEpoch(INITIAL_EPOCH);
    this.#sessions.set(session.id, session);
    return true;
  }

  /**
   * Evicts a long-unused session, or else the least valuable old one if it is worth less than
   * `session`.
   */
  #evictFor(session: FetchSession, now: number): boolean {
    let unused: FetchSession | null = null;
    let least = session;
    for (const other of this.#sessions.values()) {
      if (unused === null || other.lastUsedAt < unused.lastUsedAt) unused = other;
      if (now - other.createdAt > EVICTION_AGE && isWorthLess(other, least)) least = other;
    }
    if (unused !== null && now - unused.lastUsedAt > EVICTION_AGE) this.#remove(unused.id);
    else if (least !== session) this.#remove(least.id);
    else return false;
    return true;
  }

  #remove(sessionId: number): void {
    const session = this.#sessions.get(sessionId);
    if (session === undefined) return;
    this.#sessions.delete(sessionId);
    session.id = NO_SESSION;
    if (session.parked === null) session.detach();
  }
}

/** Followers' sessions are worth more than consumers', large ones more than small ones. */
function isWorthLess(a: FetchSession, b: FetchSession): boolean {
  if (a.isFollower !== b.isFollower) return b.isFollower;
  return a.size < b.size;
}
