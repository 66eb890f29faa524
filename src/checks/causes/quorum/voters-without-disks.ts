/** A dynamic KRaft quorum identifies a voter by its disk, so a running controller may not count [KRA-27]. */
import type { QuorumView, VoterView } from "../../../observe/state/quorum-view.ts";
import { controllerName } from "../../../observe/state/roles.ts";
import { defineCause, STALLED, time } from "../cause.ts";

export const VOTERS_WITHOUT_DISKS = defineCause({
  name: "voters-without-disks",
  clause: "K-7",
  reason: "too many voters lost their disks",
  fact: "KRaft voters have new disks and no longer count as voters, and the others are too few to elect a leader",
  reach: "the cluster, while that majority is missing",
  remedies: ["more-voters"],
  waives: STALLED,
  watch({ observers, shadow, waive }) {
    const { quorum } = shadow.view;
    let isOpen = false;
    observers.on("QuorumRoleChanged", (_o, _node, at) => {
      const lost = isOpen ? null : lostMajority(quorum);
      if (lost === null) return;
      isOpen = true;
      const because =
        `the disks of ${lost.gone.map(controllerName).join(", ")} were replaced, and at ${time(at)} no majority of the ` +
        `voters ${lost.voters.map(controllerName).join(", ")} was left`;
      waive({ at, because, isReached: () => lostMajority(quorum) !== null });
    });
  },
});

export interface LostMajority {
  /** The controllers that stand for election in vain. */
  readonly candidates: readonly number[];
  /** The voter set of the candidate with the newest log. */
  readonly voters: readonly number[];
  /** Those of them that have a new disk. */
  readonly gone: readonly number[];
}

/**
 * Returns null unless new disks keep every controller from leading. Each counts the votes of the latest
 * voter set in its own log, so a change that can never be committed decides too.
 */
export function lostMajority(quorum: QuorumView): LostMajority | null {
  const controllers = [...quorum.voters.values()];
  if (!controllers.some(({ hasNewDisk }) => hasNewDisk)) return null;
  const votersOf = (controller?: VoterView): readonly number[] =>
    controller?.knownVoters ?? quorum.voterIds;
  // A leader that has removed itself leads until that is committed.
  const mayLead = (controller: VoterView): boolean =>
    votersOf(controller).includes(controller.id) ||
    (controller.role === "leader" && controller.hasRole);
  const intact = controllers.filter(({ hasNewDisk }) => !hasNewDisk);
  const canWin = (candidate: VoterView): boolean => {
    const voters = votersOf(candidate);
    const votes = intact.filter(
      (voter) => voters.includes(voter.id) && compareLogs(voter, candidate) <= 0,
    );
    return 2 * votes.length > voters.length;
  };
  const candidates = intact.filter(mayLead).sort(compareLogs);
  if (candidates.some(canWin)) return null;
  const voters = votersOf(candidates.at(-1));
  const gone = voters.filter((id) => quorum.voters.get(id)?.hasNewDisk);
  return gone.length === 0 ? null : { candidates: candidates.map(({ id }) => id), voters, gone };
}

/** Orders logs as a voter does, which rejects a candidate whose log is older than its own. */
function compareLogs(a: VoterView, b: VoterView): number {
  return (a.log.at(-1)?.epoch ?? 0) - (b.log.at(-1)?.epoch ?? 0) || a.endOffset - b.endOffset;
}
