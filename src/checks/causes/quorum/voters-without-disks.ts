/** A dynamic KRaft quorum identifies a voter by its disk, so a running controller may not count [KRA-27]. */
import type { QuorumView, VoterView } from "../../../observe/state/quorum-view.ts";
import { controllerName } from "../../../observe/state/roles.ts";
import { defineCause, STALLED, time } from "../cause.ts";

export const VOTERS_WITHOUT_DISKS = defineCause({
  name: "voters-without-disks",
  clause: "K-7",
  reason: "a majority of the controllers lost their disks",
  fact: "a majority of the KRaft voters have new disks and no longer count as voters, so no leader can be elected",
  reach: "the cluster, while that majority is missing",
  remedies: ["more-voters"],
  waives: STALLED,
  watch({ observers, shadow, waive }) {
    const { quorum } = shadow.view;
    let isOpen = false;
    const lacksMajority = (): boolean => blockingVoters(quorum).length > 0;
    observers.on("QuorumRoleChanged", ({ isObserver }, _node, at) => {
      const { voterIds } = quorum;
      if (isObserver !== true || isOpen || !lacksMajority()) return;
      const gone = blockingVoters(quorum);
      isOpen = true;
      const because =
        `the disks of ${gone.map(controllerName).join(", ")} were replaced, and at ${time(at)} no majority of the ` +
        `voters ${voterIds.map(controllerName).join(", ")} was left`;
      waive({ at, because, isReached: lacksMajority });
    });
  },
});

/** Returns the voters that have a new disk if the others are no majority, and otherwise none. */
export function blockingVoters(quorum: QuorumView): number[] {
  const gone = quorum.voterIds.filter((id) => hasNewDisk(quorum.voter(id)));
  return 2 * gone.length >= quorum.voterIds.length ? gone : [];
}

/** A controller without a vote that is still listed as a voter is listed with its previous disk. */
function hasNewDisk({ id, hasVote, log }: VoterView): boolean {
  if (hasVote) return false;
  const sets = log.flatMap(({ records }) => records.filter((record) => record.type === "Voters"));
  return sets.at(-1)?.voters.some(({ voterId }) => voterId === id) ?? true;
}
