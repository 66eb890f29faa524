/**
 * Emits the model's observations for real KRaft controllers. Roles, votes and high watermarks come from
 * the probe, and metadata from their files.
 */

import { dirname } from "node:path";
import type { KafkaObservation } from "../../../src/model/kafka/observations.ts";
import type {
  ElectionWon,
  MetadataCommitLearned,
  MetadataImageLoaded,
  VoteCast,
} from "../../../src/model/kafka/quorum/steps.ts";
import {
  endOfBatch,
  type MetadataBatch,
  type MetadataRecord,
  type VoterKey,
} from "../../../src/model/protocol/metadata-records.ts";
import { finish, mix, mixLong, type World } from "../../../src/sim/index.ts";
import { type Appended, LogFile } from "../decode/log-file.ts";
import { splitDecisions } from "../decode/metadata-decisions.ts";
import { readControlRecord, readMetadataRecord } from "../decode/metadata-records.ts";
import { readSnapshot, type SnapshotFile, snapshotsIn } from "../decode/metadata-snapshots.ts";
import type { VoterState } from "../decode/probe-reports.ts";
import { DiskDamage } from "../nodes/disk-damage.ts";
import type { FirstVoter } from "../nodes/first-voters.ts";
import { directoryIdOf } from "../nodes/format-disk.ts";
import type { Watcher } from "../nodes/real-machine.ts";

interface Voter {
  readonly id: number;
  readonly name: string;
  readonly file: LogFile;
  readonly folder: string;
  /** The log directory that holds its metadata log. */
  readonly directory: string;
  directoryId: string;
  node: number;
  /** Null until its process has recovered its log and taken a role. */
  state: VoterState | null;
  /** The highest high watermark that its process has known. */
  known: number;
  /** The offset up to which its log has been synced. */
  flushed: number;
  readonly log: MetadataBatch[];
}

const NONE = -1;

interface Hooks {
  /** Called for each metadata commit, before and after the observers see it. */
  before(): void;
  after(batches: readonly MetadataBatch[]): void;
  /**
   * The model's name for a broker incarnation. The checks use it to match a registration to a
   * process.
   */
  incarnationName(incarnationId: string): string;
}

export class QuorumWatcher {
  readonly #world: World;
  readonly #voters: readonly Voter[];
  readonly #firstVoters: readonly VoterKey[];
  readonly #hooks: Hooks;
  readonly #damage: DiskDamage;
  readonly #committed: MetadataBatch[] = [];
  /** The end of each candidate's log, by its id and epoch. */
  readonly #candidacies = new Map<string, VoteCast["ownLog"] | null>();

  /** Without `firstVoters`, the quorum is static, and all controllers vote with any disk. */
  constructor(
    world: World,
    voters: readonly (Pick<Voter, "id" | "name"> & { log: string })[],
    hooks: Hooks,
    firstVoters: readonly FirstVoter[] = [],
  ) {
    this.#world = world;
    this.#hooks = hooks;
    this.#damage = new DiskDamage(world);
    this.#voters = voters.map(({ id, name, log }) => ({
      id,
      name,
      file: new LogFile(log),
      folder: log,
      directory: dirname(log),
      directoryId: "",
      node: NONE,
      state: null,
      known: 0,
      flushed: 0,
      log: [],
    }));
    const first = firstVoters.length > 0 ? firstVoters : this.#voters;
    this.#firstVoters = first.map((one) => ({
      voterId: one.id,
      voterDirectoryId: one.directoryId,
    }));
    for (const voter of this.#voters) voter.file.onNewStart = (at) => this.#restart(voter, at);
  }

  watcher(id: number): Watcher {
    const voter = this.#voters.find((one) => one.id === id) as Voter;
    return {
      started: (context) => {
        voter.node = context.node;
        voter.directoryId = directoryIdOf(voter.directory);
        voter.state = null;
        voter.known = 0;
      },
      reported: (report) => {
        if (report.kind === "voter") this.#changed(voter, report);
      },
      turnEnded: () => this.#read(voter),
      filesChanged: () => voter.file.markStale(),
      synced: (inode, length) => this.#synced(voter, inode, length),
    };
  }

  /** Called when a sync of a controller's disk completes. */
  #synced(voter: Voter, inode: number, length: number): void {
    this.#read(voter);
    const logEndOffset = voter.file.endAt(inode, length);
    if (logEndOffset !== null && logEndOffset > voter.flushed) this.#flushed(voter, logEndOffset);
  }

  #flushed(voter: Voter, logEndOffset: number): void {
    voter.flushed = logEndOffset;
    this.#state(voter, { kind: "MetadataFlushed", controller: voter.id, logEndOffset });
  }

  #state({ node }: Voter, observation: KafkaObservation): void {
    this.#world.observe(observation, node);
  }

  #step(
    { node }: Voter,
    step: ElectionWon | MetadataCommitLearned | MetadataImageLoaded | VoteCast,
  ): void {
    this.#world.observeStep(step, node);
  }

  #changed(voter: Voter, state: VoterState): void {
    const { id, state: before } = voter;
    const { role, epoch, vote, highWatermark, activeEpoch } = state;
    if (before === null) this.#load(voter, epoch);
    else if (state.activeSegment !== before.activeSegment) voter.file.rolled();
    // A leader resigns after its last append. Other transitions follow a sync, so they begin a turn.
    if (role === "resigned") this.#read(voter);
    voter.state = state;
    if (role === "candidate") this.#candidacies.set(`${id} ${epoch}`, positionOf(voter));
    else if (role === "leader" && (before?.role !== role || epoch !== before.epoch)) {
      const voters = this.#votersKnownTo(voter);
      this.#step(voter, { kind: "ElectionWon", controller: id, epoch, voters });
    }
    if (role !== before?.role || epoch !== before.epoch || state.leader !== before.leader) {
      this.#state(voter, {
        kind: "QuorumRoleChanged",
        controller: id,
        role,
        epoch,
        leader: role === "leader" ? id : state.leader,
        logEndOffset: voter.file.endOffset,
        lastEpoch: voter.log.at(-1)?.epoch ?? 0,
        prefixHash: voter.file.prefixHash,
        ...(this.#hasVote(voter) ? {} : { isObserver: true }),
      });
    }
    if (vote !== NONE && (vote !== before?.vote || epoch !== before.epoch)) {
      this.#state(voter, { kind: "QuorumVoteGranted", controller: id, epoch, candidate: vote });
      // A process starts with the vote of its predecessor, whose log may have been shorter.
      if (before !== null && vote !== id) this.#voted(voter, state);
    }
    this.#read(voter);
    if (role === "follower" && highWatermark > voter.known) this.#learned(voter, highWatermark);
    voter.known = Math.max(voter.known, highWatermark);
    if (role === "leader" && highWatermark > (before?.role === role ? before.highWatermark : 0)) {
      this.#commit(voter, state);
    }
    const wasActiveIn = before?.activeEpoch ?? NONE;
    if (activeEpoch === wasActiveIn) return;
    if (wasActiveIn !== NONE) {
      this.#state(voter, { kind: "ControllerResigned", broker: id, controllerEpoch: wasActiveIn });
    }
    if (activeEpoch === NONE) return;
    // The probe does not show what it has replayed, so the check lists that part in `modelOnly`.
    const metadataEnd = endOfLog(this.#committed);
    const elected = { broker: id, controllerEpoch: activeEpoch, metadataEnd };
    this.#state(voter, { kind: "ControllerElected", ...elected });
  }

  #learned(voter: Voter, highWatermark: number): void {
    const { name, log } = voter;
    const prefixHash = log.findLast((batch) => endOfBatch(batch) === highWatermark)?.prefixHash;
    this.#step(voter, { kind: "MetadataCommitLearned", name, highWatermark, prefixHash });
  }

  #voted(voter: Voter, { vote: candidate, epoch }: VoterState): void {
    const candidateLog = this.#candidacies.get(`${candidate} ${epoch}`) ?? null;
    const ownLog = positionOf(voter);
    if (candidateLog === null || ownLog === null) return;
    this.#step(voter, { kind: "VoteCast", controller: voter.id, candidate, candidateLog, ownLog });
  }

  /** Records that are missing after recovery were lost, not truncated. */
  #load(voter: Voter, epoch: number): void {
    const { id: controller, file } = voter;
    const { cutTo = file.endOffset, appended = [] } = file.readAll() ?? {};
    cut(voter, cutTo);
    voter.flushed = cutTo;
    const prefixHash = appended[0]?.before ?? file.prefixHash;
    this.#state(voter, { kind: "MetadataLoaded", controller, logEndOffset: cutTo, prefixHash });
    this.#loadsSnapshot(voter, snapshotsIn(voter.folder).at(-1));
    this.#append(voter, appended, epoch);
    // The previous process wrote these in its last turn. They are as durable as the rest of the log.
    if (appended.length > 0) this.#flushed(voter, file.endOffset);
  }

  /**
   * If a log now starts beyond its last committed record, the leader's snapshot has replaced it
   * [KRA-25]. The controller then counts as having the records that the snapshot stands for.
   */
  #restart(voter: Voter, endOffset: number): void {
    const place = this.#committed.findLastIndex((batch) => endOfBatch(batch) === endOffset);
    const last = this.#committed[place];
    const fetched = snapshotsIn(voter.folder).find((file) => file.endOffset === endOffset);
    if (last === undefined || fetched?.epoch !== last.epoch) return;
    const hasRecords = ({ log }: Voter) => log[place]?.prefixHash === last.prefixHash;
    const sources = this.#voters.filter(hasRecords);
    const source = sources.find(({ id }) => id === voter.state?.leader) ?? sources[0];
    if (source === undefined || hasRecords(voter)) return;
    voter.file.restartAt(endOffset, source.file);
    voter.log.splice(0, Number.POSITIVE_INFINITY, ...source.log.slice(0, place + 1));
    voter.flushed = endOffset;
    const snapshot = { leader: source.id, endOffset, epoch: last.epoch };
    this.#state(voter, { kind: "MetadataSnapshotFetched", controller: voter.id, ...snapshot });
    this.#loadsSnapshot(voter, fetched);
  }

  /** The checks go on with the records that a snapshot replaces, so they must see that it matches them. */
  #loadsSnapshot(voter: Voter, snapshot: SnapshotFile | undefined): void {
    // The snapshot at offset 0 comes from formatting the disk.
    if (snapshot === undefined || snapshot.endOffset === 0) return;
    if (this.#world.nodesOf("controller").some((node) => this.#damage.affects(node))) return;
    const records = readSnapshot(snapshot).map((stored) => this.#named(readMetadataRecord(stored)));
    const { endOffset } = snapshot;
    this.#step(voter, { kind: "MetadataImageLoaded", node: voter.name, endOffset, records });
  }

  #read(voter: Voter): void {
    const { state, file } = voter;
    if (state === null || !file.isStale) return;
    const changes = file.read();
    if (changes === null) return;
    const { cutFrom, cutTo, appended } = changes;
    if (cutFrom !== null) {
      cut(voter, cutTo);
      this.#state(voter, {
        kind: "MetadataTruncated",
        controller: voter.id,
        name: voter.name,
        from: cutFrom,
        to: cutTo,
        known: voter.known,
      });
    }
    this.#append(voter, appended, state.epoch);
  }

  #append(voter: Voter, appended: readonly Appended[], epoch: number): void {
    if (appended.length === 0) return;
    const from = voter.log.length;
    for (const one of appended) voter.log.push(...this.#batchesOf(one, voter));
    const batches = voter.log.slice(from);
    this.#state(voter, { kind: "MetadataAppended", controller: voter.id, batches, epoch });
  }

  /**
   * A controller writes concurrent decisions as one batch. This splits the batch into one per
   * decision.
   */
  #batchesOf({ batch, after }: Appended, voter: Voter): MetadataBatch[] {
    const voters = batch.isControl ? this.#votersKnownTo(voter) : [];
    const epoch = batch.partitionLeaderEpoch;
    const decoded = batch.records.map((stored) =>
      batch.isControl ? readControlRecord(stored, voters) : this.#named(readMetadataRecord(stored)),
    );
    let { baseOffset } = batch;
    return splitDecisions(decoded, baseOffset).map((records) => {
      const prefixHash = finish(mix(mixLong(after, baseOffset), epoch));
      const decision = { baseOffset, epoch, records, prefixHash };
      baseOffset += records.length;
      return decision;
    });
  }

  /** The latest voter set in a controller's log, committed or not. A static quorum has none there. */
  #votersKnownTo({ log }: Voter): number[] {
    return idsOf(latestVoters(log) ?? this.#firstVoters);
  }

  /** A controller with a new disk is another voter [KRA-27]. */
  #hasVote({ id, directoryId, log }: Voter): boolean {
    return (latestVoters(log) ?? this.#firstVoters).some(
      (one) => one.voterId === id && ["", directoryId].includes(one.voterDirectoryId),
    );
  }

  #named(record: MetadataRecord): MetadataRecord {
    if (record.type !== "RegisterBroker") return record;
    return { ...record, incarnationId: this.#hooks.incarnationName(record.incarnationId) };
  }

  #commit(leader: Voter, { epoch, highWatermark: end }: VoterState): void {
    const committed = this.#committed;
    // A deposed leader may learn late of a commit that its successor has already reported.
    if (epoch < (committed.at(-1)?.epoch ?? 0)) {
      this.#learned(leader, end);
      return;
    }
    // If disks have lost committed records, new ones replace them.
    const agreed = committed.findLastIndex(({ prefixHash }, i) => {
      return leader.log[i]?.prefixHash === prefixHash;
    });
    const batches = leader.log.slice(agreed + 1).filter(({ baseOffset }) => baseOffset < end);
    // A high watermark that ends in an earlier epoch is a violation even if it commits nothing new.
    const last = leader.log.findLast(({ baseOffset }) => baseOffset < end);
    if (batches.length === 0 && (last?.epoch ?? epoch) === epoch) return;
    if (batches.length > 0) committed.splice(agreed + 1, Number.POSITIVE_INFINITY, ...batches);
    this.#hooks.before();
    this.#state(leader, {
      kind: "MetadataCommitted",
      controller: leader.id,
      epoch,
      highWatermark: end,
      batches,
    });
    const voters = latestVoters(batches);
    if (voters !== undefined) {
      this.#state(leader, {
        kind: "QuorumVotersChanged",
        controller: leader.id,
        voters: idsOf(voters),
      });
    }
    this.#hooks.after(batches);
  }
}

function latestVoters(batches: readonly MetadataBatch[]): readonly VoterKey[] | undefined {
  return batches.flatMap(({ records }) => records).findLast((one) => one.type === "Voters")?.voters;
}

function idsOf(voters: readonly VoterKey[]): number[] {
  return voters.map(({ voterId }) => voterId);
}

function cut(voter: Voter, offset: number): void {
  voter.flushed = Math.min(voter.flushed, offset);
  while ((voter.log.at(-1)?.baseOffset ?? NONE) >= offset) voter.log.pop();
}

/** Null if a snapshot has replaced the end of its log. */
function positionOf({ log, file }: Voter): VoteCast["ownLog"] | null {
  const offset = endOfLog(log);
  return offset === file.endOffset ? { epoch: log.at(-1)?.epoch ?? 0, offset } : null;
}

function endOfLog(batches: readonly MetadataBatch[]): number {
  const last = batches.at(-1);
  return last === undefined ? 0 : endOfBatch(last);
}
