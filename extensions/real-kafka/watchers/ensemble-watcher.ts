/**
 * Emits the model's observations for real ZooKeeper servers, whether or not they agree. What a server has
 * logged comes from its files, and its role and tree from the probe. A transaction is committed once a
 * serving server has applied it.
 *
 * A snapshot is not decoded. It claims the history up to the zxid in its name, and the digest of the tree
 * shows whether that is true.
 */

import type { ServerTree } from "../../../src/cluster/backend.ts";
import { TrialInconclusive } from "../../../src/cluster/errors.ts";
import type { ZooKeeperObservation } from "../../../src/model/zookeeper/observations.ts";
import type { HistoryPoint, ZooKeeperStep } from "../../../src/model/zookeeper/steps.ts";
import { counterOf, formatZxid, makeZxid, type Txn } from "../../../src/model/zookeeper/txn.ts";
import type { Ensemble } from "../../../src/observe/state/ensemble.ts";
import type { World } from "../../../src/sim/index.ts";
import type { Report } from "../decode/probe-reports.ts";
import type { LoggedTxn } from "../decode/zookeeper-log.ts";
import type { Watcher } from "../nodes/real-machine.ts";
import { DataFolder } from "../zookeeper/data-folder.ts";
import {
  commonPrefix,
  type Entry,
  entriesAfter,
  Histories,
  isCopyOf,
  prefixUpTo,
} from "../zookeeper/histories.ts";
import { gapAfterTruncation, type Loss, Losses } from "../zookeeper/losses.ts";

type Peer = Extract<Report, { kind: "peer" }>;

interface Server {
  readonly id: number;
  readonly folder: DataFolder;
  readonly losses: Losses;
  /** The last snapshot after which the replay was reported to skip transactions. */
  skippingSnapshot: number;
  node: number;
  /** Its newest snapshot and the logs after it. */
  stored: Entry | null;
  snapshot: { readonly zxid: number; readonly last: Entry | null };
  /** What has been reported as applied in this incarnation. */
  applied: Entry | null;
  /** The last report of this incarnation. */
  peer: Peer | null;
  hasChangedFiles: boolean;
  loadFailure: "announced" | "reported" | null;
  /** If true, its tree and thus its snapshots may have more than its log. */
  hasLeftUnlogged: boolean;
}

/** The exception is on the next line. */
const LOAD_FAILED = /Unable to load database on disk|Unexpected exception, exiting abnormally/;
const LOG_DELETED = /Delete empty tail log file .*log\.([0-9a-f]+)/;

export interface Hooks {
  /** These two are called for each commit, before and after the observers see it. */
  before(): void;
  after(txn: Txn, zxid: number): void;
  loggedTwice(server: number): void;
}

export class EnsembleWatcher {
  readonly #world: World;
  readonly #ensemble: Ensemble;
  readonly #hooks: Hooks;
  readonly #servers = new Map<number, Server>();
  readonly #histories = new Histories();
  /** The zxid that starts an epoch belongs to no transaction. It stands for the history of its leader. */
  readonly #epochStarts = new Map<number, Entry | null>([[0, null]]);

  constructor(world: World, ensemble: Ensemble, hooks: Hooks) {
    this.#world = world;
    this.#ensemble = ensemble;
    this.#hooks = hooks;
  }

  watcher(id: number, dataDir: string): Watcher {
    const ofProcess = {
      applied: null,
      peer: null,
      hasChangedFiles: false,
      loadFailure: null,
      hasLeftUnlogged: false,
    };
    const folder = new DataFolder(dataDir);
    const server: Server = {
      id,
      folder,
      losses: new Losses(folder, this.#histories),
      skippingSnapshot: -1,
      node: -1,
      stored: null,
      snapshot: { zxid: 0, last: null },
      ...ofProcess,
    };
    this.#servers.set(id, server);
    return {
      started: ({ node }) => {
        Object.assign(server, ofProcess, { node });
        this.#read(server, true);
      },
      filesChanged: () => {
        server.hasChangedFiles = true;
      },
      synced: (inode, length) => server.folder.synced(inode, length),
      logged: (line) => this.#logged(server, line),
      reported: (report) => {
        if (report.kind === "peer") this.#changed(server, report);
      },
      turnEnded: () => {
        if (!server.hasChangedFiles) return;
        this.#read(server);
        this.#apply(server);
      },
    };
  }

  treeOf(id: number): ServerTree | null {
    const { node, peer } = this.#servers.get(id) as Server;
    if (peer === null || peer.zxid < 0 || !this.#world.node(node).running) return null;
    const start = this.#epochStarts.get(peer.zxid);
    return {
      zxid: start === undefined ? peer.zxid : pointOf(start).zxid,
      digest: peer.digest,
      isServing: isServing(peer),
    };
  }

  #observe({ node }: Server, observation: ZooKeeperObservation): void {
    this.#world.observe(observation, node);
  }

  #step({ node }: Server, step: ZooKeeperStep): void {
    this.#world.observeStep(step, node);
  }

  #logged(server: Server, line: string): void {
    const { id, folder } = server;
    if (server.loadFailure === "announced") {
      server.loadFailure = "reported";
      const isAtEnd = line.includes("EOFException");
      this.#observe(server, {
        kind: "ZkLoadFailed",
        server: id,
        reason: line,
        ...(isAtEnd && folder.hasEmptyLog && { emptyLog: true }),
        ...(isAtEnd && folder.hasLostHeader && { lostHeader: true }),
      });
    }
    if (LOAD_FAILED.test(line)) server.loadFailure ??= "announced";
    const deleted = LOG_DELETED.exec(line)?.[1];
    // At startup, no log is open.
    if (deleted === undefined || server.peer === null) return;
    const from = pointOf(server.stored).zxid;
    const upTo = Number.parseInt(deleted, 16);
    this.#missing(server, { interrupted: "creation", from, upTo, isGap: false });
  }

  #changed(server: Server, peer: Peer): void {
    const { id, peer: before } = server;
    const { state } = peer;
    server.peer = peer;
    if (server.hasChangedFiles) this.#read(server);
    if (state !== before?.state)
      this.#observe(server, { kind: "ZkStateChanged", server: id, state });
    const upTo = pointOf(server.snapshot.last).zxid;
    if (peer.zxid > 0 && peer.zxid < upTo && peer.zxid < (before?.zxid ?? 0))
      this.#observe(server, { kind: "ZkUncommittedKept", server: id, from: peer.zxid, upTo });
    const zxid = this.treeOf(id)?.zxid ?? 0;
    if (
      before !== null &&
      isServing(before) &&
      !isServing(peer) &&
      zxid > pointOf(server.stored).zxid
    ) {
      server.hasLeftUnlogged = true;
      this.#step(server, { kind: "ZkLeftUnlogged", server: id, zxid });
    }
    if (!isServing(peer)) return;
    if (state === "LEADING" && !(before?.state === state && isServing(before))) {
      const epoch = server.folder.currentEpoch;
      const last = prefixUpTo(makeZxid(epoch, 0), server.stored);
      this.#epochStarts.set(makeZxid(epoch, 0), last);
      const { zxid: lastZxid, prefixHash } = pointOf(last);
      this.#observe(server, {
        kind: "ZkEpochEstablished",
        server: id,
        epoch,
        lastZxid,
        prefixHash,
      });
      this.#observe(server, { kind: "ZkLeaderServing", server: id, epoch, lastZxid, prefixHash });
    }
    this.#apply(server);
    this.#step(server, { kind: "ZkTreeServed", server: id, zxid, digest: peer.digest });
  }

  #read(server: Server, isStart = false): void {
    const { id, stored: before } = server;
    server.hasChangedFiles = false;
    const { snapshot, txns, skipped } = server.folder.read();
    if (snapshot !== server.snapshot.zxid)
      server.snapshot = { zxid: snapshot, last: this.#historyOfSnapshot(snapshot, server) };
    server.stored = txns.reduce(
      (last, txn) => this.#replay(server, last, txn),
      server.snapshot.last,
    );
    const same = commonPrefix(before, server.stored);
    const { zxid: lastZxid, prefixHash } = pointOf(same);
    if (isStart) {
      this.#missing(server, server.losses.atStart(before, server.stored));
      this.#observe(server, { kind: "ZkLogLoaded", server: id, lastZxid, prefixHash });
    } else if (same !== before) {
      server.applied = commonPrefix(server.applied, same);
      this.#observe(server, { kind: "ZkTruncated", server: id, to: lastZxid, prefixHash });
    }
    // A server has no tree while it truncates its log.
    if (server.peer !== null && server.peer.zxid < 0)
      this.#missing(server, gapAfterTruncation(before, server.stored));
    if (skipped.length > 0 && server.skippingSnapshot !== snapshot) {
      server.skippingSnapshot = snapshot;
      server.hasLeftUnlogged ||= !isStart;
      const upTo = Math.max(...skipped);
      this.#missing(server, { interrupted: "roll", from: snapshot, upTo, isGap: true });
    }
    const added = entriesAfter(same?.index ?? 0, server.stored);
    const leaders = [...this.#servers.values()].flatMap((other) =>
      other !== server && other.peer?.state === "LEADING" ? other.folder : [],
    );
    if (!isStart) this.#missing(server, server.losses.gapFromLeader(added, leaders));
    for (const entry of added) {
      const { index, txn, previous } = entry;
      this.#step(server, {
        kind: "ZkTxnAppended",
        ...pointOf(entry),
        index,
        txn,
        previous: pointOf(previous),
      });
      this.#observe(server, { kind: "ZkLogged", server: id, ...pointOf(entry) });
    }
  }

  #missing(server: Server, loss: Loss | null): void {
    if (loss === null) return;
    this.#observe(server, { kind: "ZkTransactionsMissing", server: server.id, ...loss });
  }

  /** Replaying a transaction twice is meant to be harmless. The tree after a restart shows whether it was. */
  #replay({ id }: Server, last: Entry | null, txn: LoggedTxn): Entry | null {
    const earlier = prefixUpTo(txn.zxid, last);
    if (earlier === null || !isCopyOf(earlier, txn)) return this.#histories.extend(last, txn);
    this.#hooks.loggedTwice(id);
    return last;
  }

  /** Throws TrialInconclusive if no server has logged the snapshot's last transaction. */
  #historyOfSnapshot(zxid: number, server: Server): Entry | null {
    const last =
      (server.hasLeftUnlogged && this.#histories.original(zxid)) || this.#historyAt(zxid, server);
    if (last !== undefined) return last;
    throw new TrialInconclusive(
      `zk${server.id} has a snapshot at ${formatZxid(zxid)}, which no server has logged`,
    );
  }

  /** Returns the history that a zxid names, or undefined if no server has logged it. */
  #historyAt(zxid: number, { stored }: Server): Entry | null | undefined {
    const own = prefixUpTo(zxid, stored);
    if (counterOf(zxid) === 0)
      return this.#epochStarts.has(zxid) ? this.#epochStarts.get(zxid) : own;
    if (own?.zxid === zxid) return own;
    const ofLeader = prefixUpTo(
      zxid,
      this.#servers.get(this.#ensemble.leader?.id ?? -1)?.stored ?? null,
    );
    return ofLeader?.zxid === zxid ? ofLeader : (this.#histories.original(zxid) ?? undefined);
  }

  #apply(server: Server): void {
    const { id, peer } = server;
    if (peer === null || !isServing(peer)) return;
    const own = this.#historyAt(peer.zxid, server) ?? null;
    const { lastCommitted, lastCommittedHash } = this.#ensemble;
    if (
      peer.zxid > lastCommitted &&
      prefixUpTo(lastCommitted, own)?.prefixHash !== lastCommittedHash
    ) {
      // A diverged leader still commits what its followers have logged. Its own history is reported below.
      const committed = { zxid: lastCommitted, prefixHash: lastCommittedHash };
      this.#commitUpTo(server, this.#histories.continuing(committed, peer.zxid));
    }
    for (const entry of entriesAfter(
      server.applied?.index ?? 0,
      prefixUpTo(peer.zxid, server.stored),
    )) {
      const { index, txn } = entry;
      server.applied = entry;
      this.#committing(entry, () =>
        this.#observe(server, { kind: "ZkApplied", server: id, ...pointOf(entry), txn, index }),
      );
    }
    // A server applies what the others have acknowledged, even if its own log lags behind.
    this.#commitUpTo(server, own);
  }

  #commitUpTo(server: Server, last: Entry | null): void {
    for (const entry of entriesAfter(this.#ensemble.zxids.length, last))
      this.#committing(entry, () =>
        this.#step(server, { kind: "ZkHistoryCommitted", ...pointOf(entry) }),
      );
  }

  #committing({ index, txn, zxid }: Entry, report: () => void): void {
    const { zxids } = this.#ensemble;
    const isNew = index > zxids.length;
    if (isNew) this.#hooks.before();
    report();
    if (isNew && index === zxids.length) this.#hooks.after(txn, zxid);
  }
}

/** The phase is reset only after the state has changed. */
function isServing({ state, isBroadcasting, zxid }: Peer): boolean {
  return isBroadcasting && zxid >= 0 && state !== "LOOKING";
}

function pointOf(entry: Entry | null): HistoryPoint {
  return { zxid: entry?.zxid ?? 0, prefixHash: entry?.prefixHash ?? 0 };
}
