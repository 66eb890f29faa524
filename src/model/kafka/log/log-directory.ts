/**
 * One log directory of a broker: its logs, checkpoint files and clean shutdown marker.
 *
 * After a crash a checkpoint file has either its old or its new content [MOD-3]. A directory that
 * fails a write is offline until the next restart, and the broker continues with its other
 * `log.dirs`. Disk errors are thrown as DiskError, and the log manager finds the affected
 * directory.
 */

import type { Disk } from "../../../sim/index.ts";
import type { CheckpointsTruncated, CheckpointWritten } from "../steps.ts";
import { CleanerCheckpoint } from "./cleaner-checkpoint.ts";
import { type Checkpointed, nothingCheckpointed } from "./loader.ts";
import type { Log } from "./log.ts";
import type { LogHome } from "./log-identity.ts";
import { reportDiscarding, reportRecoveryPoint } from "./log-steps.ts";
import type { LogSegment } from "./segment.ts";

/** One line of a checkpoint file. */
interface CheckpointEntry {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Running hash of the log below `offset`. Set only for log starts. */
  readonly prefixHash: number;
}
interface CleanMarker {
  readonly brokerEpoch: number;
}
interface PartitionMetadata {
  readonly topicId: string;
}

/** A log that was found on disk and is not loaded yet. */
export interface FoundLog {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string;
  readonly checkpointed: Checkpointed;
}

export class LogDirectory implements LogHome {
  readonly root: string;
  readonly #disk: Disk;
  /** In order of creation. */
  readonly logs: Log[] = [];
  /** True if the clean shutdown marker was found [LOG-26]. */
  readonly clean: boolean;
  /** The broker epoch in that marker, or -1. */
  readonly lastBrokerEpoch: number;
  offline = false;
  /** What this process last wrote to each checkpoint file. */
  readonly #written = new Map<string, readonly CheckpointEntry[]>();
  /** How far each log has been compacted. */
  readonly cleaner: CleanerCheckpoint;
  onCheckpoint: (step: CheckpointWritten) => void = () => {};

  /** `name` is an entry of `log.dirs`. Removes the clean shutdown marker [LOG-26]. */
  constructor(disk: Disk, name: string) {
    this.root = `${name}/`;
    this.#disk = disk;
    disk.mount(this.root);
    this.cleaner = new CleanerCheckpoint(disk, this.root);
    const marker = disk.cell<CleanMarker>(this.#cleanMarker);
    const found = marker.read();
    this.clean = found !== null;
    this.lastBrokerEpoch = found?.brokerEpoch ?? -1;
    if (this.clean) disk.step("delete");
    marker.clear();
  }

  get #cleanMarker(): string {
    return `${this.root}.kafka_cleanshutdown`;
  }

  get #highWatermarks(): string {
    return `${this.root}replication-offset-checkpoint`;
  }

  get #recoveryPoints(): string {
    return `${this.root}recovery-point-offset-checkpoint`;
  }

  get #logStarts(): string {
    return `${this.root}log-start-offset-checkpoint`;
  }

  pathOf(topic: string, partition: number): string {
    return `${this.root}${topic}-${partition}/`;
  }

  /**
   * Takes the lock that keeps other brokers out, and deletes the files that were only renamed.
   * Throws DiskError when nothing can be written.
   */
  lock(): void {
    this.#disk.cell<boolean>(`${this.root}.lock`).write(true);
    this.#disk.volumes?.of(this.root)?.reclaim();
  }

  /** The logs in this directory, sorted by name. */
  find(): FoundLog[] {
    const checkpointed = this.#readCheckpoints();
    const names = new Set<string>();
    for (const path of this.#disk.list(this.root)) {
      const slash = path.indexOf("/", this.root.length);
      if (slash > 0) names.add(path.slice(this.root.length, slash));
    }
    const found: FoundLog[] = [];
    for (const name of names) {
      const dash = name.lastIndexOf("-");
      const topic = name.slice(0, dash);
      const partition = Number(name.slice(dash + 1));
      const topicId = this.#metadata(topic, partition).read()?.topicId ?? "";
      const known = checkpointed.get(name) ?? nothingCheckpointed();
      found.push({ topic, partition, topicId, checkpointed: known });
    }
    return found;
  }

  #metadata(topic: string, partition: number) {
    const path = `${this.pathOf(topic, partition)}partition.metadata`;
    return this.#disk.cell<PartitionMetadata>(path);
  }

  /** Looks at the disk, so it also works for a directory whose logs were never loaded. */
  holds(topic: string, partition: number, topicId: string): boolean {
    const hasFiles = this.#disk.list(this.pathOf(topic, partition)).length > 0;
    return hasFiles && this.#metadata(topic, partition).read()?.topicId === topicId;
  }

  /** Creates the directory of a new log. Throws DiskError. */
  create(topic: string, partition: number, topicId: string): void {
    this.#metadata(topic, partition).write({ topicId });
  }

  /** Removes the log and its files, then its lines in the checkpoints [CTL-76]. Throws DiskError. */
  delete(log: Log): void {
    reportDiscarding(log, 0);
    const index = this.logs.indexOf(log);
    this.logs.splice(index, 1);
    this.removeFiles(log.topic, log.partition);
    this.#checkpointWithout(index, this.#highWatermarks, ({ highWatermark }) => highWatermark);
    this.#checkpointWithout(index, this.#recoveryPoints, ({ flusher }) => flusher.recoveryPoint);
    this.checkpointLogStarts();
    this.cleaner.forget(log);
  }

  /** Kafka renames the directory first, so a crash leaves all of its files or none. */
  removeFiles(topic: string, partition: number): void {
    this.#disk.step("delete");
    for (const path of this.#disk.list(this.pathOf(topic, partition))) this.#disk.remove(path);
  }

  checkpointAll(): void {
    this.checkpointHighWatermarks();
    this.checkpointRecoveryPoints();
    this.checkpointLogStarts();
  }

  /** Written only periodically, so a restarted replica has a stale value [REP-100, REP-102]. */
  checkpointHighWatermarks(): void {
    this.#checkpoint(this.#highWatermarks, { offsetOf: (log) => log.highWatermark });
  }

  /** Writes how far each log is flushed. Recovery scans only above that [LOG-25]. */
  checkpointRecoveryPoints(): void {
    this.#checkpoint(this.#recoveryPoints, { offsetOf: (log) => log.flusher.recoveryPoint });
  }

  /** Tells the invariants what the checkpoint files hold for a log that was just truncated. */
  reportCheckpoints(log: Log): void {
    const { topic, partition, logEndOffset, identity } = log;
    const entries = this.#disk.cell<readonly CheckpointEntry[]>(this.#recoveryPoints).read();
    const entry = entries?.find((one) => one.topic === topic && one.partition === partition);
    identity.context.observeStep<CheckpointsTruncated>({
      kind: "CheckpointsTruncated",
      broker: identity.brokerId,
      topic,
      partition,
      logEndOffset,
      recoveryPoint: entry?.offset ?? 0,
      cleanerOffset: this.cleaner.read({
        topic,
        partition,
        logEndOffset: Number.POSITIVE_INFINITY,
      }),
    });
  }

  /**
   * Only for logs that start inside their first segment. Otherwise the segment's name gives the
   * start, and an entry would outlive a full truncation to a lower offset [LOG-32, REP-88].
   */
  checkpointLogStarts(): void {
    const inside = ({ logStartOffset, segments }: Log) =>
      logStartOffset > (segments[0] as LogSegment).baseOffset;
    this.#checkpoint(this.#logStarts, {
      logs: this.logs.filter(inside),
      offsetOf: (log) => log.logStartOffset,
      hashed: true,
    });
  }

  /**
   * Writes the checkpoints and the clean shutdown marker. All logs must be closed [LOG-26].
   * Throws DiskError.
   */
  close(brokerEpoch: number): void {
    this.checkpointRecoveryPoints();
    this.checkpointLogStarts();
    this.#disk.cell<CleanMarker>(this.#cleanMarker).write({ brokerEpoch });
    // The marker makes the next start treat the whole log as flushed.
    for (const log of this.logs) reportRecoveryPoint(log, log.logEndOffset);
  }

  #checkpoint(
    path: string,
    what: { logs?: readonly Log[]; offsetOf: (log: Log) => number; hashed?: boolean },
  ): void {
    const { logs = this.logs, offsetOf, hashed = false } = what;
    const entries: CheckpointEntry[] = logs.map((log) => {
      const offset = offsetOf(log);
      const prefixHash = hashed ? log.prefixHashAt(offset) : 0;
      if (path === this.#recoveryPoints) reportRecoveryPoint(log, offset);
      return { topic: log.topic, partition: log.partition, offset, prefixHash };
    });
    this.#write(path, entries);
  }

  /** Draining a broker rewrites each file once for every log, so unchanged entries are reused. */
  #checkpointWithout(deleted: number, path: string, offsetOf: (log: Log) => number): void {
    const known = this.#written.get(path) ?? [];
    const entries = this.logs.map((log, index): CheckpointEntry => {
      const entry = known[index < deleted ? index : index + 1];
      const offset = offsetOf(log);
      if (
        entry?.offset === offset &&
        entry.partition === log.partition &&
        entry.topic === log.topic
      )
        return entry;
      if (path === this.#recoveryPoints) reportRecoveryPoint(log, offset);
      return { topic: log.topic, partition: log.partition, offset, prefixHash: 0 };
    });
    this.#write(path, entries);
  }

  #write(path: string, entries: readonly CheckpointEntry[]): void {
    this.#disk.cell<readonly CheckpointEntry[]>(path).write(entries);
    this.#written.set(path, entries);
    this.onCheckpoint({ kind: "CheckpointWritten", path, entries });
  }

  #readCheckpoints(): Map<string, Checkpointed> {
    const found = new Map<string, Checkpointed>();
    const read = (path: string, take: (into: Checkpointed, entry: CheckpointEntry) => void) => {
      for (const entry of this.#disk.cell<readonly CheckpointEntry[]>(path).read() ?? []) {
        const name = `${entry.topic}-${entry.partition}`;
        let into = found.get(name);
        if (into === undefined) {
          into = nothingCheckpointed();
          found.set(name, into);
        }
        take(into, entry);
      }
    };
    read(this.#highWatermarks, (into, entry) => {
      into.highWatermark = entry.offset;
    });
    read(this.#recoveryPoints, (into, entry) => {
      into.recoveryPoint = entry.offset;
    });
    read(this.#logStarts, (into, entry) => {
      into.logStartOffset = entry.offset;
      into.logStartHash = entry.prefixHash;
    });
    return found;
  }
}
