/** Pure functions that pick a node's role from its stored state or from an epoch in a message. */

/** The election state, which is persisted before it takes effect [KRA-2]. */
export interface QuorumVote {
  readonly epoch: number;
  /** The epoch's leader, or -1 if unknown. */
  readonly leaderId: number;
  /** The vote in that epoch, or -1. */
  readonly votedFor: number;
}

export const NO_VOTE: QuorumVote = { epoch: 0, leaderId: -1, votedFor: -1 };

export interface FirstRole extends QuorumVote {
  readonly role: "unattached" | "candidate" | "follower" | "resigned";
}

/**
 * The role at startup [KRA-6]. `lastEpoch` is the epoch of the last record in the log.
 *
 * A former leader starts as `resigned`, although its stored state says that it won the epoch. A
 * leader serves records before it has flushed them, so its followers can be ahead of its disk:
 *
 * 1. Controller 1 leads in epoch 4 and appends `x` at offset 10. Controller 2 copies it.
 * 2. Controller 1 loses power before the flush, and restarts with a log that ends at 10.
 * 3. If it led again, it would append `y` at offset 10, also in epoch 4.
 *
 * Logs are compared by epoch and offset alone, so no fetch would ever reveal the difference.
 * Resigning prevents two records from sharing both. The variant `restarted-leader-goes-on` resumes
 * the epoch.
 */
export function firstRole(
  { epoch, leaderId, votedFor }: QuorumVote,
  node: {
    readonly id: number;
    readonly isVoter: boolean;
    readonly voters: number;
    readonly lastEpoch: number;
  },
): FirstRole {
  const { id, isVoter, voters, lastEpoch } = node;
  const asVoted = { epoch, leaderId: -1, votedFor };
  // A sole voter has no one to wait for.
  if (isVoter && voters === 1) {
    return { role: "candidate", epoch: Math.max(epoch, lastEpoch) + 1, leaderId: -1, votedFor: id };
  }
  if (epoch < lastEpoch) return { role: "unattached", ...NO_VOTE, epoch: lastEpoch };
  // Its last writes may be lost, so it never leads this epoch again. It may no longer be a voter.
  if (id >= 0 && leaderId === id) return { role: "resigned", epoch, leaderId, votedFor };
  if (isVoter && votedFor === id) return { role: "candidate", ...asVoted };
  if (leaderId >= 0) return { role: "follower", epoch, leaderId, votedFor: -1 };
  return { role: "unattached", ...asVoted };
}

/**
 * The reaction to an epoch in a message. The last two are impossible states and exit the process
 * [KRA-9, KRA-10].
 */
export type Heard = "nothing new" | "follow" | "unattach" | "two leaders" | "told to lead";

/** `leaderId` is -1 if the message names no leader. */
export function hear(
  own: { readonly id: number; readonly epoch: number; readonly leaderId: number },
  epoch: number,
  leaderId: number,
): Heard {
  const isNamed = leaderId >= 0;
  if (isNamed && epoch === own.epoch && own.leaderId >= 0 && own.leaderId !== leaderId) {
    return "two leaders";
  }
  if (isNamed && leaderId === own.id && (epoch > own.epoch || own.leaderId !== own.id)) {
    return "told to lead";
  }
  if (epoch > own.epoch) return isNamed ? "follow" : "unattach";
  return epoch === own.epoch && isNamed && own.leaderId < 0 ? "follow" : "nothing new";
}
