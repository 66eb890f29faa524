/**
 * A global view of ZooKeeper: the sequence of committed transactions, and each server's log.
 *
 * A transaction counts as committed when the first server applies it, or when a leader starts to serve
 * with it in a snapshot. Listeners receive each one once, in that order.
 *
 * If a quorum's disks were wiped or ignored fsync, a leader may serve without
 * the tail of the sequence [C-1g]. The tail is then dropped, and the sequence continues from that
 * leader's log. The same holds if a variant lets a minority commit: the sequence follows the servers that
 * serve, and leaves out what a deposed leader applies on its own.
 */
import type { HistoryPoint, ZkTxnAppended } from "../../model/zookeeper/steps.ts";
import { epochOf, type Txn } from "../../model/zookeeper/txn.ts";
import type { Micros, ObservationOf, Observers } from "../../sim/index.ts";
import { getOrCreate, listOf } from "../../util/maps.ts";
import { type RestoredZnode, restoredZnodes } from "./restored-znodes.ts";

export type CommittedTxnListener = (txn: Txn, zxid: number, at: Micros) => void;
export type MissingTxns = ObservationOf<"ZkTransactionsMissing">;

/**
 * The observed state of one server and its log. After a snapshot is installed, the log starts at
 * `base`.
 */
export class ServerView {
  readonly id: number;
  /** ID of the server's node, or -1 until its first observation. */
  node = -1;
  state: "LOOKING" | "FOLLOWING" | "LEADING" = "LOOKING";
  /** The epoch in which it leads, or 0. */
  epoch = 0;
  /** The last zxid applied since the server started. */
  applied = 0;
  readonly zxids: number[] = [];
  readonly hashes: number[] = [];
  base = 0;
  baseHash = 0;
  /** The committed zxid that the last truncation or load dropped, or 0 if none. */
  droppedCommitted = 0;
  /** When the log was last loaded from disk, or -1 if never. */
  loadedAt = -1;
  /**
   * What it still lacks. A leader sends a missing tail, but only a snapshot or a truncation repairs a gap.
   */
  readonly missing = new Set<MissingTxns>();

  constructor(id: number) {
    this.id = id;
  }

  get lastZxid(): number {
    return this.zxids[this.zxids.length - 1] ?? this.base;
  }

  /** Returns the running hash up to `zxid`, or null if that is outside the known part of the log. */
  hashAt(zxid: number): number | null {
    if (zxid === this.base) return this.baseHash;
    const { zxids } = this;
    let low = 0;
    let high = zxids.length;
    if (high > 4 && (zxids[high - 4] as number) <= zxid) low = high - 4;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((zxids[middle] as number) < zxid) low = middle + 1;
      else high = middle;
    }
    return zxids[low] === zxid ? (this.hashes[low] as number) : null;
  }

  /** True if the server has the transaction. Transactions covered by a snapshot are assumed present. */
  holds(zxid: number, hash: number): boolean {
    if (zxid < this.base) return true;
    const own = this.hashAt(zxid);
    return own === hash;
  }

  repair(isRepaired: (missing: MissingTxns) => boolean): void {
    for (const missing of this.missing) if (isRepaired(missing)) this.missing.delete(missing);
  }

  logged(zxid: number, hash: number): void {
    this.cut(zxid - 1);
    this.zxids.push(zxid);
    this.hashes.push(hash);
  }

  cut(to: number): void {
    const { zxids } = this;
    let { length } = zxids;
    while (length > 0 && (zxids[length - 1] as number) > to) length--;
    zxids.length = length;
    this.hashes.length = length;
  }

  reset(zxid: number, hash: number): void {
    this.zxids.length = 0;
    this.hashes.length = 0;
    this.base = zxid;
    this.baseHash = hash;
  }
}

/** A server's loss of committed data. The cause lies between its previous load (`since`) and `at`. */
export interface Drop {
  readonly server: number;
  readonly node: number;
  readonly since: Micros;
  readonly at: Micros;
}

/** Committed transactions that the ensemble has lost, because a leader is serving without them. */
export interface ForgottenTxns {
  readonly server: number;
  readonly epoch: number;
  readonly at: Micros;
  /** That leader's last zxid. */
  readonly lastZxid: number;
  /** Zero-based index of the first lost transaction. */
  readonly from: number;
  readonly zxids: readonly number[];
  readonly txns: readonly Txn[];
  /** The contents that the affected znodes revert to. */
  readonly restored: readonly RestoredZnode[];
}

export type ForgottenListener = (forgotten: ForgottenTxns) => void;
export type GapListener = (gap: MissingTxns, at: Micros) => void;

type Entry = Omit<ZkTxnAppended, "kind" | "previous">;

export class Ensemble {
  /** The zxid and log hash of committed transaction i + 1. */
  readonly zxids: number[] = [];
  readonly hashes: number[] = [];
  /** The committed transactions. */
  readonly txns: Txn[] = [];
  readonly servers = new Map<number, ServerView>();
  /** The serving leader, or null if there is none. */
  leader: ServerView | null = null;
  /** Servers that restarted without a committed transaction that they previously had. */
  readonly drops: Drop[] = [];
  /** The ensemble's losses in time order. Each is added before the listeners are called. */
  readonly forgotten: ForgottenTxns[] = [];
  /** When a deposed leader first committed something that the serving leader lacks. */
  bypassedAt: Micros | null = null;
  /** Every transaction that a server has logged, by zxid. An ensemble that lost state can reuse a zxid. */
  readonly #logged = new Map<number, ZkTxnAppended[]>();
  /** The latest leader, if it began to serve without transactions that a majority still had. */
  #doubted: ObservationOf<"ZkLeaderServing"> | null = null;
  readonly #listeners: CommittedTxnListener[] = [];
  readonly #forgottenListeners: ForgottenListener[] = [];
  readonly #gapListeners: GapListener[] = [];

  constructor(observers: Observers) {
    observers.on("ZkStateChanged", (o, node) => {
      const server = this.server(o.server);
      server.node = node;
      server.state = o.state;
      server.epoch = 0;
      if (o.state !== "LEADING" && this.leader === server) this.leader = null;
    });
    for (const kind of ["NodeKilled", "NodeExited", "NodePoweredOff"] as const) {
      observers.on(kind, (_, node) => this.#down(node));
    }
    observers.on("ZkTransactionsMissing", (o) => void this.server(o.server).missing.add(o));
    observers.on("ZkEpochEstablished", (o, _node, at) => {
      const server = this.server(o.server);
      server.epoch = o.epoch;
      this.#reportGaps(server, at);
    });
    this.#followLogs(observers);
    observers.on("ZkLeaderServing", (o, node, at) => {
      const server = this.server(o.server);
      server.node = node;
      server.epoch = o.epoch;
      if (this.leader === null || o.epoch >= this.leader.epoch) this.leader = server;
      this.#serving(o, at);
    });
    observers.on("ZkApplied", (o, _node, at) => {
      const server = this.server(o.server);
      server.applied = o.zxid;
      if (server.missing.size > 0) {
        server.repair(({ isGap, upTo }) => !isGap && o.zxid >= upTo);
        this.#reportGaps(server, at);
      }
      // A leader that seemed to lack a quorum commits after all, so its log is the one that counts.
      if (server === this.leader && this.#doubted?.epoch === epochOf(o.zxid))
        this.#serving(this.#doubted, at, true);
      this.#commitUpTo(o, at, server);
    });
    observers.onStep("ZkTxnAppended", (step) => {
      if (this.#findLogged(step) === undefined) listOf(this.#logged, step.zxid).push(step);
    });
    observers.onStep("ZkHistoryCommitted", (step, _node, at) => {
      const last = this.#findLogged(step);
      if (last !== undefined) this.#commitUpTo(last, at);
    });
  }

  #followLogs(observers: Observers): void {
    observers.on("ZkLogged", (o) => {
      this.server(o.server).logged(o.zxid, o.prefixHash);
    });
    observers.on("ZkTruncated", (o) => {
      const server = this.server(o.server);
      this.#noteDrop(server, o.to);
      server.cut(o.to);
      server.repair(({ isGap, from }) => isGap && o.to <= from);
      if (server.lastZxid > o.to) server.reset(o.to, o.prefixHash);
    });
    observers.on("ZkLogLoaded", (o, node, at) => {
      const server = this.server(o.server);
      this.#noteDrop(server, o.lastZxid);
      server.applied = 0;
      const since = server.loadedAt;
      server.loadedAt = at;
      if (server.droppedCommitted !== 0) this.drops.push({ server: o.server, node, since, at });
      if (server.hashAt(o.lastZxid) === o.prefixHash) server.cut(o.lastZxid);
      else server.reset(o.lastZxid, o.prefixHash);
    });
    observers.on("ZkSnapshotInstalled", (o) => {
      const server = this.server(o.server);
      server.applied = o.zxid;
      // For a snapshot from disk, ZkLogLoaded has already reported the contents.
      if (o.source === "disk") return;
      this.#noteDrop(server, o.zxid);
      server.reset(o.zxid, o.prefixHash);
      server.missing.clear();
    });
  }

  onCommitted(listener: CommittedTxnListener): void {
    this.#listeners.push(listener);
  }

  /** Reports lost transactions, after they have been removed from the sequence. */
  onForgotten(listener: ForgottenListener): void {
    this.#forgottenListeners.push(listener);
  }

  /**
   * Reports each time that a server leads or applies a transaction with a gap, so that its tree is not the
   * committed one.
   */
  onGapServed(listener: GapListener): void {
    this.#gapListeners.push(listener);
  }

  server(id: number): ServerView {
    return getOrCreate(this.servers, id, () => new ServerView(id));
  }

  get lastCommitted(): number {
    return this.zxids[this.zxids.length - 1] ?? 0;
  }

  get lastCommittedHash(): number {
    return this.hashes[this.hashes.length - 1] ?? 0;
  }

  /** Servers that have the newest committed transaction in their log or snapshot. */
  holders(): number[] {
    const holders: number[] = [];
    for (const server of this.servers.values()) {
      if (server.holds(this.lastCommitted, this.lastCommittedHash)) holders.push(server.id);
    }
    return holders.sort((a, b) => a - b);
  }

  /** The logged transactions up to `end`, committed or not, oldest first. */
  historyUpTo(end: HistoryPoint): Txn[] {
    const txns: Txn[] = [];
    for (let entry = this.#findLogged(end); entry; entry = this.#findLogged(entry.previous))
      txns.push(entry.txn);
    return txns.reverse();
  }

  /** The zxid before a transaction, in the first log that had it. */
  predecessorOf(zxid: number): number {
    return this.#logged.get(zxid)?.[0]?.previous.zxid ?? 0;
  }

  #down(node: number): void {
    for (const server of this.servers.values()) if (server.node === node) server.state = "LOOKING";
    if (this.leader?.node === node) this.leader = null;
  }

  #reportGaps({ missing }: ServerView, at: Micros): void {
    for (const gap of missing)
      if (gap.isGap) for (const listener of this.#gapListeners) listener(gap, at);
  }

  #noteDrop(server: ServerView, to: number): void {
    const { lastCommitted } = this;
    const had = to < lastCommitted && server.holds(lastCommitted, this.lastCommittedHash);
    server.droppedCommitted = had ? lastCommitted : 0;
  }

  #serving(serving: ObservationOf<"ZkLeaderServing">, at: Micros, hasCommitted = false): void {
    const { server, epoch, lastZxid } = serving;
    this.#doubted = null;
    const { zxids, hashes, txns } = this;
    const { length } = zxids;
    const log = this.server(server);
    let from = length;
    while (from > 0 && !log.holds(zxids[from - 1] as number, hashes[from - 1] as number)) from--;
    if (from === length) return;
    // Nothing is lost if a majority still has everything. This leader has lost its quorum or never
    // had one.
    if (!hasCommitted && this.holders().length > this.servers.size / 2) {
      this.#doubted = serving;
      return;
    }
    hashes.length = from;
    const lost = { zxids: zxids.splice(from), txns: txns.splice(from) };
    const restored = restoredZnodes(txns, lost.txns);
    const forgotten = { server, epoch, at, lastZxid, from, ...lost, restored };
    this.forgotten.push(forgotten);
    for (const listener of this.#forgottenListeners) listener(forgotten);
  }

  /** True if the transaction belongs to the lost tail, which a stale server may still apply. */
  #isForgotten(zxid: number): boolean {
    const last = this.forgotten.at(-1);
    return last !== undefined && zxid > last.lastZxid && epochOf(zxid) < last.epoch;
  }

  /** True if the leader of a later epoch already serves without the transaction. */
  #isBypassed({ zxid, prefixHash }: Entry): boolean {
    const { leader } = this;
    return leader !== null && epochOf(zxid) < leader.epoch && !leader.holds(zxid, prefixHash);
  }

  #findLogged({ zxid, prefixHash }: HistoryPoint): ZkTxnAppended | undefined {
    return this.#logged.get(zxid)?.find((entry) => entry.prefixHash === prefixHash);
  }

  /** Commits `last`, after any predecessors that took effect inside a snapshot. */
  #commitUpTo(last: Entry, at: Micros, by = this.leader): void {
    const { zxids, hashes, txns } = this;
    if (last.index <= zxids.length) return;
    // A transaction older than the latest commit is not a commit. It means that this server has
    // diverged.
    if (last.zxid <= this.lastCommitted || this.#isForgotten(last.zxid)) return;
    if (by !== this.leader && this.#isBypassed(last)) {
      this.bypassedAt ??= at;
      return;
    }
    const entries = [last];
    for (let first = last; first.index > zxids.length + 1; ) {
      const point = this.#findLogged(first)?.previous;
      const previous = point && this.#findLogged(point);
      // ZabPrefixConsistency reports a transaction whose predecessors no server has logged.
      if (previous === undefined) return;
      entries.push(previous);
      first = previous;
    }
    for (const { zxid, prefixHash, txn } of entries.reverse()) {
      zxids.push(zxid);
      hashes.push(prefixHash);
      txns.push(txn);
      for (const listener of this.#listeners) listener(txn, zxid, at);
    }
  }
}
