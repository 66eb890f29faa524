/**
 * What must be true of one Raft node. These hold even after voters have lost their disks, so they
 * never assume that two logs agree or that an epoch had only one leader.
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import type { ProcessContext } from "../../../sim/index.ts";
import { endOfBatch, type MetadataBatch } from "../../protocol/metadata-records.ts";
import type { VoteResponse } from "../../protocol/quorum-messages.ts";
import type { LeaderState } from "./leader-state.ts";
import type { MetadataLog, MetadataRetention } from "./metadata-log.ts";
import type { QuorumRole } from "./observations.ts";
import type { Ballot } from "./voting.ts";

/** The parts of a `QuorumState` that the assertions read. */
interface Node {
  readonly options: { readonly context: ProcessContext; readonly id: number };
  readonly log: MetadataLog;
  readonly role: { readonly name: QuorumRole };
  readonly epoch: number;
  readonly votedFor: number;
  readonly isController: boolean;
}

// --- elections ------------------------------------------------------------------------------------

/** A node has persisted a new role. `before` is its state until then. */
export function assertBecame(node: Node, before: Pick<Node, "epoch" | "role">): void {
  const { options, role, epoch, votedFor } = node;
  const { context } = options;
  const isStanding = role.name === "candidate" || role.name === "prospective";
  context.assert(epoch >= node.log.lastEpoch, "a node's quorum epoch is not behind its log");
  context.assert(node.isController || !isStanding, "a broker does not stand for election");
  context.assert(
    role.name !== "candidate" || votedFor === options.id,
    "a candidate votes for itself",
  );
  context.assert(
    role.name !== "candidate" || epoch > before.epoch,
    "a candidate stands in a new epoch",
  );
  context.assert(
    role.name !== "prospective" || epoch === before.epoch,
    "a pre-vote does not bump the epoch",
  );
  context.assert(
    role.name !== "leader" || epoch === before.epoch,
    "a leader leads the epoch in which it stood",
  );
  context.assert(
    before.role.name !== "leader" || epoch > before.epoch,
    "a leader takes no other role in its epoch, except by resigning",
  );
}

/** A restart that bumped the epoch would depose a healthy leader [KRA-6]. */
export function assertRestored({ options, log, epoch }: Node, storedEpoch: number): void {
  options.context.assert(
    log.voters.ids.length === 1 || epoch === Math.max(storedEpoch, log.lastEpoch),
    "only a sole voter starts in a new epoch",
  );
}

/** A candidate has handled a Vote response of its own epoch. */
export function assertVoteCounted(
  { options: { context } }: Node,
  ballot: Ballot,
  voter: number,
  { errorCode, voteGranted }: VoteResponse,
): void {
  context.assert(
    errorCode !== ErrorCode.NONE ||
      (voteGranted ? ballot.granted.has(voter) : ballot.hasResponded(voter)),
    "a ballot counts each response",
  );
}

export function assertMayGrant({ options: { context }, role }: Node): void {
  context.assert(
    role.name === "unattached" || role.name === "prospective",
    "only a node that neither leads, follows nor stands grants a vote",
  );
}

// --- the leader -----------------------------------------------------------------------------------

export function assertMayAppend(
  node: Node,
  state: LeaderState,
  batches: readonly MetadataBatch[],
): void {
  const { context } = node.options;
  const isFirst = node.log.endOffset === state.epochStart;
  context.assert(node.role.name === "leader", "only the quorum leader appends its own batches");
  context.assert(batches.length > 0, "the quorum leader does not drain an empty queue");
  context.assert(
    batches.every(({ epoch }) => epoch === node.epoch),
    "the quorum leader writes in its own epoch",
  );
  context.assert(
    !isFirst || batches[0]?.records[0]?.type === "LeaderChange",
    "an epoch of the quorum starts with a LeaderChange record",
  );
}

/** The leader is about to count a voter's fetch. */
export function assertMayCount(node: Node, requestEpoch: number, fetchOffset: number): void {
  const { context } = node.options;
  context.assert(requestEpoch === node.epoch, "the quorum leader counts only fetches of its epoch");
  context.assert(
    fetchOffset <= node.log.endOffset,
    "a counted metadata fetch is within the leader's log",
  );
}

/** The leader is about to move its high watermark from `before` to `offset`. */
export function assertMayCommit(
  node: Node,
  state: LeaderState,
  before: number,
  offset: number,
): void {
  const { context } = node.options;
  let copies = 0;
  for (const end of state.ends.values()) if (end >= offset) copies++;
  context.assert(offset > before, "the quorum leader only raises its high watermark");
  context.assert(offset > state.epochStart, "a commit includes a record of the leader's epoch");
  context.assert(
    offset <= node.log.endOffset,
    "the quorum leader commits only what it has appended",
  );
  context.assert(
    2 * copies > state.ends.size,
    "a majority of the voters has fetched what is committed",
  );
}

export function assertVoterChange({ options: { context }, log }: Node, voters: number): void {
  context.assert(voters > 0, "the quorum keeps at least one voter");
  context.assert(
    Math.abs(voters - log.voters.latest.length) === 1,
    "voters are added and removed one at a time",
  );
}

// --- the log --------------------------------------------------------------------------------------

export function assertAppended(
  { options: { context }, log, epoch }: Node,
  batch: MetadataBatch,
): void {
  context.assert(batch.records.length > 0, "a metadata batch is not empty");
  context.assert(
    batch.epoch <= epoch,
    "a node appends no metadata from a later epoch than its own",
  );
  context.assert(
    log.lastEpoch === batch.epoch,
    "the metadata log's last epoch is that of its last batch",
  );
}

/** `epoch` is the latest one that the leader may share with this follower [KRA-21]. */
export function assertTruncated(
  { options: { context }, log, role }: Node,
  from: number,
  epoch: number,
): void {
  const last = log.epochs.at(-1);
  context.assert(role.name === "follower", "only a follower truncates its metadata log");
  context.assert(log.endOffset <= from, "a truncation does not extend the metadata log");
  context.assert(
    last === undefined || last.startOffset < log.endOffset,
    "a truncation removes the epochs of the removed metadata",
  );
  // A snapshot cannot be truncated, and a leader with an empty log names no epoch.
  context.assert(
    epoch === 0 || log.endOffset <= log.startOffset || log.lastEpoch <= epoch,
    "a truncation removes the metadata of epochs that the leader lacks",
  );
}

export function assertSnapshotLoaded({ options: { context }, log }: Node): void {
  context.assert(
    log.startOffset === log.endOffset,
    "a fetched snapshot replaces the whole metadata log",
  );
  context.assert(
    log.snapshots.oldest?.endOffset === log.startOffset,
    "the metadata log starts at its oldest snapshot",
  );
}

/** Retention has run [KRA-24]. */
export function assertSnapshotsCleaned(
  { options: { context }, log }: Node,
  { bytes, ms }: MetadataRetention,
): void {
  const { count, oldest } = log.snapshots;
  const isOld = ms >= 0 && context.wallMillis() - (oldest?.timestamp ?? 0) > ms;
  const isLarge = bytes >= 0 && log.file.bytes > bytes;
  context.assert(count > 0, "retention keeps the latest snapshot");
  context.assert(
    count === 1 || !(isOld || isLarge),
    "no other snapshot outlasts the metadata retention",
  );
}

/** A listener that has everything below `from` is about to get `batches`. */
export function assertMayDeliver(
  { options: { context } }: Node,
  batches: readonly MetadataBatch[],
  from: number,
  highWatermark: number,
): void {
  let end = batches[0]?.baseOffset ?? from;
  context.assert(end >= from, "no metadata batch is delivered twice");
  for (const batch of batches) {
    context.assert(batch.baseOffset === end, "metadata batches are delivered without a gap");
    context.assert(batch.baseOffset < highWatermark, "only committed metadata is delivered");
    end = endOfBatch(batch);
  }
}
