/**
 * The follower role: connects to the leader, accepts its epoch and history, then logs, acknowledges
 * and applies its proposals [ZAB-10] [ZAB-11] [ZAB-22] [ZAB-31].
 *
 * Synchronization is buffered and applied atomically at NEWLEADER. The follower writes currentEpoch
 * and acknowledges only once the history is on disk. So ZOOKEEPER-4643, ZOOKEEPER-4646 and the
 * 3.8.4 gap in [ZAB-22] are not reproduced.
 */

import {
  type CloseReason,
  type Connection,
  type ConnectionHandler,
  MILLISECOND,
  type Micros,
  type Timer,
} from "../../sim/index.ts";
import type { Commit } from "./committing.ts";
import {
  type LeaderMessage,
  QUORUM_SERVICE,
  type QuorumMessage,
  type WriteRequest,
} from "./quorum-messages.ts";
import type { QuorumPeer, Role } from "./quorum-peer.ts";
import type { Snapshot } from "./snapshot.ts";
import type { ZkFollowerServing, ZkLimitExceeded, ZkSilenceChecked } from "./steps.ts";
import type { Zxid } from "./txn.ts";
import type { TxnRecord } from "./txn-record.ts";

const CONNECT_ATTEMPTS = 5;

const RETRY_DELAY = 100 * MILLISECOND;

/** `syncing` lasts until NEWLEADER, and `logging` until the received history is durable. */
type Phase = "connecting" | "syncing" | "logging" | "synced" | "serving" | "over";

export class Follower implements Role, ConnectionHandler<QuorumMessage> {
  readonly state = "FOLLOWING";
  readonly #peer: QuorumPeer;
  readonly #leaderNode: number;
  #connection: Connection<QuorumMessage> | null = null;
  #attempts = 0;
  #phase: Phase = "connecting";
  #epoch = 0;
  #lastContact: Micros = 0;
  readonly #retryTimer: Timer;
  /** Fires when the leader may have been silent for too long; rearmed lazily. */
  readonly #silenceTimer: Timer;
  /** An earlier TRUNC failed, so this follower needs a snapshot. The server carries it across roles. */
  #snapshotNeeded: boolean;
  readonly #onUnableToTruncate: () => void;
  // Buffered until NEWLEADER:
  #snapshot: Snapshot | null = null;
  #truncateTo: Zxid | null = null;
  readonly #proposals: TxnRecord[] = [];
  /** Commits received before UPTODATE, which applies them [ZAB-22]. */
  readonly #earlyCommits: Zxid[] = [];
  /** A proposal arrived after NEWLEADER. */
  #proposedSince = false;
  /** Sessions touched since the last ping, in order. */
  #touched = new Set<number>();
  readonly #commit: Commit;

  constructor(
    peer: QuorumPeer,
    leaderNode: number,
    snapshotNeeded: boolean,
    onUnableToTruncate: () => void,
  ) {
    this.#peer = peer;
    this.#leaderNode = leaderNode;
    this.#snapshotNeeded = snapshotNeeded;
    this.#onUnableToTruncate = onUnableToTruncate;
    this.#commit = peer.decisions.committing(peer);
    this.#retryTimer = peer.context.timer(() => this.#connect());
    this.#silenceTimer = peer.context.timer(() => this.#checkSilence());
  }

  get isServing(): boolean {
    return this.#phase === "serving";
  }

  get epoch(): number {
    return this.#epoch;
  }

  start(): void {
    this.#lastContact = this.#peer.context.now();
    this.#silenceTimer.set(this.#silenceLimit());
    this.#peer.database.log.onSynced = () => this.#acknowledge();
    this.#connect();
  }

  stop(): void {
    this.#phase = "over";
    this.#peer.database.log.detach();
    this.#retryTimer.cancel();
    this.#silenceTimer.cancel();
    this.#connection?.close();
    this.#connection = null;
  }

  #giveUp(): void {
    if (this.#phase !== "over") this.#peer.look();
  }

  get #limitName(): ZkLimitExceeded["limit"] {
    return this.#phase === "synced" || this.#phase === "serving" ? "syncLimit" : "initLimit";
  }

  #silenceLimit(): Micros {
    const { config } = this.#peer;
    return config[this.#limitName] * config.tickTime * MILLISECOND;
  }

  #checkSilence(): void {
    const { context, decisions, id: server } = this.#peer;
    const [silentFor, limit] = [context.now() - this.#lastContact, this.#silenceLimit()];
    const givesUp = silentFor >= limit && decisions.leavesSilentLeader();
    context.observeStep<ZkSilenceChecked>({
      kind: "ZkSilenceChecked",
      server,
      silentFor,
      limit,
      givesUp,
    });
    if (givesUp) {
      context.observeStep<ZkLimitExceeded>({
        kind: "ZkLimitExceeded",
        follower: server,
        limit: this.#limitName,
      });
      this.#giveUp();
    } else if (silentFor < limit) this.#silenceTimer.set(limit - silentFor);
  }

  #connect(): void {
    this.#attempts++;
    this.#connection = this.#peer.context.connect(this.#leaderNode, QUORUM_SERVICE, this);
  }

  onOpen(connection: Connection<QuorumMessage>): void {
    this.#lastContact = this.#peer.context.now();
    const { id: server, database } = this.#peer;
    const { acceptedEpoch } = database;
    connection.send({ type: "followerInfo", server, acceptedEpoch });
  }

  onClose(_connection: Connection<QuorumMessage>, reason: CloseReason): void {
    this.#connection = null;
    const retry = this.#phase === "connecting" && reason === "refused";
    if (retry && this.#attempts < CONNECT_ATTEMPTS) this.#retryTimer.set(RETRY_DELAY);
    else this.#giveUp();
  }

  onMessage(connection: Connection<QuorumMessage>, message: QuorumMessage): void {
    const { thread } = this.#peer.database;
    if (thread.isBlocked) {
      thread.run(() => this.#connection === connection && this.onMessage(connection, message));
      return;
    }
    this.#lastContact = this.#peer.context.now();
    this.#peer.database.reportMessage("ZkFollowerReceived", this.#peer.id, message);
    try {
      this.#dispatch(message as LeaderMessage);
    } catch (error) {
      this.#peer.failed(error);
    }
  }

  #dispatch(message: LeaderMessage): void {
    switch (message.type) {
      case "proposal":
        this.#proposal(message.record);
        return;
      case "commit":
        if (this.#phase === "serving") this.#commit(message.zxid);
        else this.#commitEarly(message.zxid);
        return;
      case "ping":
        this.#pong();
        return;
      case "leaderInfo":
        this.#leaderInfo(message.epoch);
        return;
      case "diff":
        return;
      case "trunc":
        this.#truncateTo = message.zxid;
        return;
      case "snap":
        this.#snapshot = message.snapshot;
        return;
      case "newLeader":
        this.#newLeader(message.epoch);
        return;
      case "upToDate":
        this.#upToDate();
        return;
      case "syncReply":
        this.#peer.clients.synced(message.session, message.cxid);
        return;
      case "revalidated":
        this.#peer.clients.revalidated(message.session, message.valid);
        return;
    }
  }

  #send(message: QuorumMessage): void {
    const { database, id } = this.#peer;
    database.reportMessage("ZkFollowerSent", id, message);
    database.thread.run(() => this.#connection?.send(message));
  }

  // --- discovery and synchronization -------------------------------------------------------------

  #leaderInfo(epoch: number): void {
    const { database, decisions } = this.#peer;
    const accepted = database.acceptedEpoch;
    if (epoch < accepted) {
      this.#giveUp();
      return;
    }
    this.#phase = "syncing";
    this.#epoch = epoch;
    if (epoch > accepted && decisions.storesAcceptedEpoch()) database.acceptedEpoch = epoch;
    this.#send({
      type: "ackEpoch",
      currentEpoch: decisions.acknowledgesEpoch(epoch, accepted) ? database.currentEpoch : -1,
      lastZxid: database.lastProcessedZxid,
      snapshotNeeded: this.#snapshotNeeded,
    });
  }

  #proposal(record: TxnRecord): void {
    if (this.#phase !== "syncing") this.#proposedSince = true;
    const { decisions } = this.#peer;
    const isLate = this.#phase === "synced" && !decisions.logsHistoryFirst();
    if (this.#phase === "syncing" || isLate) {
      this.#proposals.push(record);
      return;
    }
    this.#log(record);
    this.#peer.database.log.sync();
    if (this.isServing && decisions.appliesProposals()) this.#commit(record.zxid);
    if (decisions.acknowledgesUnsynced()) this.#send({ type: "ack", zxid: record.zxid });
  }

  #log(record: TxnRecord): void {
    const { database, decisions } = this.#peer;
    // Only a message fault can duplicate a proposal. The log already has it.
    const known = record.zxid <= database.lastLoggedZxid;
    if (!known || !decisions.truncates()) database.append(record);
  }

  /**
   * NEWLEADER logs all earlier proposals. A commit for one of them, with no later proposal pending,
   * aborts the synchronization (known weakness, ZOOKEEPER-4394) [ZAB-22].
   */
  #commitEarly(zxid: Zxid): void {
    if (this.#phase === "syncing" || this.#proposedSince) this.#earlyCommits.push(zxid);
    else this.#giveUp();
  }

  /** The leader's whole history has arrived, so the follower adopts it. */
  #newLeader(epoch: number): void {
    const { database, decisions } = this.#peer;
    if (decisions.adoptsEpochFirst()) database.currentEpoch = epoch;
    if (this.#snapshot !== null) {
      database.install(this.#snapshot, decisions.snapshotReplacesLog());
      database.thread.sync(1);
      this.#snapshotNeeded = false;
    } else if (this.#truncateTo !== null && decisions.truncates()) {
      if (!database.truncate(this.#truncateTo, decisions.truncationRebuildsTree())) {
        this.#onUnableToTruncate();
        this.#giveUp();
        return;
      }
    }
    this.#snapshot = null;
    this.#phase = "logging";
    if (!decisions.logsHistoryFirst()) {
      this.#synced(epoch);
      return;
    }
    const committed = this.#earlyCommits.at(-1) ?? 0;
    for (const record of this.#proposals) {
      if (decisions.isOfHistory(record.zxid, committed)) this.#log(record);
    }
    this.#proposals.length = 0;
    if (decisions.acknowledgesUnsynced()) {
      database.log.sync();
      this.#synced(epoch);
    } else database.log.whenDurable(() => this.#synced(epoch));
  }

  #synced(epoch: number): void {
    if (this.#phase !== "logging") return;
    try {
      this.#peer.database.currentEpoch = epoch;
    } catch (error) {
      this.#peer.failed(error);
      return;
    }
    this.#phase = "synced";
    this.#send({ type: "ackNewLeader", epoch });
    this.#silenceTimer.set(this.#silenceLimit());
    this.#acknowledge();
  }

  /** Sends one cumulative acknowledgment for everything that is durable [ZAB-31]. */
  #acknowledge(): void {
    if (this.#phase !== "synced" && this.#phase !== "serving") return;
    if (this.#peer.decisions.acknowledgesUnsynced()) return;
    const zxid = this.#peer.database.log.syncedZxid;
    if (zxid > 0) this.#send({ type: "ack", zxid });
  }

  #upToDate(): void {
    this.#phase = "serving";
    this.#peer.context.observeStep<ZkFollowerServing>({ kind: "ZkFollowerServing" });
    const { database, decisions } = this.#peer;
    for (const record of this.#proposals) this.#log(record);
    this.#proposals.length = 0;
    database.reportAdopted();
    if (decisions.appliesEarlyCommits()) for (const zxid of this.#earlyCommits) this.#commit(zxid);
    this.#earlyCommits.length = 0;
    if (this.#phase === "serving") this.#peer.serving(this.#epoch);
  }

  // --- broadcast --------------------------------------------------------------------------------

  #pong(): void {
    const sessions = this.#touched.size === 0 ? [] : [...this.#touched];
    if (sessions.length > 0) this.#touched.clear();
    this.#send({ type: "pong", sessions });
  }

  // --- local clients -----------------------------------------------------------------------------

  submit(request: WriteRequest): void {
    this.#send({ type: "request", request });
  }

  submitSync(session: number, cxid: number): void {
    this.#send({ type: "syncRequest", session, cxid });
  }

  revalidate(session: number): void {
    this.#send({ type: "revalidate", session });
  }

  touch(session: number): void {
    this.#touched.add(session);
  }
}
