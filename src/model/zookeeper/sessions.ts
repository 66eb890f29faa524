/**
 * The leader's session tracker: each session's deadline and owning server [SES-2].
 *
 * It exists only while a leader serves, and a new leader restarts all timeouts [SES-3]. Deadlines
 * are rounded up to the next tick on the leader's monotonic clock.
 */
import { MILLISECOND, type Micros } from "../../sim/index.ts";
import type { ZooKeeperDecisions } from "./decisions.ts";
import { ZkCode } from "./txn.ts";

interface TrackedSession {
  readonly session: number;
  readonly timeoutMs: number;
  lastTouch: Micros;
  /** A multiple of the tick. Never decreases. */
  expiresAt: Micros;
  /** A closeSession has been proposed, so further requests are rejected. */
  closing: boolean;
  /** The server that the client is connected to, or null if unknown after a leader change [SES-5]. */
  owner: number | null;
}

export interface ExpiringSession {
  readonly session: number;
  readonly timeoutMs: number;
  readonly sinceTouchMs: number;
}

export class SessionTracker {
  readonly #sessions = new Map<number, TrackedSession>();
  readonly #tick: Micros;
  readonly #decisions: ZooKeeperDecisions;

  constructor(tickMs: number, decisions: ZooKeeperDecisions) {
    this.#tick = tickMs * MILLISECOND;
    this.#decisions = decisions;
  }

  get size(): number {
    return this.#sessions.size;
  }

  #deadline(now: Micros, timeoutMs: number): Micros {
    const timeout = this.#decisions.sessionTimeout(timeoutMs);
    return (Math.floor((now + timeout * MILLISECOND) / this.#tick) + 1) * this.#tick;
  }

  /** Starts tracking a session, or touches it if already tracked. */
  track(session: number, timeoutMs: number, owner: number | null, now: Micros): void {
    const known = this.#sessions.get(session);
    if (known !== undefined) {
      this.touch(session, now);
      return;
    }
    const expiresAt = this.#deadline(now, timeoutMs);
    const lastTouch = now;
    this.#sessions.set(session, {
      session,
      timeoutMs,
      lastTouch,
      expiresAt,
      closing: false,
      owner,
    });
  }

  /** False when the session does not exist or is being closed. */
  touch(session: number, now: Micros): boolean {
    const known = this.#sessions.get(session);
    if (known === undefined || known.closing) return false;
    known.lastTouch = now;
    const expiresAt = this.#deadline(now, known.timeoutMs);
    if (expiresAt > known.expiresAt) known.expiresAt = expiresAt;
    return true;
  }

  /**
   * The client reconnected to `owner`. Requests through its previous server are now rejected
   * [SES-6].
   */
  setOwner(session: number, owner: number): void {
    const known = this.#sessions.get(session);
    if (known !== undefined) known.owner = owner;
  }

  /** Checks a request that `owner` forwarded. Returns OK, SESSIONEXPIRED or SESSIONMOVED. */
  check(session: number, owner: number): ZkCode {
    const known = this.#sessions.get(session);
    if (known === undefined || known.closing) return ZkCode.SESSIONEXPIRED;
    if (known.owner === null) known.owner = owner;
    return known.owner === owner ? ZkCode.OK : ZkCode.SESSIONMOVED;
  }

  markClosing(session: number): void {
    const known = this.#sessions.get(session);
    if (known !== undefined) known.closing = true;
  }

  remove(session: number): void {
    this.#sessions.delete(session);
  }

  /** Time until the next multiple of a tick. */
  untilNextCheck(now: Micros): Micros {
    return (Math.floor(now / this.#tick) + 1) * this.#tick - now;
  }

  /** Returns the sessions whose deadline has passed and marks them as closing. */
  takeExpired(now: Micros): ExpiringSession[] {
    const expired: ExpiringSession[] = [];
    for (const tracked of this.#sessions.values()) {
      if (tracked.closing || tracked.expiresAt > now) continue;
      tracked.closing = true;
      const sinceTouchMs = Math.floor((now - tracked.lastTouch) / MILLISECOND);
      expired.push({ session: tracked.session, timeoutMs: tracked.timeoutMs, sinceTouchMs });
    }
    return expired;
  }
}
