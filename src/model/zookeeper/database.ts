/**
 * A server's persistent state: the transaction log, snapshots and epochs on disk, and the data tree
 * built from them.
 *
 * The tree may contain log entries that were never committed, because a restart replays the whole
 * log [ZAB-2] and so does a server that drops out of a quorum. The next synchronization commits or
 * truncates them. `ZkApplied` is emitted only for transactions known to be committed, in order and
 * once per incarnation. Not modeled: purging old logs.
 */

import type { Cell, ProcessContext } from "../../sim/index.ts";
import { reportBacklog, SyncingThread } from "../../sim/index.ts";
import type { ZooKeeperConfig } from "./config.ts";
import { type ChangeListener, DataTree, type TxnResult } from "./data-tree.ts";
import { emitObservation } from "./emit-observation.ts";
import { FuzzySnapshot } from "./fuzzy-snapshot.ts";
import type { ZooKeeperObservation } from "./observations.ts";
import type { QuorumMessage } from "./quorum-messages.ts";
import type { Snapshot } from "./snapshot.ts";
import { SnapshotFiles } from "./snapshot-files.ts";
import type {
  ServerState,
  ZkEpochStored,
  ZkMessageStep,
  ZkStateLoaded,
  ZkTxnAppended,
} from "./steps.ts";
import type { CommittedHistory } from "./synchronization.ts";
import type { Zxid } from "./txn.ts";
import { type LogEntry, TxnLog } from "./txn-log.ts";
import { extendPrefixHash, type TxnRecord } from "./txn-record.ts";

/** What a power loss leaves of an epoch file if the disk ignored its sync. */
const EMPTY_FILE = -1;

export interface DatabaseOptions {
  readonly id: number;
  readonly config: ZooKeeperConfig;
  /**
   * Makes snapshots instant, and snapshots, epochs and the headers of logs durable at once. Failure files
   * of releases up to 8caa64f1 need this.
   */
  readonly hasAtomicFiles?: boolean | undefined;
}

/** The part of a server's decisions that concerns its files. */
interface StorageDecisions {
  snapshotAtStart(newest: Snapshot): Snapshot;
  replaysFromSnapshotStart(): boolean;
  syncsLeaderSnapshot(): boolean;
}

interface Position {
  readonly zxid: Zxid;
  readonly index: number;
  readonly prefixHash: number;
}

const ORIGIN: Position = { zxid: 0, index: 0, prefixHash: 0 };

export class Database {
  readonly log: TxnLog;
  tree = new DataTree(null);
  readonly #context: ProcessContext;
  readonly #server: number;
  readonly #config: ZooKeeperConfig;
  readonly #decisions: StorageDecisions;
  readonly #hasAtomicFiles: boolean;
  readonly #snapshots: SnapshotFiles;
  #snapshotInProgress: FuzzySnapshot | null = null;
  /** The server relies on a snapshot, and not on its log, for the transactions up to this one. */
  #snapshotZxid: Zxid = 0;
  /** The QuorumPeer thread, which waits for the epoch files and for a leader's snapshot. */
  readonly thread: SyncingThread;
  readonly #acceptedEpoch: Cell<number>;
  readonly #currentEpoch: Cell<number>;
  /** The end of the log, or the last snapshot if the log is empty. */
  #logged: Position = ORIGIN;
  /** Last transaction in the tree. */
  #applied: Position = ORIGIN;
  /** Can be ahead of the last transaction; see `Snapshot.processedZxid`. */
  #begun: Zxid = 0;
  /** Number of log entries in the tree. Invariant: <= log.length. */
  #appliedPosition = 0;
  /** First log entry that this incarnation has in memory [ZAB-20]. */
  #loadedFrom = 0;
  /** The last index for which this incarnation has emitted `ZkApplied`. */
  #reportedIndex = 0;
  #transactionsToSnapshot: number;

  constructor(context: ProcessContext, options: DatabaseOptions, decisions: StorageDecisions) {
    this.#context = context;
    this.#server = options.id;
    this.#config = options.config;
    this.#decisions = decisions;
    this.#hasAtomicFiles = options.hasAtomicFiles ?? false;
    this.log = new TxnLog(context);
    this.thread = new SyncingThread(context);
    this.#snapshots = new SnapshotFiles(context.disk, this.#hasAtomicFiles);
    this.#acceptedEpoch = context.disk.cell("zookeeper/acceptedEpoch");
    this.#currentEpoch = context.disk.cell("zookeeper/currentEpoch");
    this.#transactionsToSnapshot = this.#drawSnapshotDistance();
  }

  #drawSnapshotDistance(): number {
    const half = Math.max(1, Math.floor(this.#config.snapCount / 2));
    return half + this.#context.random.below(half);
  }

  get acceptedEpoch(): number {
    return this.#acceptedEpoch.read() ?? 0;
  }

  /** Throws DiskError. */
  set acceptedEpoch(epoch: number) {
    this.#reportEpoch("acceptedEpoch", epoch);
    this.#writeEpoch(this.#acceptedEpoch, epoch);
  }

  get currentEpoch(): number {
    return this.#currentEpoch.read() ?? 0;
  }

  /** Throws DiskError. */
  set currentEpoch(epoch: number) {
    this.#reportEpoch("currentEpoch", epoch);
    this.#writeEpoch(this.#currentEpoch, epoch);
  }

  /** `AtomicFileOutputStream` syncs a temporary file and renames it. */
  #writeEpoch(file: Cell<number>, epoch: number): void {
    file.writeOrLeave(epoch, 8, this.#hasAtomicFiles ? epoch : EMPTY_FILE);
    this.thread.sync(1);
    reportBacklog(this.#context, this.thread, "election");
  }

  get lastLoggedZxid(): Zxid {
    return this.#logged.zxid;
  }

  get lastLoggedHash(): number {
    return this.#logged.prefixHash;
  }

  get lastAppliedZxid(): Zxid {
    return this.#applied.zxid;
  }

  /** The zxid reported to clients and other servers. */
  get lastProcessedZxid(): Zxid {
    return Math.max(this.#applied.zxid, this.#begun);
  }

  /**
   * Called when this server starts serving as leader. Followers keep their zxid until the first
   * write [ZAB-13].
   */
  beginEpoch(start: Zxid): void {
    this.#begun = start;
  }

  /** Next logged entry that is not yet applied. */
  get nextToCommit(): LogEntry | null {
    return this.#appliedPosition < this.log.length ? this.log.get(this.#appliedPosition) : null;
  }

  get uncommittedCount(): number {
    return this.log.length - this.#appliedPosition;
  }

  /** Drops a torn tail of the log. Returns why the server cannot start, or null if it can. */
  #recoverFiles(): { readonly reason: string; readonly emptyLog?: true } | null {
    if (!this.#hasAtomicFiles && this.log.hasEmptyFile)
      return { reason: "its last transaction log is empty", emptyLog: true };
    if (!this.log.recover()) return { reason: "its transaction log is corrupt" };
    if (this.acceptedEpoch === EMPTY_FILE || this.currentEpoch === EMPTY_FILE)
      return { reason: "one of its epoch files is empty" };
    return null;
  }

  /** ZooKeeper loads the newest valid snapshot and all later log entries, and does not notice a gap. */
  #findSnapshot(): Snapshot | null {
    const { log } = this;
    const snapshots = this.#snapshots;
    const missing = { kind: "ZkTransactionsMissing", server: this.#server } as const;
    const gap = log.takeGap();
    if (gap !== null) this.#observe({ ...missing, interrupted: "truncation", ...gap, isGap: true });
    for (let older = snapshots.fallBack(); older !== null; older = snapshots.fallBack()) {
      const isGap = log.length > 0;
      const from = older.entries.at(-1)?.record.zxid ?? snapshots.newest?.zxid ?? 0;
      log.prepend(older.entries);
      if (older.isOverwritten && from !== older.by)
        this.#observe({ ...missing, interrupted: "snapshot", from, upTo: older.by, isGap });
    }
    return snapshots.newest;
  }

  /** Loads the snapshot and log [ZAB-2]. Returns false if the server cannot start. */
  load(): boolean {
    const failure = this.#recoverFiles();
    if (failure !== null) {
      this.#observe({ kind: "ZkLoadFailed", server: this.#server, ...failure });
      return false;
    }
    const snapshot = this.#findSnapshot();
    // A damaged disk may have lost log entries before the snapshot, which would leave a gap.
    const end = this.log.last;
    if (snapshot !== null && end !== null && end.index < snapshot.index) {
      this.#snapshots.writeBack();
      this.log.dropFrom(0);
    }
    this.#rebuild(snapshot && this.#decisions.snapshotAtStart(snapshot));
    this.#context.observeStep<ZkStateLoaded>({
      kind: "ZkStateLoaded",
      state: this.state,
      tree: this.snapshot(),
    });
    const { zxid: lastZxid, prefixHash } = this.#logged;
    this.#observe({ kind: "ZkLogLoaded", server: this.#server, lastZxid, prefixHash });
    // The last transactions may be uncommitted, so they are reported only once a leader adopts
    // them.
    const known = Math.max(this.#loadedFrom, this.#appliedPosition - this.#config.commitLogCount);
    const base = this.#positionBefore(known);
    this.#reportedIndex = base.index;
    if (base.index > 0) this.#stateInstalled(base, "disk");
    return true;
  }

  /** Position in the total order before the log entry at `position`. */
  #positionBefore(position: number): Position {
    if (position > 0) {
      const { record, index, prefixHash } = this.log.get(position - 1);
      return { zxid: record.zxid, index, prefixHash };
    }
    const snapshots = this.#snapshots.all;
    const first = this.log.length === 0 ? this.#logged.index + 1 : this.log.get(0).index;
    return snapshots.find((snapshot) => snapshot.index === first - 1) ?? ORIGIN;
  }

  /** Rebuilds the tree from `snapshot` and all later log entries. */
  #rebuild(snapshot: Snapshot | null): void {
    this.tree = new DataTree(snapshot);
    const { log } = this;
    this.#applied = snapshot ?? ORIGIN;
    this.#begun = snapshot?.processedZxid ?? 0;
    this.#appliedPosition = log.positionAfter(this.#applied.zxid);
    this.#loadedFrom = this.#appliedPosition;
    this.fastForward();
    this.#logged = this.#applied;
    // A fuzzy snapshot can be ahead of the synced log.
    const reliedOn = this.#snapshots.all.findLast(
      ({ zxid, reachedZxid }) => reachedZxid === undefined || log.positionAfter(zxid) === 0,
    );
    this.#snapshotZxid = reliedOn?.zxid ?? 0;
  }

  /** Applies all logged entries, committed or not, as a server does when it leaves a quorum. */
  fastForward(): void {
    const { log, tree } = this;
    while (this.#appliedPosition < log.length) {
      const { record, index, prefixHash } = log.get(this.#appliedPosition++);
      tree.apply(record, null);
      this.#applied = { zxid: record.zxid, index, prefixHash };
    }
  }

  /** Appends to the log; not yet durable. Throws DiskError. */
  append(record: TxnRecord): void {
    const prefixHash = extendPrefixHash(this.#logged.prefixHash, record);
    const { zxid } = record;
    const index = this.#logged.index + 1;
    this.log.append({ record, index, prefixHash });
    this.#context.observeStep<ZkTxnAppended>({
      kind: "ZkTxnAppended",
      zxid,
      index,
      prefixHash,
      txn: record.txn,
      previous: this.#logged,
    });
    this.#logged = { zxid, index, prefixHash };
    this.#observe({ kind: "ZkLogged", server: this.#server, zxid, prefixHash });
    if (!this.#hasAtomicFiles && --this.#transactionsToSnapshot <= 0) this.#startFuzzySnapshot();
  }

  /** As in `SyncRequestProcessor`, the log rolls even if the previous snapshot is still being written. */
  #startFuzzySnapshot(): void {
    this.#transactionsToSnapshot = this.#drawSnapshotDistance();
    this.log.roll();
    if (this.#snapshotInProgress !== null) return;
    const start = this.snapshot();
    this.#snapshots.open(start);
    this.#snapshotInProgress = new FuzzySnapshot(this.#context, this.tree, (nodes) => {
      this.#snapshotInProgress = null;
      const header = this.#decisions.replaysFromSnapshotStart() ? start : this.snapshot();
      this.#snapshots.complete({ ...header, nodes, reachedZxid: this.#applied.zxid });
    });
  }

  /** Applies the next logged entry, which is committed. Throws DiskError (from a snapshot). */
  commitNext(listener: ChangeListener | null): TxnResult {
    const entry = this.log.get(this.#appliedPosition++);
    const { record, index, prefixHash } = entry;
    this.#applied = { zxid: record.zxid, index, prefixHash };
    const result = this.tree.apply(record, listener);
    this.#stateApplied(entry);
    if (this.#hasAtomicFiles && --this.#transactionsToSnapshot <= 0) this.takeSnapshot();
    return result;
  }

  /** Applies the next two entries in the wrong order. Only a variant calls this. */
  commitSwapped(listener: ChangeListener | null): readonly [TxnResult, TxnResult] {
    const first = this.log.get(this.#appliedPosition);
    const second = this.log.get(this.#appliedPosition + 1);
    this.#appliedPosition += 2;
    const { record, index, prefixHash } = second;
    this.#applied = { zxid: record.zxid, index, prefixHash };
    const secondResult = this.tree.apply(second.record, listener);
    this.#stateApplied(second);
    const firstResult = this.tree.apply(first.record, listener);
    this.#stateApplied(first);
    return [firstResult, secondResult];
  }

  /**
   * Emits `ZkApplied` for transactions that are already in the tree and are now known to be
   * committed.
   */
  reportAdopted(): void {
    let position = this.#appliedPosition;
    while (position > 0 && this.log.get(position - 1).index > this.#reportedIndex) position--;
    const end = this.#appliedPosition;
    for (; position < end; position++) {
      this.#stateApplied(this.log.get(position), position === end - 1);
    }
  }

  /** `isLast` is true if this is the latest transaction in the tree. */
  #stateApplied({ record, index, prefixHash }: LogEntry, isLast = true): void {
    const { zxid, txn } = record;
    const server = this.#server;
    this.#reportedIndex = index;
    const fact = { kind: "ZkApplied", server, zxid, txn, index, prefixHash } as const;
    this.#observe(isLast ? { ...fact, treeDigest: this.tree.digest } : fact);
  }

  /**
   * Takes the exact snapshot with which a leader begins. It is written once the log is durable up to it,
   * and a role change cancels the write.
   */
  takeSnapshot(): void {
    this.#transactionsToSnapshot = this.#drawSnapshotDistance();
    const taken = this.snapshot();
    this.log.whenDurable(() => {
      this.#snapshotInProgress?.finish();
      this.#snapshots.write(taken);
    });
  }

  /** The applied state, for a follower that needs a SNAP. */
  snapshot(): Snapshot {
    const { zxid, index, prefixHash } = this.#applied;
    return this.tree.snapshot(zxid, index, prefixHash, this.lastProcessedZxid);
  }

  /** Replaces all state with the leader's snapshot, durably [ZAB-22]. Throws DiskError. */
  install(snapshot: Snapshot, replacesLog: boolean): void {
    this.#snapshotInProgress?.finish();
    this.#snapshots.install(snapshot, this.log.entries(), this.#decisions.syncsLeaderSnapshot());
    if (replacesLog) this.log.dropFrom(0);
    this.#rebuild(snapshot);
    this.#reportedIndex = snapshot.index;
    this.#stateInstalled(snapshot, "leader");
  }

  /**
   * Truncates the log after `zxid` and rebuilds the tree. Returns false and changes nothing if
   * `zxid` is not in this server's history or no snapshot is old enough; the server then needs a
   * SNAP.
   *
   * Snapshots are kept, and the newest is loaded even if it goes beyond `zxid` (known weakness)
   * [ZAB-24]. The tree may then contain changes that were never committed.
   */
  truncate(zxid: Zxid, rebuildsTree: boolean): boolean {
    this.#snapshotInProgress?.finish();
    const { log, tree } = this;
    const position = log.positionAfter(zxid);
    const end = this.#positionBefore(position);
    if (end.zxid !== zxid) return false;
    const { newest } = this.#snapshots;
    const beyond = newest !== null && newest.zxid > zxid;
    const base = beyond ? { ...newest, ...end } : newest;
    const first = log.length === 0 ? Number.POSITIVE_INFINITY : log.get(0).index;
    if ((base?.zxid ?? 0) !== zxid && (base?.index ?? 0) + 1 < first) return false;
    if (beyond) this.#snapshots.checkWritable();
    log.truncateAfter(zxid);
    if (beyond) this.#snapshots.rewind(end);
    this.#rebuild(base);
    if (!rebuildsTree) this.tree = tree;
    this.#reportedIndex = Math.min(this.#reportedIndex, end.index);
    const { prefixHash } = end;
    this.#observe({ kind: "ZkTruncated", server: this.#server, to: zxid, prefixHash });
    const upTo = newest?.reachedZxid ?? newest?.zxid ?? 0;
    if (upTo > zxid) {
      this.#observe({ kind: "ZkUncommittedKept", server: this.#server, from: zxid, upTo });
    }
    return true;
  }

  /** The history that the leader uses to synchronize a follower [ZAB-20]. */
  committedHistory(): CommittedHistory {
    const window = this.#appliedPosition - this.#config.commitLogCount;
    return {
      log: this.log,
      appliedPosition: this.#appliedPosition,
      committedLogStart: Math.max(this.#loadedFrom, window),
      lastProcessedZxid: this.#applied.zxid,
      diskLogLimit: Math.floor(this.tree.bytes / 3),
    };
  }

  #stateInstalled({ zxid, index, prefixHash }: Position, source: "leader" | "disk"): void {
    const server = this.#server;
    this.#observe({ kind: "ZkSnapshotInstalled", server, zxid, index, prefixHash, source });
  }

  /** The state that steps report to the invariants. */
  get state(): ServerState {
    return {
      server: this.#server,
      acceptedEpoch: this.acceptedEpoch,
      currentEpoch: this.currentEpoch,
      durableZxid: Math.max(this.log.syncedZxid, this.#snapshotZxid),
      loggedZxid: this.#logged.zxid,
      loggedHash: this.#logged.prefixHash,
      appliedZxid: this.#applied.zxid,
    };
  }

  reportMessage(kind: ZkMessageStep["kind"], follower: number, message: QuorumMessage): void {
    if (message.type === "ping" || message.type === "pong") return;
    this.#context.observeStep<ZkMessageStep>({ kind, state: this.state, follower, message });
  }

  #reportEpoch(file: ZkEpochStored["file"], epoch: number): void {
    this.#context.observeStep<ZkEpochStored>({
      kind: "ZkEpochStored",
      state: this.state,
      file,
      epoch,
    });
  }

  #observe(observation: ZooKeeperObservation): void {
    emitObservation(this.#context, observation);
  }
}
