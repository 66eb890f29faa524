/** One replica on a real broker: states what becomes of its log, in the words of the model. */
import type { KafkaObservation, LogStartMoved } from "../model/kafka/observations.ts";
import type { PartitionView } from "../observe/state/cluster-view.ts";
import type { Role } from "./broker-lines.ts";
import type { Appended, LogFile, News } from "./log-file.ts";

export class WatchedReplica {
  readonly place: { readonly broker: number; readonly topic: string; readonly partition: number };
  readonly view: PartitionView;
  readonly file: LogFile;
  /** Known of what it has led. */
  topicId = "";
  leads = false;
  leaderEpoch = -1;
  /** As it knows them while it leads. */
  partitionEpoch = -1;
  isr: readonly number[] = [];
  /** False until its process has given it a role: it recovers its log. */
  loaded = false;
  /** Whether its disk may have lost something since it was loaded. */
  isShaken = false;
  /** Whether more than the end of its active segment may have changed since it was read. */
  isChanged = false;
  #logStartOffset = 0;
  /** What was committed at its last cleaning; null: that has been told. */
  #cleanedBelow: number | null = null;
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

  /** Whether anything has changed. */
  read(): boolean {
    if (!this.loaded) return false;
    const news = this.isChanged ? this.file.readAll() : this.file.read();
    this.isChanged = false;
    if (news !== null) this.#tell(news);
    return news !== null;
  }

  /** Its process has ended, perhaps in the middle of a turn. */
  unload(): void {
    if (!this.isShaken) this.read();
    this.loaded = false;
    this.leads = false;
    this.#logStartOffset = 0;
  }

  /**
   * `folder`: where its log is now. Files are read when the turn is over: this returns what a leader has
   * written since, which is still to be told.
   */
  takeRole(role: Role, leads: boolean, folder: string): readonly Appended[] {
    const news = this.loaded ? this.file.readAll() : null;
    const isLater = ({ batch }: Appended) =>
      leads && batch.partitionLeaderEpoch === role.leaderEpoch;
    if (news !== null)
      this.#tell({ ...news, appended: news.appended.filter((one) => !isLater(one)) });
    if (!this.loaded) this.#load(role, folder);
    this.leads = leads;
    this.leaderEpoch = role.leaderEpoch;
    this.partitionEpoch = role.partitionEpoch;
    this.isr = role.isr;
    this.topicId = role.topicId || this.topicId;
    return news?.appended.filter(isLater) ?? [];
  }

  startAt(logStartOffset: number, reason: LogStartMoved["reason"]): void {
    this.#logStartOffset = logStartOffset;
    if (this.loaded) this.#state({ kind: "LogStartMoved", ...this.place, logStartOffset, reason });
  }

  /** The cleaner has done a round. */
  cleaned(): void {
    this.isChanged = true;
    this.read();
    this.#cleanedBelow = Math.min(this.file.endOffset, this.view.newestLeader?.highWatermark ?? 0);
    this.tellCleaned();
  }

  /** The cleaner is judged by the high watermark, and only a leader's is known: so this may come late. */
  tellCleaned(): void {
    if (this.#cleanedBelow === null || !this.leads || this.highWatermark < this.#cleanedBelow)
      return;
    this.#cleanedBelow = null;
    const removed = this.file.cleaned();
    if (removed.length > 0) this.#state({ kind: "LogCleaned", ...this.place, removed });
  }

  #load({ highWatermark }: Role, folder: string): void {
    const { file } = this;
    file.moveTo(folder);
    const holes = this.isShaken ? file.findHoles() : [];
    if (!this.isShaken) file.readAll();
    this.loaded = true;
    this.isShaken = false;
    const { endOffset: logEndOffset, prefixHash } = file;
    this.#logStartOffset = Math.min(Math.max(this.#logStartOffset, file.startOffset), logEndOffset);
    this.#state({
      kind: "LogLoaded",
      ...this.place,
      logStartOffset: this.#logStartOffset,
      logEndOffset,
      highWatermark: Math.min(highWatermark, logEndOffset),
      prefixHash,
      droppedBatches: 0,
      holes: holes.map((hole) => ({ ...hole, torn: false })),
    });
  }

  #tell({ isGone, cutFrom, cutTo, appended }: News): void {
    const { place, leaderEpoch } = this;
    if (isGone) {
      this.unload();
      this.#state({ kind: "ReplicaStopped", ...place, deleted: true });
      return;
    }
    if (cutFrom !== null) {
      const isAnew = cutTo > cutFrom || cutTo < this.#logStartOffset;
      this.#state({
        kind: "LogTruncated",
        ...place,
        from: cutFrom,
        to: cutTo,
        highWatermark: isAnew ? cutTo : Math.min(cutTo, this.highWatermark),
        prefixHash: appended[0]?.before ?? this.file.prefixHash,
        leaderEpoch,
        reason: isAnew ? "reset" : "divergence",
      });
      if (isAnew) this.startAt(cutTo, "truncation");
    }
    this.appended(appended);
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
