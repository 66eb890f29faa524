/** The sticky assignors fail on partitions that a recreated topic no longer has [GRP-75]. */
import type { TopicPartition } from "../../model/clients/api.ts";
import type { MemberView } from "../../observe/state/member-beliefs.ts";
import { formatTime, type Micros, type Observers } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import { UNFORMED_GROUP } from "./misconfigurations.ts";
import type { WaiverRegistry } from "./registry.ts";

export function watchStickyGroups(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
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
        `group ${group} rebalanced with the ${protocol} assignor at ${formatTime(at)}, when ${member.consumer} ` +
        `claimed ${gone.topic}-${gone.partition}, which that topic no longer has`;
      const isReached = (): boolean => members.get(node)?.claimed.some(isGone) === true;
      open.add(member);
      registry.open("sticky-group", { at, because, isReached, checks: [UNFORMED_GROUP] });
    }
  };
  // Real brokers do not report the first, and real clients do not report the second.
  observers.on("GenerationBegan", ({ group, protocol }, _node, at) => assigns(group, protocol, at));
  observers.onStep("JoinRequestEnded", ({ protocols: [preferred] }, node, at) => {
    if (preferred !== undefined && "name" in preferred)
      assigns(members.get(node)?.group, String(preferred.name), at);
  });
}
