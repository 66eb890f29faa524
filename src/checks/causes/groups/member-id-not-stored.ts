/**
 * Static members that are fenced by mistake. A member that joins during a rebalance gets its ID
 * before the group is stored [GRP-33, GRP-40]. If the coordinator fails in between, its successor
 * knows the member by its old ID and fences it.
 */
import { defineCause } from "../cause.ts";

export const MEMBER_ID_NOT_STORED = defineCause({
  name: "member-id-not-stored",
  clause: "C-52",
  reason: "a new coordinator fenced a static member by mistake",
  fact: "a static member got a new member ID in a rebalance that was never stored, so the next coordinator knows it by its old ID",
  reach: "that member, which is fenced",
  waives: ["FencedByReplacement"],
  bug: {
    summary:
      "A static member is fenced when its coordinator fails before storing the member's new ID.",
    versions: { on: ["3.9", "4.4"] },
    harm: "fences a static member",
    scenario: "docs/finds/member-id-not-stored.yaml",
    evidence: "real",
    command: "trial run member-id-not-stored --seed 1 --real",
    needs: { has: ["static-members"] },
  },
  watch({ observers, waive }) {
    /** By static member ID: the first generation that included it, or null once one is stored. */
    const unstored = new Map<
      string,
      { broker: number; generation: number; group: string } | null
    >();
    observers.on("GenerationBegan", (o) => {
      for (const { memberId, groupInstanceId } of o.members) {
        if (groupInstanceId !== null && !unstored.has(memberId)) unstored.set(memberId, o);
      }
    });
    observers.on("GroupAssigned", ({ members }) => {
      for (const { memberId } of members) if (unstored.has(memberId)) unstored.set(memberId, null);
    });
    observers.onStep("StaticMemberStep", ({ broker, group, memberId, change }) => {
      if (change.step === "given") unstored.set(memberId, { broker, group, ...change });
      else if (change.step === "stored") unstored.set(memberId, null);
    });
    observers.on("InstanceFenced", ({ consumer, memberId }, _node, at) => {
      const given = unstored.get(memberId);
      if (given == null) return;
      const because =
        `${consumer} got its member ID from broker ${given.broker}, which never stored generation ` +
        `${given.generation} of ${given.group}`;
      waive({ at, because, until: at });
    });
  },
});
