/** Surveys the logs of one real broker process as it starts, runs and shuts down. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { MILLISECOND, type Micros } from "../../../src/sim/index.ts";
import { type Checkpoints, checkpointsIn } from "../decode/checkpoint-file.ts";
import { isHeartbeatAccepted } from "../decode/controller-requests.ts";
import { segmentPath, segmentsIn } from "../decode/log-file.ts";
import type { ReplicaState, Report } from "../decode/probe-reports.ts";
import { readStoredBatches } from "../decode/stored-batches.ts";
import type { Message } from "../network/broker-traffic.ts";
import { logFolderOf } from "../nodes/log-folders.ts";
import type { RealDisk } from "../nodes/real-disk.ts";
import { deleteDelayMs, type TopicConfigs } from "../watchers/topic-configs.ts";
import type { Chore } from "./chores.ts";
import { checkpointChores, choresOf, cleanerChores, type SurveyedLog } from "./log-chores.ts";
import type { NodeParts, NodeRules } from "./node-rules.ts";
import { temporaryFilesIn } from "./temporary-files.ts";

export interface UpkeepParts extends NodeParts {
  readonly directories: readonly string[];
  readonly topics: TopicConfigs;
}

interface Replica {
  state: ReplicaState;
  folder: string;
  /** The first and the last survey with the same role, folder and settings, which `key` identifies. */
  surveys: { readonly key: string; readonly first: SurveyedLog; readonly last: SurveyedLog } | null;
  /** True from a truncation that removes segments until the next append. */
  isTruncated: boolean;
  restartedAt: SurveyedLog["restartedAt"];
  /** How many passes of the cleaner in a row have left the same compaction due. */
  passes?: { readonly omission: string | undefined; readonly count: number };
}

type CheckpointsByDirectory = ReadonlyMap<string, (name: string) => Checkpoints>;

const WHOLE_DISK = "";
/** A pass is reported before its checkpoint is written, and a truncation can undo it. */
const FUTILE_PASSES = 10;

export class LogUpkeep implements NodeRules {
  readonly #parts: UpkeepParts;
  readonly #replicas = new Map<string, Replica>();
  readonly #atStart: CheckpointsByDirectory;
  readonly #leftoverIn: ReturnType<typeof temporaryFilesIn>;
  readonly #offline = new Set<string>();
  /** The log directories that have had a fault, or WHOLE_DISK. */
  readonly #faulty = new Set<string>();
  #applied = -1;
  /** The working time at which it was first seen with metadata, and so with its periodic tasks. */
  #startedAt: Micros | null = null;
  /** The first one lets it finish its startup. Until then, it exits without a shutdown. */
  #unfencedHeartbeats = 0;

  constructor(parts: UpkeepParts) {
    this.#parts = parts;
    this.#atStart = this.#checkpoints();
    this.#leftoverIn = temporaryFilesIn(parts.directories);
  }

  get #hasDiskFailed(): boolean {
    return this.#faulty.size > 0;
  }

  /** A faulty directory can interrupt the tasks of all logs until it is offline. */
  get #runsTasks(): boolean {
    return this.#applied >= 0 && [...this.#faulty].every((one) => this.#offline.has(one));
  }

  reported(report: Report): void {
    if (report.kind === "replica") this.#changed(report);
    else if (report.kind === "cleaned") this.#cleaned(report.name);
    else if (report.kind === "stopped") this.#replicas.delete(report.name);
    else if (report.kind === "applied") this.#applied = report.offset;
    else if (report.kind === "offline") this.#failed(basename(report.path));
  }

  #failed(directory: string): void {
    this.#offline.add(directory);
    this.turnEnded();
    this.#parts.caused(
      this.#hasDiskFailed
        ? null
        : `took the log directory ${directory} offline without a disk fault`,
    );
  }

  heard({ type, bytes }: Message): void {
    if (type === "BrokerHeartbeat.response" && isHeartbeatAccepted(bytes) && this.#applied >= 0)
      this.#unfencedHeartbeats++;
  }

  turnEnded(): void {
    const { full, failing, failingPrefixes } = this.#parts.node.disk;
    if (full || failing) this.#faulty.add(WHOLE_DISK);
    for (const prefix of failingPrefixes) this.#faulty.add(logFolderOf(prefix));
  }

  #changed(state: ReplicaState): void {
    const name = `${state.topic}-${state.partition}`;
    const replica = this.#replicas.get(name);
    if (replica === undefined) this.#loaded(name, state);
    else this.#advanced(name, replica, state);
  }

  #advanced(name: string, replica: Replica, state: ReplicaState): void {
    const before = replica.state;
    replica.state = state;
    const hasRestarted =
      state.logEndOffset > before.logEndOffset &&
      state.logEndOffset === state.activeSegment &&
      segmentsIn(this.#folderOf(name)).length <= 1;
    if (state.logEndOffset < before.logEndOffset || hasRestarted) replica.surveys = null;
    if (hasRestarted) replica.restartedAt = state.logEndOffset;
    // A move to another directory can also lower the active segment's base offset.
    if (state.activeSegment < before.activeSegment && state.logEndOffset < before.logEndOffset)
      replica.isTruncated = true;
    else if (replica.isTruncated && state.logEndOffset > before.logEndOffset) {
      replica.isTruncated = false;
      this.#truncated(name, state);
    }
  }

  /** The cleaner would never look at the new records below its checkpoint. */
  #truncated(name: string, { topic, activeSegment }: ReplicaState): void {
    const { topics, id, config, done } = this.#parts;
    const { changedAt, setting } = topics.of(topic, id, config);
    if (
      this.#hasDiskFailed ||
      changedAt > this.#applied ||
      !setting("cleanup.policy").includes("compact")
    )
      return;
    const { firstDirtyOffset } = checkpointsIn(dirname(this.#folderOf(name)))(name);
    done(
      firstDirtyOffset <= activeSegment
        ? null
        : `truncated ${name}, but left the cleaner's checkpoint at offset ${firstDirtyOffset}`,
    );
  }

  /** A cleaner that loses its progress always waits for the disk, so it would miss no deadline. */
  #cleaned(name: string): void {
    const replica = this.#replicas.get(name);
    if (replica === undefined || !this.#runsTasks || this.#lostFolders().includes(name)) return;
    const log = this.#survey(name, replica, this.#checkpoints());
    if (log === null || log.changedAt > this.#applied) return;
    const omission = [...cleanerChores(log)][0]?.omission;
    const { passes } = replica;
    const count = omission !== undefined && passes?.omission === omission ? passes.count + 1 : 1;
    replica.passes = { omission, count };
    if (count === FUTILE_PASSES)
      this.#parts.done(
        `has ${omission} in ${count} passes without advancing the cleaner's checkpoint`,
      );
  }

  #loaded(name: string, state: ReplicaState): void {
    const folder = this.#folderOf(name);
    this.#replicas.set(name, { state, folder, surveys: null, isTruncated: false, restartedAt: 0 });
    this.turnEnded();
    const leftover = this.#hasDiskFailed ? undefined : this.#leftoverIn(folder);
    if (leftover !== undefined) this.#parts.done(`loaded ${name} without removing ${leftover}`);
    const stored = this.#atStart.get(dirname(folder))?.(name).logStartOffset ?? 0;
    if (this.#applied >= 0 || stored <= state.logStartOffset || stored > state.logEndOffset) return;
    this.#parts.done(
      `loaded ${name} from offset ${state.logStartOffset}, but its checkpoint starts it at ${stored}`,
    );
  }

  *chores(workingTime: Micros): Iterable<Chore> {
    const { config, directories } = this.#parts;
    for (const name of this.#offline.size > 0 ? this.#replicas.keys() : []) {
      const homes = directories.filter((one) => existsSync(join(one, name)));
      if (homes.length > 0 && homes.every((one) => this.#offline.has(basename(one))))
        yield { omission: `stopped ${name} in its failed log directory`, withinMs: 0 };
    }
    if (!this.#runsTasks) return;
    this.#startedAt ??= workingTime;
    if (workingTime - this.#startedAt < config["log.initial.task.delay.ms"] * MILLISECOND) return;
    const checkpoints = this.#checkpoints();
    const folders = directories.flatMap(namesIn);
    const lost = this.#lostFolders();
    for (const folder of folders.filter((one) => one.endsWith("-delete") && !lost.includes(one)))
      yield { omission: `deleted ${folder}`, withinMs: deleteDelayMs(config) };
    // A move to another directory pauses retention and compaction.
    const moving = folders.filter((one) => one.endsWith("-future"));
    for (const [name, replica] of this.#replicas) {
      const log = lost.includes(name) ? null : this.#survey(name, replica, checkpoints);
      if (log !== null && !moving.some((one) => one.startsWith(`${name}.`)))
        yield* this.#choresOf(replica, log);
      else replica.surveys = null;
    }
  }

  #choresOf(replica: Replica, log: SurveyedLog): Iterable<Chore> {
    const { state, folder, surveys } = replica;
    const { firstDirtyOffset } = log.checkpoints;
    if (log.changedAt > this.#applied) return [];
    const key = `${state.leaderEpoch} ${folder} ${log.changedAt}`;
    const { first, last } = surveys?.key === key ? surveys : { first: log, last: log };
    replica.surveys = { key, first, last: log };
    const from = Math.max(last.checkpoints.firstDirtyOffset, state.logStartOffset);
    if (firstDirtyOffset > from) this.#parts.done(compactionProblem(log, folder, from));
    return choresOf(log, first);
  }

  stopped(): void {
    const { directories, node, done } = this.#parts;
    if (this.#unfencedHeartbeats < 2 || this.#hasDiskFailed || this.#offline.size > 0) return;
    const isMarked = directories.every((one) => existsSync(join(one, ".kafka_cleanshutdown")));
    done(isMarked ? null : "shut down gracefully without marking its log directories as clean");
    const checkpoints = this.#checkpoints();
    for (const [name, replica] of this.#replicas) {
      const log = this.#survey(name, replica, checkpoints);
      if (log === null) continue;
      for (const { omission } of checkpointChores(log)) done(`has not ${omission} at its shutdown`);
      const active = segmentPath(replica.folder, log.segments.at(-1)?.base ?? 0);
      if (
        log.state.recoveryPoint < log.state.logEndOffset &&
        (node.disk as RealDisk).isUnsynced(active)
      )
        done(`has not flushed ${name} at its shutdown`);
    }
  }

  #survey(name: string, replica: Replica, all: CheckpointsByDirectory): SurveyedLog | null {
    const { id, config, shadow, topics, node } = this.#parts;
    const { state } = replica;
    if (state.leader === null || state.logEndOffset === 0) return null;
    const folder = this.#folderOf(name);
    replica.folder = folder;
    const [bases, checkpoints] = [segmentsIn(folder), all.get(dirname(folder))?.(name)];
    if (bases.length === 0 || checkpoints === undefined) return null;
    return {
      ...{ name, state, config, checkpoints, ...topics.of(state.topic, id, config) },
      restartedAt: replica.restartedAt,
      leads: state.leader === id,
      files: readdirSync(folder).sort(),
      segments: bases.map((base, i) => {
        const end = bases[i + 1] ?? state.logEndOffset;
        return { base, end, bytes: statSync(segmentPath(folder, base)).size };
      }),
      batches: shadow.partition(state.topic, state.partition).replica(id).log.batches,
      wallMillis: node.context?.wallMillis() ?? 0,
    };
  }

  #lostFolders(): string[] {
    return this.#parts.directories
      .filter((one) => this.#offline.has(basename(one)))
      .flatMap(namesIn);
  }

  #folderOf(name: string): string {
    return this.#parts.directories.map((one) => join(one, name)).find(existsSync) ?? "";
  }

  #checkpoints(): CheckpointsByDirectory {
    return new Map(this.#parts.directories.map((one) => [one, checkpointsIn(one)]));
  }
}

function namesIn(directory: string): string[] {
  return existsSync(directory) ? readdirSync(directory).sort() : [];
}

/** The cleaner has just passed the offsets from `from` on, so their keys must have no earlier records. */
function compactionProblem(
  { name, segments, checkpoints }: SurveyedLog,
  folder: string,
  from: number,
): string | null {
  const offsets = new Map<string, number>();
  const batches = segments
    .filter(({ end }) => end <= checkpoints.firstDirtyOffset)
    .flatMap(
      ({ base }) =>
        readStoredBatches(readFileSync(segmentPath(folder, base)), { skipsDamaged: true }).batches,
    );
  for (const { baseOffset, records } of batches.filter((one) => !one.isTransactional)) {
    for (const [i, { key }] of records.entries()) {
      if (key === null) continue;
      if (baseOffset >= from && offsets.has(key))
        return `compacted ${name} and kept offsets ${offsets.get(key)} and ${baseOffset + i}, which have the same key`;
      offsets.set(key, baseOffset + i);
    }
  }
  return null;
}
