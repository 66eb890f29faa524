/** A stale coordinator does not hear of the member IDs that its successor gives out [GRP-33]. */
import { defineCause } from "../cause.ts";

export const DEPOSED_COORDINATOR = defineCause({
  name: "deposed-coordinator",
  clause: "C-52",
  reason: "a stale coordinator fenced a static member by mistake",
  fact: "a broker has not learned that it is no longer the coordinator, and knows static members by their old IDs",
  reach: "members that contact it, which are fenced",
  waives: ["FencedByReplacement"],
  bug: {
    summary:
      "A broker that has not learned that it is no longer the coordinator fences static members whose IDs have changed.",
    versions: { on: ["3.9", "4.4"] },
    harm: "fences a static member",
    scenario: "docs/finds/deposed-coordinator.yaml",
    evidence: "real",
    command: "trial run deposed-coordinator --seed 1 --real",
    needs: { has: ["static-members"] },
  },
  watch({ observers, shadow, waive }) {
    const homes = new Map<string, number>();
    observers.on("GenerationBegan", ({ group, home }) => void homes.set(group, home));
    observers.onStep("StaticMemberStep", ({ group, home }) => void homes.set(group, home));
    observers.on("InstanceFenced", ({ group }, _node, at) => {
      const home = homes.get(group) ?? 0;
      const { replicas, newestLeader } = shadow.partition("__consumer_offsets", home);
      const deposed = replicas.find((one) => one?.role === "leader" && one !== newestLeader);
      if (deposed === undefined) return;
      const because = `broker ${deposed.broker} has not learned that it is no longer the coordinator of ${group}`;
      waive({ at, because, until: at });
    });
  },
});
