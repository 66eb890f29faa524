/**
 * ZooKeeper as an all-knowing observer sees it: the one sequence of committed transactions, and what each
 * server has logged.
 *
 * The first application of a transaction by any server is its commit. Transactions are handed on in
 * that order, once each. Where the disks of a quorum lied or were wiped, a leader may serve without the
 * end of that sequence [C-1g]: from then on the ensemble never had it, and the sequence goes on from what
 * the leader has.
 */
import type { ZooKeeperObservation } from "../../model/zookeeper/observations.ts";
import { epochOf, type Txn } from "../../model/zookeeper/txn.ts";
import type { Micros, Observers } from "../../sim/index.ts";
import { type RestoredZnode, restoredZnodes } from "./restored-znodes.ts";

type Of<K extends ZooKeeperObservation["kind"]> = Extract<ZooKeeperObservation, { kind: K }>;

export type CommittedTxnListener = (txn: Txn, zxid: number, at: Micros) => void;

/** What is known of one server's log. A log that was replaced by a snapshot begins at `base`. */
export class ServerView {
  readonly id: number;
  /** The node that it runs on; -1 until it has said something. */
  node = -1;
  state: "LOOKING" | "FOLLOWING" | "LEADING" = "LOOKING";
  /** That it leads; 0 before it has one. */
  epoch = 0;
  /** zxid of what it has applied since its start. */
  applied = 0;
  readonly zxids: number[] = [];
  readonly hashes: number[] = [];
  base = 0;
  baseHash = 0;
  /** Whether the last truncation or load dropped a committed transaction: its zxid, or 0. */
  droppedCommitted = 0;
  /** Time of the last load from the disk; -1 before the first. */
  loadedAt = -1;

  constructor(id: number) {
    this.id = id;
  }

  get lastZxid(): number {
    return this.zxids[this.zxids.length - 1] ?? this.base;
  }

  /** Running hash up to `zxid`; null when that point is not in the known part of the log. */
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

  /** Whether the server has the transaction, as far as that can be known. */
  holds(zxid: number, hash: number): boolean {
    if (zxid < this.base) return true;
    const own = this.hashAt(zxid);
    return own === hash;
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

/** A server's loss; what caused it came after `since`, when it was loaded before. */
export interface Drop {
  readonly server: number;
  readonly node: number;
  readonly since: Micros;
  readonly at: Micros;
}

/** Committed transactions that the ensemble has no more: a leader serves without them. */
export interface ForgottenTxns {
  readonly server: number;
  readonly epoch: number;
  readonly at: Micros;
  /** Last zxid of that leader. */
  readonly lastZxid: number;
  /** Index of the first one, from 0. */
  readonly from: number;
  readonly zxids: readonly number[];
  readonly txns: readonly (Txn | null)[];
  /** What the znodes that these had written hold again. */
  readonly restored: readonly RestoredZnode[];
}

export type ForgottenListener = (forgotten: ForgottenTxns) => void;

export class Ensemble {
  /** zxid and log hash of the committed transaction with index i + 1; NaN where none was seen. */
  readonly zxids: number[] = [];
  readonly hashes: number[] = [];
  /** The transactions themselves; null where none was seen. */
  readonly txns: (Txn | null)[] = [];
  readonly servers = new Map<number, ServerView>();
  /** Who serves as leader; null while none does. */
  leader: ServerView | null = null;
  /** True once a commit was missed: znode contents may then be older than the truth. */
  gaps = 0;
  /** Servers that came back from their disk without a committed transaction that they had. */
  readonly drops: Drop[] = [];
  /** What the ensemble forgot, in order of time; listeners are called when it is in this list. */
  readonly forgotten: ForgottenTxns[] = [];
  readonly #listeners: CommittedTxnListener[] = [];
  readonly #forgottenListeners: ForgottenListener[] = [];

  constructor(observers: Observers) {
    observers.on<Of<"ZkStateChanged">>("ZkStateChanged", (o, node) => {
      const server = this.server(o.server);
      server.node = node;
      server.state = o.state;
      server.epoch = 0;
      if (o.state !== "LEADING" && this.leader === server) this.leader = null;
    });
    for (const kind of ["NodeKilled", "NodeExited", "NodePoweredOff"]) {
      observers.on(kind, (_, node) => this.#down(node));
    }
    observers.on<Of<"ZkEpochEstablished">>("ZkEpochEstablished", (o) => {
      this.server(o.server).epoch = o.epoch;
    });
    observers.on<Of<"ZkLogged">>("ZkLogged", (o) => {
      this.server(o.server).logged(o.zxid, o.prefixHash);
    });
    observers.on<Of<"ZkTruncated">>("ZkTruncated", (o) => {
      const server = this.server(o.server);
      this.#noteDrop(server, o.to);
      server.cut(o.to);
      if (server.lastZxid > o.to) server.reset(o.to, o.prefixHash);
    });
    observers.on<Of<"ZkLogLoaded">>("ZkLogLoaded", (o, node, at) => {
      const server = this.server(o.server);
      this.#noteDrop(server, o.lastZxid);
      server.applied = 0;
      const since = server.loadedAt;
      server.loadedAt = at;
      if (server.droppedCommitted !== 0) this.drops.push({ server: o.server, node, since, at });
      if (server.hashAt(o.lastZxid) === o.prefixHash) server.cut(o.lastZxid);
      else server.reset(o.lastZxid, o.prefixHash);
    });
    observers.on<Of<"ZkSnapshotInstalled">>("ZkSnapshotInstalled", (o) => {
      const server = this.server(o.server);
      server.applied = o.zxid;
      // From the disk: ZkLogLoaded has told what is there.
      if (o.source === "disk") return;
      this.#noteDrop(server, o.zxid);
      server.reset(o.zxid, o.prefixHash);
    });
    observers.on<Of<"ZkLeaderServing">>("ZkLeaderServing", (o, node, at) => {
      const server = this.server(o.server);
      server.node = node;
      server.epoch = o.epoch;
      if (this.leader === null || o.epoch >= this.leader.epoch) this.leader = server;
      this.#serving(o, at);
    });
    observers.on<Of<"ZkApplied">>("ZkApplied", (o, _node, at) => {
      this.server(o.server).applied = o.zxid;
      this.#applied(o, at);
    });
  }

  onCommitted(listener: CommittedTxnListener): void {
    this.#listeners.push(listener);
  }

  /** The ensemble lost committed transactions; the sequence is already without them. */
  onForgotten(listener: ForgottenListener): void {
    this.#forgottenListeners.push(listener);
  }

  server(id: number): ServerView {
    let server = this.servers.get(id);
    if (server === undefined) {
      server = new ServerView(id);
      this.servers.set(id, server);
    }
    return server;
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

  #down(node: number): void {
    for (const server of this.servers.values()) if (server.node === node) server.state = "LOOKING";
    if (this.leader?.node === node) this.leader = null;
  }

  #noteDrop(server: ServerView, to: number): void {
    const { lastCommitted } = this;
    const had = to < lastCommitted && server.holds(lastCommitted, this.lastCommittedHash);
    server.droppedCommitted = had ? lastCommitted : 0;
  }

  #serving({ server, epoch, lastZxid }: Of<"ZkLeaderServing">, at: Micros): void {
    const { zxids, hashes, txns } = this;
    const { length } = zxids;
    const log = this.server(server);
    let from = length;
    while (from > 0 && !log.holds(zxids[from - 1] as number, hashes[from - 1] as number)) from--;
    if (from === length) return;
    // A leader whom nobody follows any more, or that never had its quorum: the others have it all.
    if (this.holders().length > this.servers.size / 2) return;
    hashes.length = from;
    const lost = { zxids: zxids.splice(from), txns: txns.splice(from) };
    const restored = restoredZnodes(txns, lost.txns);
    const forgotten = { server, epoch, at, lastZxid, from, ...lost, restored };
    this.forgotten.push(forgotten);
    for (const listener of this.#forgottenListeners) listener(forgotten);
  }

  /** Whether a transaction is of what was forgotten: a server that has not heard of it goes on with that. */
  #isForgotten(zxid: number): boolean {
    const last = this.forgotten.at(-1);
    return last !== undefined && zxid > last.lastZxid && epochOf(zxid) < last.epoch;
  }

  #applied(o: Of<"ZkApplied">, at: Micros): void {
    const { zxids, hashes, txns } = this;
    if (o.index <= zxids.length) {
      if (!Number.isNaN(zxids[o.index - 1])) return;
      // A commit that everybody had missed so far: too late for the order of the listeners.
      zxids[o.index - 1] = o.zxid;
      hashes[o.index - 1] = o.prefixHash;
      txns[o.index - 1] = o.txn;
      return;
    }
    // A transaction that is older than the newest commit is no commit: the server has gone astray.
    if (o.zxid <= this.lastCommitted || this.#isForgotten(o.zxid)) return;
    while (zxids.length < o.index - 1) {
      zxids.push(Number.NaN);
      hashes.push(0);
      txns.push(null);
      this.gaps++;
    }
    zxids.push(o.zxid);
    hashes.push(o.prefixHash);
    txns.push(o.txn);
    for (const listener of this.#listeners) listener(o.txn, o.zxid, at);
  }
}
