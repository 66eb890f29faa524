/**
 * The leader role: discovery [ZAB-10] to [ZAB-13], follower synchronization [ZAB-20] to [ZAB-23],
 * then broadcast [ZAB-30] to [ZAB-33] with sessions and pings.
 *
 * Proposals are logged in the order they are sent. They are committed in that order, each once a
 * quorum has it on disk. `#outstanding` holds exactly the logged but uncommitted proposals.
 */

import { type Connection, MILLISECOND, type Micros, type Timer } from "../../sim/index.ts";
import { isQuorum } from "./decisions.ts";
import { emitObservation } from "./emit-observation.ts";
import { LearnerHandler, type LearnerMaster } from "./learner-handler.ts";
import { RequestPreparation } from "./preparation.ts";
import { QUORUM_SERVICE, type QuorumMessage, type WriteRequest } from "./quorum-messages.ts";
import type { QuorumPeer, Role } from "./quorum-peer.ts";
import { SessionTracker } from "./sessions.ts";
import type {
  ZkCommitting,
  ZkHistoryCommitted,
  ZkLimitExceeded,
  ZkSessionRevalidated,
  ZkTxnPrepared,
} from "./steps.ts";
import { makeZxid, type Zxid } from "./txn.ts";
import { makeRecord, type TxnRecord } from "./txn-record.ts";

/** A sync request waiting for an earlier proposal [ZOP-7]. `handler` is null for a local client. */
interface PendingSync {
  readonly handler: LearnerHandler | null;
  readonly session: number;
  readonly cxid: number;
}

interface Outstanding {
  readonly record: TxnRecord;
  syncs: PendingSync[] | null;
}

type Phase = "discovery" | "synchronization" | "broadcast" | "over";

const PING: QuorumMessage = Object.freeze({ type: "ping" });

export class Leader implements Role, LearnerMaster {
  readonly state = "LEADING";
  readonly #peer: QuorumPeer;
  #phase: Phase = "discovery";
  readonly #handlers: LearnerHandler[] = [];
  /** Highest accepted epoch reported by each server, this one included [ZAB-10]. */
  readonly #infos = new Map<number, number>();
  readonly #epochAcks = new Set<number>();
  readonly #newLeaderAcks = new Set<number>();
  #epoch = 0;
  #lastProposed: Zxid = 0;
  readonly #outstanding: Outstanding[] = [];
  readonly #sessions: SessionTracker;
  #preparation: RequestPreparation | null = null;
  /** Aborts discovery or synchronization after initLimit ticks. */
  readonly #initTimer: Timer;
  readonly #pingTimer: Timer;
  readonly #expiryTimer: Timer;
  #fullTick = false;

  constructor(peer: QuorumPeer) {
    this.#peer = peer;
    const { context, config, decisions } = peer;
    this.#sessions = new SessionTracker(config.tickTime, decisions);
    this.#initTimer = context.timer(() => this.#giveUp());
    this.#pingTimer = context.timer(() => this.#halfTick());
    this.#expiryTimer = context.timer(() => this.#expireSessions());
  }

  get isServing(): boolean {
    return this.#phase === "broadcast";
  }

  get epoch(): number {
    return this.#epoch;
  }

  now(): Micros {
    return this.#peer.context.now();
  }

  received(handler: LearnerHandler, message: QuorumMessage): void {
    this.#peer.database.reportMessage("ZkLeaderReceived", handler.server, message);
  }

  /** Sends NEWLEADER, UPTODATE or a COMMIT: the messages that say how far the history goes. */
  #announce(handler: LearnerHandler, message: QuorumMessage): void {
    this.#peer.database.reportMessage("ZkLeaderSent", handler.server, message);
    handler.connection.send(message);
  }

  start(): void {
    const { context, database, id } = this.#peer;
    context.listen(QUORUM_SERVICE, (connection: Connection<QuorumMessage>) => {
      const handler = new LearnerHandler(this, connection);
      this.#handlers.push(handler);
      return handler;
    });
    // The snapshot includes uncommitted entries and is taken before any follower connects [ZAB-24].
    database.takeSnapshot();
    database.log.onSynced = () => this.#logSynced();
    this.#armInitLimit();
    this.#epochReported(id, database.acceptedEpoch);
  }

  stop(): void {
    this.#phase = "over";
    this.#peer.context.unlisten(QUORUM_SERVICE);
    this.#peer.database.log.detach();
    this.#initTimer.cancel();
    this.#pingTimer.cancel();
    this.#expiryTimer.cancel();
    for (const handler of this.#handlers) handler.connection.close();
    this.#handlers.length = 0;
  }

  #giveUp(): void {
    if (this.#phase !== "over") this.#peer.look();
  }

  failed(error: unknown): void {
    this.#peer.failed(error);
  }

  #armInitLimit(): void {
    const { initLimit, tickTime } = this.#peer.config;
    this.#initTimer.set(initLimit * tickTime * MILLISECOND);
  }

  // --- discovery --------------------------------------------------------------------------------

  followerInfo(handler: LearnerHandler, acceptedEpoch: number): void {
    for (const other of [...this.#handlers]) {
      // The same server has reconnected, so drop its old connection.
      if (other !== handler && other.server === handler.server) this.#drop(other);
    }
    if (this.#epoch > 0) this.#sendEpoch(handler);
    else this.#epochReported(handler.server, acceptedEpoch);
  }

  #epochReported(server: number, acceptedEpoch: number): void {
    this.#infos.set(server, acceptedEpoch);
    const { database, ensemble, id, decisions } = this.#peer;
    if (!this.#infos.has(id) || !isQuorum(this.#infos.size, ensemble.length)) return;
    let highest = 0;
    for (const accepted of this.#infos.values()) if (accepted > highest) highest = accepted;
    this.#epoch = decisions.newEpoch(highest);
    database.acceptedEpoch = this.#epoch;
    this.#armInitLimit();
    for (const handler of this.#handlers) if (handler.server !== 0) this.#sendEpoch(handler);
    this.#epochAcknowledged(id);
  }

  #sendEpoch({ connection }: LearnerHandler): void {
    this.#peer.database.thread.run(() =>
      connection.send({ type: "leaderInfo", epoch: this.#epoch }),
    );
  }

  ackEpoch(handler: LearnerHandler, currentEpoch: number): void {
    if (this.#phase !== "discovery") {
      this.#synchronize(handler);
      return;
    }
    if (currentEpoch === -1) return;
    const { database, decisions } = this.#peer;
    const follower = { epoch: currentEpoch, zxid: handler.lastZxid };
    const own = { epoch: database.currentEpoch, zxid: database.lastProcessedZxid };
    // The other followers may still form a quorum.
    if (decisions.isAhead(follower, own)) this.#drop(handler);
    else this.#epochAcknowledged(handler.server);
  }

  #epochAcknowledged(server: number): void {
    this.#epochAcks.add(server);
    const { database, ensemble } = this.#peer;
    if (this.#phase !== "discovery" || !isQuorum(this.#epochAcks.size, ensemble.length)) return;
    // Make the history durable before the epoch, or a power loss could keep the epoch and lose the
    // history.
    database.log.whenDurable(() => this.#establish());
  }

  #establish(): void {
    if (this.#phase !== "discovery") return;
    const { context, database, id: server, ensemble, decisions } = this.#peer;
    const epoch = this.#epoch;
    this.#phase = "synchronization";
    database.currentEpoch = epoch;
    const last = database.lastAppliedZxid;
    this.#lastProposed = decisions.zxidBeforeEpoch(epoch, last);
    const prefixHash = database.lastLoggedHash;
    emitObservation(context, {
      kind: "ZkEpochEstablished",
      server,
      epoch,
      lastZxid: last,
      prefixHash,
    });
    this.#armInitLimit();
    for (const handler of [...this.#handlers]) {
      if (handler.acknowledgedEpoch) this.#synchronize(handler);
    }
    this.#newLeaderAcks.add(server);
    if (decisions.mayServe(1, ensemble.length)) this.#serveWhenSynced();
  }

  // --- synchronization ---------------------------------------------------------------------------

  /** Sends the follower this leader's history and starts forwarding proposals and commits to it. */
  #synchronize(handler: LearnerHandler): void {
    const { database, decisions } = this.#peer;
    handler.sendHistory(database, decisions);
    for (const { record } of this.#outstanding) handler.propose({ type: "proposal", record });
    handler.forwarding = true;
    this.#announce(handler, { type: "newLeader", epoch: this.#epoch });
  }

  ackNewLeader(handler: LearnerHandler): void {
    handler.synced = true;
    if (this.#phase === "broadcast") {
      this.#announce(handler, { type: "upToDate" });
      return;
    }
    this.#newLeaderAcks.add(handler.server);
    if (this.#phase !== "synchronization") return;
    const { ensemble, decisions } = this.#peer;
    if (decisions.mayServe(this.#newLeaderAcks.size, ensemble.length)) this.#serveWhenSynced();
  }

  #serveWhenSynced(): void {
    this.#peer.database.thread.run(() => {
      if (this.#phase === "synchronization") this.#serve();
    });
  }

  /** A quorum has this leader's history, so it is committed [ZAB-23]. */
  #serve(): void {
    const { context, config, database, id: server, decisions } = this.#peer;
    const epoch = this.#epoch;
    context.assert(this.#phase === "synchronization", "a leader serves only after synchronization");
    this.#phase = "broadcast";
    this.#initTimer.cancel();
    const now = context.now();
    for (const [session, timeoutMs] of database.tree.sessions) {
      if (!decisions.inheritsSessions()) break;
      this.#sessions.track(session, timeoutMs, null, now);
    }
    this.#preparation = new RequestPreparation(database.tree, this.#sessions, decisions);
    database.beginEpoch(makeZxid(epoch, 0));
    const lastZxid = database.lastAppliedZxid;
    const prefixHash = database.lastLoggedHash;
    emitObservation(context, { kind: "ZkLeaderServing", server, epoch, lastZxid, prefixHash });
    database.reportAdopted();
    context.observeStep<ZkHistoryCommitted>({
      kind: "ZkHistoryCommitted",
      zxid: lastZxid,
      prefixHash,
    });
    for (const handler of this.#handlers) {
      if (handler.synced) this.#announce(handler, { type: "upToDate" });
    }
    this.#pingTimer.set(Math.floor((config.tickTime * MILLISECOND) / 2));
    this.#expiryTimer.set(this.#sessions.untilNextCheck(now));
    this.#peer.serving(epoch);
  }

  // --- broadcast --------------------------------------------------------------------------------

  submit(request: WriteRequest): void {
    this.#propose(request, this.#peer.id);
  }

  forwarded(handler: LearnerHandler, request: WriteRequest): void {
    if (this.#phase === "broadcast") this.#propose(request, handler.server);
  }

  #propose(request: WriteRequest, owner: number): void {
    const { context, database, decisions } = this.#peer;
    const zxid = this.#lastProposed + 1;
    const preparation = this.#preparation as RequestPreparation;
    const txn = preparation.prepare(request, owner, context.now(), zxid);
    context.observeStep<ZkTxnPrepared>({
      kind: "ZkTxnPrepared",
      session: request.session,
      via: owner,
      operation: request.operation,
      txn,
    });
    const record = makeRecord(zxid, context.wallMillis(), request.session, request.cxid, txn);
    context.assert(
      zxid > database.lastLoggedZxid,
      "a proposal's zxid is above the last logged zxid",
    );
    this.#lastProposed = zxid;
    this.#outstanding.push({ record, syncs: null });
    database.append(record);
    const message = { type: "proposal", record } as const;
    for (const handler of this.#handlers) if (handler.forwarding) handler.propose(message);
    database.log.sync();
    if (decisions.acknowledgesUnsynced()) this.#tryToCommit();
  }

  #logSynced(): void {
    try {
      this.#tryToCommit();
    } catch (error) {
      this.#peer.failed(error);
    }
  }

  ack(_handler: LearnerHandler): void {
    this.#tryToCommit();
  }

  /** Commits, in order, every proposal that a quorum has acknowledged [ZAB-31]. */
  #tryToCommit(): void {
    if (this.#phase !== "broadcast") return;
    while (this.#outstanding.length > 0) {
      const next = this.#outstanding[0] as Outstanding;
      if (!this.#isAcknowledged(next.record.zxid)) return;
      this.#outstanding.shift();
      this.#commit(next);
    }
  }

  #isAcknowledged(zxid: Zxid): boolean {
    const { database, ensemble, decisions } = this.#peer;
    const hasLeader = database.log.syncedZxid >= zxid || decisions.acknowledgesUnsynced();
    let acks = hasLeader ? 1 : 0;
    for (const handler of this.#handlers) if (handler.acked >= zxid) acks++;
    return decisions.isCommitted(acks, ensemble.length, hasLeader);
  }

  #commit({ record, syncs }: Outstanding): void {
    const { clients, context, database, decisions } = this.#peer;
    const { zxid } = record;
    const isNext = database.nextToCommit?.record === record;
    context.assert(isNext, "transactions are committed in the order in which they are logged");
    context.observeStep<ZkCommitting>({ kind: "ZkCommitting", state: database.state, zxid });
    const message: QuorumMessage = { type: "commit", zxid };
    for (const handler of this.#handlers) {
      if (decisions.receivesCommits(handler)) this.#announce(handler, message);
    }
    const result = database.commitNext(clients.watches);
    (this.#preparation as RequestPreparation).applied(zxid);
    if (record.txn.type === "closeSession") this.#sessions.remove(record.txn.session);
    clients.applied(record, result);
    if (syncs !== null) for (const sync of syncs) this.#respondToSync(sync);
  }

  submitSync(session: number, cxid: number): void {
    this.#sync({ handler: null, session, cxid });
  }

  syncRequested(handler: LearnerHandler, session: number, cxid: number): void {
    if (this.#phase === "broadcast") this.#sync({ handler, session, cxid });
  }

  /**
   * A sync is not confirmed with a quorum, so a deposed leader also responds (known weakness)
   * [ZOP-7].
   */
  #sync(sync: PendingSync): void {
    const last = this.#outstanding.at(-1);
    if (last === undefined) this.#respondToSync(sync);
    else if (last.syncs === null) last.syncs = [sync];
    else last.syncs.push(sync);
  }

  #respondToSync({ handler, session, cxid }: PendingSync): void {
    if (handler === null) this.#peer.clients.synced(session, cxid);
    else handler.connection.send({ type: "syncReply", session, cxid });
  }

  // --- sessions -----------------------------------------------------------------------------------

  touch(session: number): void {
    this.#sessions.touch(session, this.#peer.context.now());
  }

  pong(sessions: readonly number[]): void {
    const now = this.#peer.context.now();
    for (const session of sessions) this.#sessions.touch(session, now);
  }

  revalidate(session: number): void {
    const { clients, id } = this.#peer;
    clients.revalidated(session, this.#takeOver(session, id));
  }

  revalidateFor(handler: LearnerHandler, session: number): void {
    const valid = this.#takeOver(session, handler.server);
    handler.connection.send({ type: "revalidated", session, valid });
  }

  /** A client with this session has connected to `server` [SES-5]. */
  #takeOver(session: number, server: number): boolean {
    const { context } = this.#peer;
    const valid = this.#sessions.touch(session, context.now());
    if (valid) this.#sessions.setOwner(session, server);
    context.observeStep<ZkSessionRevalidated>({
      kind: "ZkSessionRevalidated",
      session,
      via: server,
      isValid: valid,
    });
    return valid;
  }

  #expireSessions(): void {
    const { context, id: server } = this.#peer;
    const now = context.now();
    this.#expiryTimer.set(this.#sessions.untilNextCheck(now));
    try {
      for (const { session, timeoutMs, sinceTouchMs } of this.#sessions.takeExpired(now)) {
        emitObservation(context, {
          kind: "ZkSessionExpiring",
          server,
          session,
          timeoutMs,
          sinceTouchMs,
        });
        this.#propose({ session, cxid: -1, operation: { op: "closeSession" } }, server);
      }
    } catch (error) {
      this.#peer.failed(error);
    }
  }

  // --- follower liveness -------------------------------------------------------------------------

  /** Pings every half tick, and checks every tick that a quorum is still responsive [ZAB-33]. */
  #halfTick(): void {
    const { config, ensemble, decisions } = this.#peer;
    this.#pingTimer.set(Math.floor((config.tickTime * MILLISECOND) / 2));
    this.#fullTick = !this.#fullTick;
    const limit = config.syncLimit * config.tickTime * MILLISECOND;
    const initLimit = config.initLimit * config.tickTime * MILLISECOND;
    const now = this.now();
    let heard = 1;
    for (let i = this.#handlers.length - 1; i >= 0; i--) {
      const handler = this.#handlers[i] as LearnerHandler;
      const silent = now - handler.lastContact > (handler.synced ? limit : initLimit);
      const late = handler.awaited !== 0 && now - handler.awaitedSince > limit;
      if (silent || (late && handler.synced)) this.#timeOut(handler);
      else if (handler.synced) heard++;
    }
    if (this.#fullTick && !decisions.keepsLeading(heard, ensemble.length)) {
      this.#giveUp();
      return;
    }
    for (const handler of this.#handlers) if (handler.forwarding) handler.connection.send(PING);
  }

  #timeOut(handler: LearnerHandler): void {
    const { server: follower, synced } = handler;
    const hasReconnected = this.#handlers.some(
      (other) => other !== handler && other.server === follower,
    );
    const limit = synced ? "syncLimit" : "initLimit";
    if (!hasReconnected)
      this.#peer.context.observeStep<ZkLimitExceeded>({ kind: "ZkLimitExceeded", follower, limit });
    this.#drop(handler);
  }

  #drop(handler: LearnerHandler): void {
    handler.connection.close();
    this.lost(handler);
  }

  lost(handler: LearnerHandler): void {
    const position = this.#handlers.indexOf(handler);
    if (position >= 0) this.#handlers.splice(position, 1);
  }
}
