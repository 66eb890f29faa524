/** One replica on a real broker. It emits the model's observations for the changes to its log. */
import type { KafkaObservation, LogStartMoved } from "../../../src/model/kafka/observations.ts";
import type { Leadership } from "../../../src/model/kafka/zookeeper/znodes.ts";
import type { PartitionView } from "../../../src/observe/state/cluster-view.ts";
import type { PowerLoss } from "../../../src/sim/index.ts";
import type { Appended, LogChanges, LogFile } from "../decode/log-file.ts";
import type { ReplicaState } from "../decode/probe-reports.ts";

const SEGMENT = /([^/]+)\/(\d+)\.log(\.swap)?$/;

export class WatchedReplica {
  readonly place: { readonly broker: number; readonly topic: string; readonly partition: number };
  readonly view: PartitionView;
  readonly file: LogFile;
  /** The probe's last report, or null while the broker does not host the replica. */
  reported: ReplicaState | null = null;
  topicId = "";
  leads = false;
  leaderEpoch = -1;
  /** The term in which it leads before its broker has registered, or null. */
  earlyTerm: { readonly leaderEpoch: number; readonly startOffset: number } | null = null;
  /** The partition epoch and the ISR, as the broker knows them while it leads. */
  partitionEpoch = -1;
  isr: readonly number[] = [];
  /** False while the process recovers the log, until it assigns the replica a role. */
  loaded = false;
  /** The base offsets of the segments that have lost data since the load, or null without a power loss. */
  #shortened: number[] | null = null;
  /** True if anything but the end of the active segment may have changed since the last read. */
  isChanged = false;
  #logStartOffset = 0;
  /** By leader epoch: the committed terms of this replica that it has not been seen to begin. */
  readonly #dueTerms = new Map<number, Leadership>();
  #wasCleaned = false;
  #folder: string | null = null;
  readonly #state: (observation: KafkaObservation) => void;

  constructor(
    broker: number,
    view: PartitionView,
    file: LogFile,
    state: (observation: KafkaObservation) => void,
  ) {
    this.place = { broker, topic: view.topic, partition: view.partition };
    this.view = view;
    this.file = file;
    this.#state = state;
  }

  get highWatermark(): number {
    return this.view.replicas[this.place.broker]?.highWatermark ?? 0;
  }

  /** Returns whether the log has changed. */
  read(): boolean {
    if (!this.loaded || !(this.isChanged || this.file.isStale)) return false;
    const changes = this.isChanged ? this.file.readAll() : this.file.read();
    this.isChanged = false;
    if (changes !== null) this.#report(changes);
    return changes !== null;
  }

  committed(state: Leadership): void {
    const { leaderEpoch } = state;
    if (leaderEpoch > this.leaderEpoch && !this.#dueTerms.has(leaderEpoch))
      this.#dueTerms.set(leaderEpoch, state);
  }

  /** Returns whether the log was last seen in another folder. */
  locate(folder: string): boolean {
    const before = this.#folder ?? folder;
    this.#folder = folder;
    return before !== folder;
  }

  poweredOff(losses: readonly PowerLoss[]): void {
    this.#shortened ??= [];
    for (const { path } of losses) {
      const [, name, base] = SEGMENT.exec(path) ?? [];
      if (name === this.view.name) this.#shortened.push(Number(base));
    }
  }

  /** Called when the process has ended, possibly in the middle of a turn. */
  unload(): void {
    this.file.markStale();
    if (this.#shortened === null) this.read();
    this.loaded = false;
    this.leads = false;
    this.earlyTerm = null;
    this.reported = null;
    this.#logStartOffset = 0;
  }

  /**
   * `folder` is the log's current location. Files are read at the end of a turn, so this returns
   * the batches that a new leader has already appended, which the caller must report.
   */
  takeRole(role: ReplicaState, leads: boolean, folder: string): readonly Appended[] {
    const changes = this.loaded ? this.file.readAll() : null;
    const isLater = ({ batch }: Appended) =>
      leads && batch.partitionLeaderEpoch === role.leaderEpoch;
    if (changes !== null)
      this.#report(
        { ...changes, appended: changes.appended.filter((one) => !isLater(one)) },
        role.leaderEpoch,
      );
    for (const epoch of this.#dueTerms.keys())
      if (epoch <= role.leaderEpoch) this.#dueTerms.delete(epoch);
    const later = this.loaded
      ? (changes?.appended.filter(isLater) ?? [])
      : this.#load(role, folder, isLater);
    this.leads = leads;
    this.leaderEpoch = role.leaderEpoch;
    this.partitionEpoch = role.partitionEpoch;
    this.isr = role.isr;
    this.topicId = role.topicId || this.topicId;
    return later;
  }

  get logStartOffset(): number {
    return this.#logStartOffset;
  }

  startAt(logStartOffset: number, reason: LogStartMoved["reason"]): void {
    this.#logStartOffset = logStartOffset;
    this.#state({ kind: "LogStartMoved", ...this.place, logStartOffset, reason });
  }

  moveHighWatermark(to: number): void {
    const { place, highWatermark: from, leads: isLeader, leaderEpoch } = this;
    if (to === from) return;
    const { endOffset: logEndOffset, prefixHash } = this.file;
    const log = { logEndOffset, prefixHash };
    this.#state({ kind: "HighWatermarkMoved", ...place, from, to, isLeader, leaderEpoch, ...log });
  }

  /** Called when the cleaner has finished a pass. */
  cleaned(): void {
    // The log keeps its end, even if its last batches have become unreadable.
    if (this.loaded) this.file.truncatedTo(this.file.endOffset);
    this.isChanged = true;
    this.read();
    this.#wasCleaned = true;
    if (this.loaded) this.#reportCleaned();
  }

  #reportCleaned(): void {
    const removed = this.file.cleaned();
    if (removed.length > 0) this.#state({ kind: "LogCleaned", ...this.place, removed });
  }

  /** A leader can take its first role and append in one turn. Returns those batches. */
  #load(
    role: ReplicaState,
    folder: string,
    isLater: (one: Appended) => boolean,
  ): readonly Appended[] {
    const { file } = this;
    // A report without a role has the offsets as they were loaded.
    const { logStartOffset, highWatermark } = this.reported ?? role;
    file.moveTo(folder);
    file.reloaded();
    const { holes, changes } =
      this.#shortened === null
        ? { holes: [], changes: file.readAll() }
        : file.findHoles(Math.min(...this.#shortened));
    const found = changes?.appended ?? [];
    const later = this.#shortened === null && found.every(isLater) ? found : [];
    // The batches of a log that has started over do not continue the known ones.
    const hasRestarted = changes?.cutFrom != null && changes.cutTo > changes.cutFrom;
    const unseen = later.length > 0 || hasRestarted ? [] : found.map(({ batch }) => batch);
    // An interrupted pass relied on the last process's log and high watermark, so it precedes the load.
    if (this.#wasCleaned) this.#reportCleaned();
    this.loaded = true;
    this.#shortened = null;
    const { endOffset: logEndOffset, prefixHash } = file;
    this.#logStartOffset = logStartOffset;
    this.#state({
      kind: "LogLoaded",
      ...this.place,
      logStartOffset: this.#logStartOffset,
      logEndOffset,
      highWatermark,
      prefixHash,
      ...(later[0] && {
        logEndOffset: later[0].batch.baseOffset,
        highWatermark: Math.min(highWatermark, later[0].batch.baseOffset),
        prefixHash: later[0].before,
      }),
      droppedBatches: 0,
      ...(unseen.length > 0 && { unseen }),
      holes: holes.map((hole) => ({ ...hole, torn: false })),
    });
    return later;
  }

  /** `nextEpoch` is that of the role that the replica is taking. */
  #report({ isGone, cutFrom, cutTo, appended }: LogChanges, nextEpoch = -1): void {
    const { place, leaderEpoch } = this;
    if (isGone) {
      this.unload();
      this.#state({ kind: "ReplicaStopped", ...place, deleted: true });
      return;
    }
    if (cutFrom !== null) {
      const hasRestarted = cutTo > cutFrom || cutTo < this.#logStartOffset;
      this.#state({
        kind: "LogTruncated",
        ...place,
        from: cutFrom,
        to: cutTo,
        highWatermark: hasRestarted ? cutTo : Math.min(cutTo, this.highWatermark),
        prefixHash: appended[0]?.before ?? this.file.prefixHash,
        leaderEpoch,
        reason: hasRestarted ? "reset" : "divergence",
      });
      if (hasRestarted) this.startAt(cutTo, "truncation");
    }
    for (const one of appended) {
      if (one.batch.partitionLeaderEpoch < nextEpoch) this.#beginUnseenTerm(one);
      this.appended([one]);
    }
  }

  /** A broker that catches up on its metadata can lead, append and resign within one turn. */
  #beginUnseenTerm({ batch, before: prefixHash }: Appended): void {
    const term = this.#dueTerms.get(batch.partitionLeaderEpoch);
    if (term === undefined || term.leaderEpoch <= this.leaderEpoch) return;
    const { leaderEpoch, partitionEpoch, isr } = term;
    const { place, topicId, highWatermark } = this;
    this.leads = true;
    this.leaderEpoch = leaderEpoch;
    this.#state({
      kind: "BecameLeader",
      ...place,
      ...{ topicId, leaderEpoch, partitionEpoch, isr, highWatermark, prefixHash },
      logEndOffset: batch.baseOffset,
    });
  }

  appended(batches: readonly Appended[]): void {
    const { place, leaderEpoch } = this;
    for (const { batch, before, after } of batches) {
      this.#state({
        kind: "LogAppended",
        ...place,
        batch,
        asLeader: this.leads,
        leaderEpoch,
        prefixHashBefore: before,
        prefixHash: after,
      });
    }
  }
}
