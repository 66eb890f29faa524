/** The sticky assignors fail on partitions that a recreated topic no longer has [GRP-75]. */
import type { TopicPartition } from "../../../model/clients/api.ts";
import type { MemberView } from "../../../observe/state/member-beliefs.ts";
import { program } from "../../bugs/standalone.ts";
import { defineCause, type Micros, time } from "../cause.ts";

export const STICKY_GROUP = defineCause({
  name: "sticky-group",
  clause: "C-28",
  reason: "a sticky assignor keeps partitions that no longer exist",
  fact: "a group with a sticky assignor rebalanced while a member claimed a partition that its recreated topic no longer has",
  reach: "groups that do not get their partitions, for as long as a member has such a claim",
  waives: ["Convergence"],
  bug: {
    summary:
      "The sticky assignors throw on every rebalance after a topic is recreated with fewer partitions.",
    versions: { on: ["3.9", "4.4"] },
    harm: "stops a consumer group",
    scenario: "docs/finds/sticky-group.yaml",
    evidence: "real",
    command: program("StickyGroup"),
    needs: { has: ["sticky-assignors"], actions: ["delete-topic", "create-topic"] },
  },
  watch({ observers, shadow, waive }) {
    const members = shadow.view.groups.members.byNode;
    const open = new Set<MemberView>();
    const exists = (topic: string, partition: number): boolean =>
      shadow.partitionsOf(topic).some((one) => one.partition === partition && one.state !== null);
    const isGone = ({ topic, partition }: TopicPartition): boolean =>
      exists(topic, 0) && !exists(topic, partition);
    const assigns = (group: string | undefined, protocol: string | null, at: Micros): void => {
      if (protocol?.endsWith("sticky") !== true) return;
      for (const [node, member] of members) {
        const gone = member.group === group ? member.claimed.find(isGone) : undefined;
        if (gone === undefined || open.has(member)) continue;
        const because =
          `group ${group} rebalanced with the ${protocol} assignor at ${time(at)}, when ${member.consumer} ` +
          `claimed ${gone.topic}-${gone.partition}, which that topic no longer has`;
        const isReached = (): boolean => members.get(node)?.claimed.some(isGone) === true;
        open.add(member);
        waive({ at, because, isReached, checks: ["unformed-group"] });
      }
    };
    // Real brokers do not report the first, and real clients do not report the second.
    observers.on("GenerationBegan", ({ group, protocol }, _node, at) =>
      assigns(group, protocol, at),
    );
    observers.onStep("JoinRequestEnded", ({ protocols: [preferred] }, node, at) => {
      if (preferred !== undefined && "name" in preferred)
        assigns(members.get(node)?.group, String(preferred.name), at);
    });
  },
});
