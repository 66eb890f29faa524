/**
 * A coordinator writes the tombstones of a group's offsets before the group's own. Otherwise the next
 * coordinator would load the offsets again [GRP-55].
 */

import { groupOf } from "../../../observe/state/group-records.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { Bytes, RecordBatch } from "../../../protocol/records.ts";
import type { Micros } from "../../../sim/index.ts";
import { OFFSETS_TOPIC } from "../internal-topics.ts";
import type { CheckContext } from "../invariant.ts";
import type { ReplicaShadow } from "../shadow/partition-shadow.ts";
import { replicaOf, replicaRule } from "./step-rule.ts";

/** Key types 0 and 1 are offset commits. Types 2 and 3 are the metadata of classic and consumer groups. */
const LAST_OFFSET_KEY = 1;
const LAST_GROUP_KEY = 3;

/** The nontransactional records that a leader has appended in one epoch. */
interface Term {
  readonly leaderEpoch: number;
  /** The log offset of each commit without a tombstone, by key. */
  readonly commits: Map<Bytes, number>;
  /** By group: when it got its tombstone, and the log offset of a replicated commit that it still had. */
  readonly deletions: Map<string, { readonly at: Micros; readonly kept: number | undefined }>;
}

function apply(
  { commits, deletions }: Term,
  batch: RecordBatch,
  highWatermark: number,
  at: Micros,
): void {
  for (const [i, { key, value }] of batch.records.entries()) {
    if (key === null) continue;
    const [type, group] = [key.charCodeAt(1), groupOf(key)];
    if (value !== null) {
      // A group keeps its offsets if it only changes its type.
      deletions.delete(group);
      if (type <= LAST_OFFSET_KEY) commits.set(key, batch.baseOffset + i);
    } else if (type <= LAST_OFFSET_KEY) commits.delete(key);
    else if (type <= LAST_GROUP_KEY) {
      const own = [...commits].filter(([one]) => groupOf(one) === group);
      for (const [one] of own) commits.delete(one);
      deletions.set(group, { at, kept: own.find(([, offset]) => offset < highWatermark)?.[1] });
    }
  }
}

export function watchDeletedGroups({ observers, kafka, check }: CheckContext): void {
  const rule = replicaRule(kafka, check("GroupRequestsApplied"));
  const terms = new Map<ReplicaShadow, Term>();
  observers.on("LogLoaded", (o) => void terms.delete(replicaOf(kafka, o)));
  // The older coordinator forgets a commit that it could not replicate.
  observers.on("OffsetCommitAnswered", ({ errorCode }) => {
    if (errorCode !== ErrorCode.NONE) for (const { commits } of terms.values()) commits.clear();
  });
  observers.on("LogAppended", (o, _node, at) => {
    const { topic, asLeader, leaderEpoch, batch } = o;
    if (topic !== OFFSETS_TOPIC || !asLeader || batch.isTransactional) return;
    const replica = replicaOf(kafka, o);
    let term = terms.get(replica);
    if (term === undefined || term.leaderEpoch !== leaderEpoch) {
      term = { leaderEpoch, commits: new Map(), deletions: new Map() };
      terms.set(replica, term);
    }
    apply(term, batch, replica.highWatermark, at);
  });
  // A change of type can take two batches in one instant, so a deletion is checked later.
  observers.on("HighWatermarkMoved", (o, _node, now) => {
    const term = o.topic === OFFSETS_TOPIC ? terms.get(replicaOf(kafka, o)) : undefined;
    if (term === undefined || term.leaderEpoch !== o.leaderEpoch) return;
    for (const [group, { at, kept }] of term.deletions) {
      if (at === now) continue;
      term.deletions.delete(group);
      const problem = `deleted group ${group} without a tombstone for the commit at log offset ${kept}`;
      rule(o, now, kept === undefined ? null : problem);
    }
  });
}
