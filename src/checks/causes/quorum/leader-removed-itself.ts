/**
 * The old leader no longer stands for election, and denies its vote to the other voter, whose log
 * lacks the removal. The other voter still needs that vote [K-12].
 */
import { controllerName } from "../../../observe/state/roles.ts";
import { defineCause, STALLED, time, type Waiver } from "../cause.ts";

export const LEADER_REMOVED_ITSELF = defineCause({
  name: "leader-removed-itself",
  clause: "K-12",
  reason: "the leader of two voters removed itself",
  fact: "the leader of two voters removed itself and the other voter never received the change, so neither can be elected",
  reach: "the cluster, while the quorum has no leader",
  remedies: ["more-voters"],
  waives: STALLED,
  bug: {
    summary:
      "A quorum of two voters cannot elect a leader if the leader removes itself and the other voter misses the change.",
    versions: { on: ["4.4"], with: "KRaft" },
    harm: "stops the quorum",
    evidence: "real",
    command: "trial compare leader-removed-itself --kafka 4.4",
    needs: { features: { kraft: true }, has: ["dynamic-voters"], actions: ["remove-voter"] },
  },
  watch({ observers, shadow, waive }) {
    const { quorum } = shadow.view;
    let open: Waiver | null = null;
    observers.on("MetadataAppended", ({ controller, batches }, _node, at) => {
      if (quorum.voterIds.length !== 2 || quorum.voter(controller).role !== "leader") return;
      for (const { records } of batches) {
        for (const record of records) {
          if (record.type !== "Voters") continue;
          if (record.voters.some(({ voterId }) => voterId === controller)) continue;
          const other = quorum.voterIds.find((id) => id !== controller) ?? controller;
          const because =
            `${controllerName(controller)}, the leader of two voters, removed itself at ${time(at)}, and ` +
            `the change was not committed by ${controllerName(other)}`;
          const isReached = () => quorum.leader === null;
          open = waive({ at, because, isReached });
        }
      }
    });
    observers.on("QuorumVotersChanged", (_o, _node, at) => {
      if (open !== null) open.until = at;
      open = null;
    });
  },
});
